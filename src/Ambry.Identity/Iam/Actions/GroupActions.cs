using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

internal static class GroupActions
{
    public static void Register(IamActionTable table)
    {
        table.Add("CreateGroup", Create);
        table.Add("GetGroup", Get);
        table.Add("ListGroups", EntityResults.List<IamGroup>);
        table.Add("ListGroupsForUser", ListForUser);
        table.AddChange("UpdateGroup", call => call.Move(call.Target<IamGroup>()));
        table.AddChange("DeleteGroup", call => call.Delete(call.Target<IamGroup>()));
        table.AddChange("AddUserToGroup", call => ChangeMembership(call, Enumerable.Union));
        table.AddChange("RemoveUserFromGroup", call => ChangeMembership(call, Enumerable.Except));
    }

    public static IEnumerable<IamGroup> GroupsOf(IamAccount account, IamUser user) =>
        user.GroupIds.Select(account.FindById<IamGroup>).OfType<IamGroup>();

    private static QueryResult Create(IamCall call)
    {
        var group = new IamGroup
        {
            Id = EntityKind.Group.NewId(),
            Name = call.Name("GroupName"),
            Path = call.Path("Path") ?? "/",
            CreatedAt = call.Query.Now,
        };
        call.AuthorizeNew(group);
        return EntityResults.Single(call, call.Edit.Put(group));
    }

    private static QueryResult Get(IamCall call)
    {
        IamGroup group = call.Target<IamGroup>();
        QueryResult result = Paging.OfEntities(
            call,
            "Users",
            from => call.Account.ListReferrers(group.Id, from),
            user => EntityResults.Summary(call, user));
        result.Add("Group", EntityResults.Summary(call, group));
        return result;
    }

    private static QueryResult ListForUser(IamCall call) => Paging.Of(
        call,
        "Groups",
        GroupsOf(call.Account, call.Target<IamUser>()),
        IamAccount.KeyOf,
        group => EntityResults.Summary(call, group));

    /// <summary>As at AWS, the permission concerns the group, not the user.</summary>
    private static void ChangeMembership(
        IamCall call, Func<IEnumerable<string>, IEnumerable<string>, IEnumerable<string>> combine)
    {
        string name = call.Name("UserName");
        IamGroup group = call.Target<IamGroup>();
        IamUser user = call.Account.Find<IamUser>(name) ?? throw IamCall.Missing(EntityKind.User, name);
        call.Targets.Add(call.Account.ArnOf(user));
        call.Edit.Put(user with { GroupIds = [.. combine(user.GroupIds, [group.Id])] });
    }
}
