using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

internal static class UserActions
{
    public static void Register(IamActionTable table, UserKeys keys)
    {
        table.Add("CreateUser", Create);
        table.Add("GetUser", Get);
        table.Add("ListUsers", EntityResults.List<IamUser>);
        table.AddChange("UpdateUser", call => call.Move(call.Target<IamUser>()));
        table.AddAwaiting("DeleteUser", call => DeleteAsync(call, keys));
    }

    private static QueryResult Create(IamCall call)
    {
        IamUser user = call.Create(new IamUser
        {
            Id = EntityKind.User.NewId(),
            Name = call.Name("UserName", EntityKind.User.NameLengthMax),
            Path = call.Path("Path") ?? "/",
            Tags = call.Tags(),
            CreatedAt = call.Query.Now,
        });
        return EntityResults.Single(call, call.Edit.Put(user));
    }

    private static QueryResult Get(IamCall call)
    {
        if (call.TargetOrCaller() is { } user)
        {
            return EntityResults.Single(call, user);
        }

        Account owner = call.Account.Owner;
        var root = new QueryResult
        {
            { "UserId", owner.Number }, { "Arn", owner.Principal.Arn }, { "CreateDate", owner.CreatedAt },
        };
        return new QueryResult { { "User", root } };
    }

    private static async ValueTask<QueryResult?> DeleteAsync(IamCall call, UserKeys keys)
    {
        IamUser user = call.Target<IamUser>();
        call.Delete(user);
        return user.GroupIds.Count > 0
            ? throw IamErrors.DeleteConflict("Cannot delete entity, must remove users from group first.")
            : (await keys.ListAsync(user, call.Query.Aborted)).Count > 0
                ? throw IamErrors.DeleteConflict("Cannot delete entity, must delete access keys first.")
            : null;
    }
}
