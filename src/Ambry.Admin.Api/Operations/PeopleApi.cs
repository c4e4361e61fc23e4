using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The IAM users, and the people of LDAP and OIDC.</summary>
public static class PeopleApi
{
    public static readonly AdminOperation<ListPeopleRequest, PeopleList> List = new(
        "GET /people",
        "ambry:ListUsers",
        OperatorRight.Read,
        "Lists the local, LDAP and OIDC people, or those of one name; gateways only.")
    {
        Page = "users.md#list-all-people",
    };
}

/// <param name="Name">Any name of a person. It also finds a person of the directory who has not signed in.</param>
public sealed record ListPeopleRequest(string? Name = null);

public sealed record PeopleList(IReadOnlyList<ListedPerson> People);

/// <param name="Name">Stands for this person alone, in every operation that takes a person.</param>
/// <param name="Kind">"local", "ldap" or "oidc".</param>
/// <param name="State">"enabled", or why all keys are refused, as in <see cref="ListedAccessKey.State"/>.</param>
/// <param name="Policies">The managed policies that apply, also through groups and claims.</param>
/// <param name="Keys">The number of access keys and service accounts.</param>
/// <param name="Login">The name without its account or provider.</param>
/// <param name="Groups">The names of IAM groups, or the DNs of the directory's groups.</param>
public sealed record ListedPerson(
    string Name,
    string Kind,
    string State,
    IReadOnlyList<string> Policies,
    int Keys,
    string Account,
    string Login,
    IReadOnlyList<string> Groups)
{
    /// <summary>Null for a person of the directory who has not signed in.</summary>
    public string? Arn { get; init; }

    /// <summary>The DN or the claim "sub"; null for a local user.</summary>
    public string? Subject { get; init; }

    public string? Email { get; init; }

    /// <summary>The last sign-in at the provider, or up to an hour earlier; null for a local user.</summary>
    public DateTimeOffset? SignedInAt { get; init; }
}

[JsonSerializable(typeof(ListPeopleRequest))]
[JsonSerializable(typeof(PeopleList))]
internal sealed partial class PeopleJson : JsonSerializerContext;
