using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The people and groups of an LDAP directory, and their policies.</summary>
public static class LdapApi
{
    public static readonly AdminOperation<NoRequest, LdapOverview> List = new(
        "GET /ldap",
        "ambry:ListLdapMappings",
        OperatorRight.Read,
        "Lists the policies of the directory's users and groups, and the people who have signed in; gateways only.")
    {
        Page = "../ldap.md",
    };

    public static readonly AdminOperation<LdapPersonRequest, LdapPerson> Find = new(
        "POST /ldap/find",
        "ambry:FindLdapUser",
        OperatorRight.Operate,
        "Asks the directory for a person's DN and groups, and returns the policies that would apply.");

    public static readonly AdminOperation<LdapPolicyRequest, TextLine> Attach = new(
        "POST /ldap/attach",
        "ambry:ChangeLdapMapping",
        OperatorRight.Operate,
        "Attaches a policy to a user or group of the directory.");

    public static readonly AdminOperation<LdapPolicyRequest, TextLine> Detach = new(
        "POST /ldap/detach",
        "ambry:ChangeLdapMapping",
        OperatorRight.Operate,
        "Detaches a policy, also if its user or group is gone.");

    public static readonly AdminOperation<NoRequest, LdapCheckReport> Check = new(
        "POST /ldap/check",
        "ambry:CheckLdapUsers",
        OperatorRight.Operate,
        "Tests the directory, updates its people, suspends the absent ones, and deletes those absent for 30 days.");

    public static readonly AdminOperation<NoRequest, LdapCheckReport> Adopt = new(
        "POST /ldap/adopt",
        "ambry:AdoptLdapUsers",
        OperatorRight.Operate,
        "Checks a rebuilt directory, and takes the entry at each person's DN as that person, whatever its id is.");

    public static readonly AdminOperation<LdapPersonRequest, TextLine> Remove = new(
        "POST /ldap/remove",
        "ambry:RemoveLdapUser",
        OperatorRight.Operate,
        "Ends a person's sessions and deletes the person's keys, without asking the directory.");
}

/// <param name="Name">A login name, a DN, or another name of the person.</param>
public sealed record LdapPersonRequest(string Name = "");

/// <param name="User">A login name, a DN, or another name of the person.</param>
/// <param name="Group">A DN, instead of the user.</param>
public sealed record LdapPolicyRequest(string Policy = "", string? User = null, string? Group = null);

/// <param name="People">Those who have keys or may have sessions.</param>
/// <param name="Fault">Why this gateway's latest call of the directory failed.</param>
public sealed record LdapOverview(
    IReadOnlyList<LdapMapping> Mappings, IReadOnlyList<LdapPerson> People, string? Fault = null);

public sealed record LdapMapping(string Dn, bool IsGroup, IReadOnlyList<string> Policies);

/// <param name="Groups">Null in a list.</param>
public sealed record LdapPerson(
    string Login, string Dn, IReadOnlyList<string> Policies, IReadOnlyList<string>? Groups = null)
{
    /// <summary>Null unless the person is suspended.</summary>
    public DateTimeOffset? SuspendedAt { get; init; }
}

/// <param name="Removed">The people whom this check has suspended.</param>
/// <param name="Unconfirmed">The people who keep their rights without an answer.</param>
/// <param name="Fault">The first failure.</param>
public sealed record LdapCheckReport(int Confirmed, int Removed, int Unconfirmed, string? Fault = null)
{
    /// <summary>The suspended people who are back.</summary>
    public int Resumed { get; init; }

    /// <summary>The suspended people whose keys this check has deleted.</summary>
    public int Deleted { get; init; }

    /// <summary>Sentences about suspended and unconfirmed people; null from release 0.4.0.</summary>
    public IReadOnlyList<string>? Notes { get; init; }
}

[JsonSerializable(typeof(LdapPersonRequest))]
[JsonSerializable(typeof(LdapPolicyRequest))]
[JsonSerializable(typeof(LdapOverview))]
[JsonSerializable(typeof(LdapCheckReport))]
internal sealed partial class LdapJson : JsonSerializerContext;
