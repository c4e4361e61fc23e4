using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The uses of managed policies: attachments and permissions boundaries.</summary>
internal static class AttachmentActions
{
    private const string PolicyKey = "iam:PolicyARN";

    public static void Register(IamActionTable table)
    {
        foreach (EntityKind kind in EntityKind.Identities)
        {
            table.AddChange($"Attach{kind.Title}Policy", call => Attach(call, kind));
            table.AddChange($"Detach{kind.Title}Policy", call => Detach(call, kind));
            table.Add($"ListAttached{kind.Title}Policies", call => List(call, kind));
        }

        foreach (EntityKind kind in (EntityKind[])[EntityKind.User, EntityKind.Role])
        {
            table.AddChange($"Put{kind.Title}PermissionsBoundary", call => PutBoundary(call, kind));
            table.AddChange($"Delete{kind.Title}PermissionsBoundary", call => DeleteBoundary(call, kind));
        }

        table.Add("ListEntitiesForPolicy", ListEntities);
    }

    public static IEnumerable<ManagedPolicy> PoliciesOf(IamAccount account, IamIdentity identity) =>
        identity.AttachedPolicyIds.Select(account.FindById<ManagedPolicy>).OfType<ManagedPolicy>();

    private static void Attach(IamCall call, EntityKind kind)
    {
        PolicyReference policy = call.Refer("PolicyArn");
        IamIdentity identity = call.Target(kind, policy.AsKey(PolicyKey));
        call.Edit.Put(
            identity with { AttachedPolicyIds = [.. identity.AttachedPolicyIds.Union([policy.Require().Id])] });
    }

    private static void Detach(IamCall call, EntityKind kind)
    {
        PolicyReference policy = call.Refer("PolicyArn");
        IamIdentity identity = call.Target(kind, policy.AsKey(PolicyKey));
        string id = policy.Require().Id;
        call.Edit.Put(identity.AttachedPolicyIds.Contains(id)
            ? identity with { AttachedPolicyIds = [.. identity.AttachedPolicyIds.Except([id])] }
            : throw IamErrors.NoSuchEntity($"Policy {policy.Arn} was not found."));
    }

    private static QueryResult List(IamCall call, EntityKind kind) => Paging.Of(
        call,
        "AttachedPolicies",
        PoliciesOf(call.Account, call.Target(kind)).Where<ManagedPolicy>(call.PathFilter()),
        PolicyActions.KeyOf,
        policy => EntityResults.Attached(call, policy));

    private static void PutBoundary(IamCall call, EntityKind kind)
    {
        PolicyReference policy = call.Refer("PermissionsBoundary");
        IamIdentity identity = call.Target(kind, policy.AsKey(IamCall.BoundaryKey));
        call.Edit.Put(identity with { BoundaryId = policy.Require().Id });
    }

    private static void DeleteBoundary(IamCall call, EntityKind kind)
    {
        IamIdentity identity = call.Target(kind);
        call.Edit.Put(identity.BoundaryId is not null
            ? identity with { BoundaryId = null }
            : throw IamErrors.NoSuchEntity($"The {kind.Word} {identity.Name} has no permissions boundary."));
    }

    private static QueryResult ListEntities(IamCall call)
    {
        string id = call.TargetPolicy().Id;
        string? title = call.Parameters["EntityFilter"];
        if (title is not null && EntityKind.Identities.All(kind => kind.Title != title))
        {
            // The service model lists two more values, which name no entity that can have a policy.
            const string Message = "The entity filter must be User, Group or Role.";
            throw title is "LocalManagedPolicy" or "AWSManagedPolicy"
                ? IamErrors.InvalidInput(Message)
                : IamErrors.Validation(Message);
        }

        Func<IamIdentity, bool> uses = PolicyActions.ReadUsage(call, id);
        Func<IamEntity, bool> isInPath = call.PathFilter();
        var result = new QueryResult();
        List<IamIdentity> page = Paging.Take(
            call,
            result,
            from => call.Account.ListReferrers(id, from)
                .Where(one => (title ?? one.Kind.Title) == one.Kind.Title && uses(one) && isInPath(one)),
            IamAccount.KeyOf);
        foreach (EntityKind kind in EntityKind.Identities)
        {
            result.Add($"Policy{kind.Plural}", page.Where(identity => identity.Kind == kind).Select(identity =>
                new QueryResult { { $"{kind.Title}Name", identity.Name }, { $"{kind.Title}Id", identity.Id } }));
        }

        return result;
    }
}
