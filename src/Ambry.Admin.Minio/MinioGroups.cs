using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Admin.Minio;

/// <summary>MinIO's groups, which are IAM groups of the root account.</summary>
internal static class MinioGroups
{
    public static readonly MinioOperation[] Operations =
    [
        new("PUT update-group-members", "AddUserToGroup", ChangeMembersAsync),
        new("GET groups", "ListGroups", ListAsync),
        new("GET group", "GetGroup", DescribeAsync),
        new("PUT set-group-status", "EnableGroup", SetStatusAsync),
    ];

    /// <summary>Adding creates the group. Removing without members removes the group, if it is empty.</summary>
    private static async Task<object?> ChangeMembersAsync(MinioCall call)
    {
        MemberChange change = call.Read<MemberChange>();
        call.Authorize(action: change.IsRemove ? "RemoveUserFromGroup" : null);
        (string name, string?[] members) = (change.Group ?? "", change.Members ?? []);
        call.Note = $"{(change.IsRemove ? "remove from" : "add to")} group {name}: {string.Join(' ', members)}";
        await call.ChangeAsync(edit =>
        {
            IamGroup group = change.IsRemove
                ? edit.Account.RequireGroup(name)
                : edit.Account.FindExactly<IamGroup>(name) ?? edit.Put(
                    new IamGroup { Id = EntityKind.Group.NewId(), Name = name, CreatedAt = call.Iam.Time.GetUtcNow() });
            foreach (string? member in members)
            {
                IamUser user = edit.Account.RequireUser(member ?? "");
                var ids = change.IsRemove ? user.GroupIds.Except([group.Id]) : user.GroupIds.Union([group.Id]);
                edit.Put(user with { GroupIds = [.. ids] });
            }

            if (change.IsRemove && members.Length == 0)
            {
                Remove(edit, group);
            }

            return group;
        });
        return null;
    }

    private static void Remove(IamEdit edit, IamGroup group) => edit.Remove(
        edit.Account.ListReferrers(group.Id).Any()
            ? throw MinioErrors.Of("XMinioAdminGroupNotEmpty", 400, $"The group {group.Name} still has members.")
            : group);

    private static async Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        return MinioEntities.Names((await call.ReadAccountAsync()).List<IamGroup>());
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        call.Authorize();
        IamAccount account = await call.ReadAccountAsync();
        IamGroup group = account.RequireGroup(call["group"]);
        return new
        {
            name = group.Name,
            status = MinioEntities.StatusOf(group),
            members = MinioEntities.Names(account.ListReferrers(group.Id)),
            policy = string.Join(',', account.PolicyNames(group)),
            updatedAt = group.CreatedAt,
        };
    }

    private static async Task<object?> SetStatusAsync(MinioCall call)
    {
        call.Authorize(action: call["status"] == "disabled" ? "DisableGroup" : null);
        bool? isDisabled = MinioEntities.ReadStatus(call["status"]);
        await call.ChangeAsync(
            edit => edit.Put(edit.Account.RequireGroup(call["group"]) with { IsDisabled = isDisabled }));
        return null;
    }

    private sealed record MemberChange(string? Group, string?[]? Members, bool IsRemove);
}
