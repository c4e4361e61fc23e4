using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>Managed policies.</summary>
internal static class PolicyActions
{
    public static void Register(IamActionTable table)
    {
        table.Add("CreatePolicy", Create);
        table.Add("GetPolicy", call => EntityResults.Single(call, call.TargetPolicy()));
        table.Add("ListPolicies", List);
        table.AddChange("DeletePolicy", Delete);
    }

    /// <summary>Sorts the built-in policies after the account's own, which may have the same names.</summary>
    public static string KeyOf(IamEntity entity) =>
        (entity is ManagedPolicy { IsBuiltIn: true } ? "~" : "") + IamAccount.KeyOf(entity);

    public static IEnumerable<ManagedPolicy> ListBuiltIn(string from) => Paging.Sort(BuiltInPolicies.All, KeyOf, from);

    /// <summary>Reads PolicyUsageFilter as a test of the entities that use a policy.</summary>
    public static Func<IamIdentity, bool> ReadUsage(IamCall call, string policyId) =>
        call.Parameters["PolicyUsageFilter"] switch
        {
            null => _ => true,
            "PermissionsPolicy" => identity => identity.AttachedPolicyIds.Contains(policyId),
            "PermissionsBoundary" => identity => identity.BoundaryId == policyId,
            _ => throw IamErrors.Validation("The usage filter must be PermissionsPolicy or PermissionsBoundary."),
        };

    private static QueryResult Create(IamCall call)
    {
        var policy = new ManagedPolicy
        {
            Id = EntityKind.Policy.NewId(),
            Name = call.Name("PolicyName"),
            Path = call.Path("Path") ?? "/",
            Description = call.Parameters["Description"],
            Versions = [new PolicyVersion(1, call.Document("PolicyDocument"), call.Query.Now)],
            Tags = call.Tags(),
            CreatedAt = call.Query.Now,
        };
        call.AuthorizeNew(policy);
        return EntityResults.Single(call, call.Edit.Put(policy));
    }

    private static QueryResult List(IamCall call)
    {
        Func<IamEntity, bool> isInPath = call.AuthorizeList(EntityKind.Policy);
        (bool hasOwn, bool hasBuiltIn) = call.Parameters["Scope"] switch
        {
            null or "All" => (true, true),
            "Local" => (true, false),
            "AWS" => (false, true),
            _ => throw IamErrors.Validation("The scope must be All, AWS or Local."),
        };
        bool mustBeUsed = call.Parameters.Boolean("OnlyAttached") == true
            || call.Parameters["PolicyUsageFilter"] is not null;
        var result = new QueryResult();
        List<ManagedPolicy> page = Paging.Take(call, result, from => ListAll(from).Where(IsWanted), KeyOf);
        result.Add("Policies", page.Select(Describe));
        return result;

        // AWS's list has no descriptions, but the console's shows them.
        QueryResult Describe(ManagedPolicy policy)
        {
            QueryResult summary = EntityResults.Summary(call, policy);
            summary.Add("Description", call.Query.IsFromConsole ? policy.Description : null);
            return summary;
        }

        IEnumerable<ManagedPolicy> ListAll(string from) =>
            (hasOwn ? call.Account.List<ManagedPolicy>(from) : []).Concat(hasBuiltIn ? ListOffered(from) : []);

        // The console also offers MinIO's, unless the account has replaced one.
        IEnumerable<ManagedPolicy> ListOffered(string from) => Paging.Sort(
            BuiltInPolicies.All.Concat(BuiltInPolicies.OfMinio.Where(policy => call.Query.IsFromConsole
                && call.Account.Find<ManagedPolicy>(policy.Name) is not { Document.IsMinio: true })),
            KeyOf,
            from);

        bool IsWanted(ManagedPolicy policy) => isInPath(policy) && (!mustBeUsed
            || call.Account.ListReferrers(policy.Id).Any(ReadUsage(call, policy.Id))
            || (call.Parameters["PolicyUsageFilter"] != "PermissionsBoundary"
                && call.Account.Externals.ListClaimants(policy.Id).Any()));
    }

    private static void Delete(IamCall call)
    {
        ManagedPolicy policy = call.TargetPolicy();
        call.Edit.Remove(policy);
        if (policy.Versions.Count > 1)
        {
            throw IamErrors.DeleteConflict("Cannot delete a policy with several versions. Delete the others first.");
        }
    }
}
