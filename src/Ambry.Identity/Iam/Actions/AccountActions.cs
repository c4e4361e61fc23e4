using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>
/// Reports on the whole account, and the lists of things that this store never has. Terraform reads those before it
/// deletes a user or role.
/// </summary>
internal static class AccountActions
{
    private const string Everything = "*";

    /// <summary>An entity comes with its policies, which bounds a page to tens of megabytes at worst.</summary>
    private const int ExportPageMax = 100;

    private static readonly string[] Filters = ["User", "Group", "Role", "LocalManagedPolicy", "AWSManagedPolicy"];

    /// <summary>Entries of the summary that are always 0. Security checks read them without a default.</summary>
    private static readonly string[] Absent =
    [
        "AccountMFAEnabled", "AccountPasswordPresent", "AccountSigningCertificatesPresent", "MFADevices",
        "MFADevicesInUse", "InstanceProfiles", "ServerCertificates",
    ];

    public static void Register(IamActionTable table, IKeyCache keys)
    {
        table.Add("GetAccountSummary", call => Summarize(call, keys));
        table.Add("GetAccountAuthorizationDetails", Export);
        AddEmpty(table, "ListAccountAliases", "AccountAliases", call => call.Authorize(Everything));
        AddEmpty(table, "ListVirtualMFADevices", "VirtualMFADevices", call => call.Authorize(Everything));
        AddEmpty(table, "ListInstanceProfilesForRole", "InstanceProfiles", call => call.Target<IamRole>());
        AddEmpty(table, "ListMFADevices", "MFADevices", call => call.TargetOrCaller());
        AddEmpty(table, "ListSSHPublicKeys", "SSHPublicKeys", call => call.TargetOrCaller());
        AddEmpty(table, "ListSigningCertificates", "Certificates", call => call.TargetOrCaller());
        AddEmpty(table, "ListServiceSpecificCredentials", "ServiceSpecificCredentials", call => call.TargetOrCaller());
        table.Add("GetLoginProfile", RefuseLoginProfile);
        table.Add("DeleteLoginProfile", RefuseLoginProfile);
    }

    private static void AddEmpty(IamActionTable table, string action, string list, Action<IamCall> authorize) =>
        table.Add(action, call =>
        {
            authorize(call);
            return new QueryResult { { list, Array.Empty<string>() }, { "IsTruncated", false } };
        });

    private static QueryResult RefuseLoginProfile(IamCall call) => throw IamErrors.NoSuchEntity(
        $"Login Profile for User {call.TargetOrCaller()?.Name ?? "root"} cannot be found.");

    private static QueryResult Summarize(IamCall call, IKeyCache keys)
    {
        call.Authorize(Everything);
        var map = new QueryResult();
        foreach (EntityKind kind in EntityKind.Identities.Append(EntityKind.Policy))
        {
            Add(kind.Plural, call.Account.Count(kind));
            Add($"{kind.Plural}Quota", kind.CountMax);
        }

        foreach (EntityKind kind in EntityKind.Identities)
        {
            Add($"AttachedPoliciesPer{kind.Title}Quota", EntityRules.AttachedMax);
            Add($"{kind.Title}PolicySizeQuota", kind.InlineSizeMax);
        }

        Add("Providers", call.Account.Count(EntityKind.Provider));
        Add("AccessKeysPerUserQuota", EntityRules.AccessKeysMax);
        Add("GroupsPerUserQuota", EntityRules.GroupsMax);
        Add("PolicySizeQuota", EntityRules.ManagedSizeMax);
        Add("AssumeRolePolicySizeQuota", EntityRules.TrustSizeMax);
        Add("VersionsPerPolicyQuota", EntityRules.VersionsMax);
        string owner = call.Account.Owner.Id;
        Add("AccountAccessKeysPresent", owner == keys.Iam.Root.Id || keys.ListOwnKeys(owner).Count > 0 ? 1 : 0);
        Array.ForEach(Absent, key => Add(key, 0));
        return new QueryResult { { "SummaryMap", map } };

        void Add(string key, int value) => map.Add("entry", new QueryResult { { "key", key }, { "value", value } });
    }

    private static QueryResult Export(IamCall call)
    {
        call.Authorize(Everything);
        IReadOnlyList<string> filter = call.Parameters.List("Filter", Filters.Length);
        if (filter.Except(Filters).Any())
        {
            throw IamErrors.Validation($"A filter must be one of {string.Join(", ", Filters)}.");
        }

        var result = new QueryResult();
        List<IamEntity> page = Paging.Take(
            call,
            result,
            from => ListAll(call.Account, from).Where(entity => filter.Count == 0 || filter.Contains(FilterOf(entity))),
            PolicyActions.KeyOf,
            ExportPageMax);
        foreach (EntityKind kind in EntityKind.Identities)
        {
            result.Add($"{kind.Title}DetailList", page.OfType<IamIdentity>()
                .Where(identity => identity.Kind == kind).Select(identity => Describe(call, identity)));
        }

        result.Add("Policies", page.OfType<ManagedPolicy>().Select(policy => Describe(call, policy)));
        return result;
    }

    /// <summary>In the order of their keys, with the built-in policies that the account uses.</summary>
    private static IEnumerable<IamEntity> ListAll(IamAccount account, string from) => Enumerable.Empty<IamEntity>()
        .Concat(account.List<IamGroup>(from))
        .Concat(account.List<ManagedPolicy>(from))
        .Concat(account.List<IamRole>(from))
        .Concat(account.List<IamUser>(from))
        .Concat(PolicyActions.ListBuiltIn(from).Where(policy => account.ListReferrers(policy.Id).Any()));

    private static string FilterOf(IamEntity entity) => entity is not ManagedPolicy policy ? entity.Kind.Title
        : policy.IsBuiltIn ? "AWSManagedPolicy"
        : "LocalManagedPolicy";

    private static QueryResult Describe(IamCall call, IamIdentity identity)
    {
        QueryResult result = EntityResults.Detail(call, identity, hasEmptyTags: identity is not IamGroup);
        result.Add("InstanceProfileList", identity is IamRole ? Array.Empty<string>() : null);
        result.Add($"{identity.Kind.Title}PolicyList", identity.InlinePolicies.Select(InlinePolicyActions.Describe));
        result.Add("AttachedManagedPolicies", AttachmentActions.PoliciesOf(call.Account, identity)
            .Select(policy => EntityResults.Attached(call, policy)));
        result.Add("GroupList", identity is IamUser user
            ? GroupActions.GroupsOf(call.Account, user).Select(group => group.Name)
            : null);
        return result;
    }

    private static QueryResult Describe(IamCall call, ManagedPolicy policy)
    {
        QueryResult result = EntityResults.Detail(call, policy);
        result.Add("PolicyVersionList", policy.Versions.Reverse()
            .Select(version => EntityResults.Of(policy, version, hasDocument: true)));
        return result;
    }
}
