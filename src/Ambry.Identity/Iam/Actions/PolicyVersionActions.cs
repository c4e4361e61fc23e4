using System.Text.RegularExpressions;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The versions of managed policies.</summary>
internal static partial class PolicyVersionActions
{
    private const int VersionIdLengthMax = 128;

    [GeneratedRegex(@"v[1-9][0-9]*(\.[A-Za-z0-9-]*)?")]
    private static partial Regex VersionIdPattern { get; }

    public static void Register(IamActionTable table)
    {
        table.Add("CreatePolicyVersion", Create);
        table.Add("GetPolicyVersion", Get);
        table.Add("ListPolicyVersions", List);
        table.AddChange("SetDefaultPolicyVersion", SetDefault);
        table.AddChange("DeletePolicyVersion", Delete);
    }

    private static QueryResult Create(IamCall call)
    {
        ManagedPolicy policy = call.TargetPolicy();
        var version = new PolicyVersion(policy.LastVersion + 1, call.Document("PolicyDocument"), call.Query.Now);
        policy = call.Edit.Put(policy with
        {
            Versions = [.. policy.Versions, version],
            LastVersion = version.Number,
            DefaultVersion = call.Parameters.Boolean("SetAsDefault") == true ? version.Number : policy.DefaultVersion,
        });
        call.Targets.Add(EntityResults.VersionId(version.Number));
        return new QueryResult { { "PolicyVersion", EntityResults.Of(policy, version, hasDocument: false) } };
    }

    private static QueryResult Get(IamCall call)
    {
        (ManagedPolicy policy, PolicyVersion version) = Target(call);
        return new QueryResult { { "PolicyVersion", EntityResults.Of(policy, version, hasDocument: true) } };
    }

    /// <summary>Newest first, as at AWS.</summary>
    private static QueryResult List(IamCall call)
    {
        ManagedPolicy policy = call.TargetPolicy();
        return Paging.Of(
            call,
            "Versions",
            policy.Versions,
            version => $"{int.MaxValue - version.Number:D10}",
            version => EntityResults.Of(policy, version, hasDocument: false));
    }

    private static void SetDefault(IamCall call)
    {
        (ManagedPolicy policy, PolicyVersion version) = Target(call);
        call.Edit.Put(policy with { DefaultVersion = version.Number });
    }

    private static void Delete(IamCall call)
    {
        (ManagedPolicy policy, PolicyVersion version) = Target(call);
        call.Edit.Put(version.Number != policy.DefaultVersion
            ? policy with { Versions = [.. policy.Versions.Except([version])] }
            : throw IamErrors.DeleteConflict("Cannot delete the default version of a policy."));
    }

    private static (ManagedPolicy Policy, PolicyVersion Version) Target(IamCall call)
    {
        string id = call.Parameters.Required("VersionId", 1, VersionIdLengthMax, VersionIdPattern);
        ManagedPolicy policy = call.TargetPolicy();
        call.Targets.Add(id);
        return (policy, policy.Versions.FirstOrDefault(version => EntityResults.VersionId(version.Number) == id)
            ?? throw IamErrors.NoSuchEntity($"Policy {call.Account.ArnOf(policy)} version {id} does not exist."));
    }
}
