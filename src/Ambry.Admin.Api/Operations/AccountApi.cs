using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The accounts beside the root account. Routes, actions and `ambryctl user` call them users.</summary>
public static class AccountApi
{
    public static readonly AdminOperation<NoRequest, AccountList> List = new(
        "GET /users", "ambry:ListUsers", OperatorRight.Read, "Lists the accounts with their access keys and buckets.")
    {
        Page = "users.md",
    };

    public static readonly AdminOperation<CreateAccountRequest, CreatedAccount> Create = new(
        "POST /users",
        "ambry:CreateUser",
        OperatorRight.Operate,
        "Creates an account with an access key, whose secret is returned only once.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
        Malformed = AdminError.Invalid("the body has to be a JSON object with any of the texts id, name, email, "
            + "accountId, accessKey, secretKey, or empty"),
    };

    public static readonly AdminOperation<DeleteAccountRequest, TextLine> Delete = new(
        "DELETE /users/{id}",
        "ambry:DeleteUser",
        OperatorRight.Operate,
        "Removes an account and its keys, and gives its buckets to another account.");

    public static readonly AdminOperation<IdentityRequest, TextLine> Disable = new(
        "POST /users/disable",
        "ambry:DisableUser",
        OperatorRight.Operate,
        "Locks out an account or a person, and returns whom the name has matched; gateways only.")
    {
        Page = "users.md#lock-a-person-out",
    };

    public static readonly AdminOperation<IdentityRequest, TextLine> Enable = new(
        "POST /users/enable",
        "ambry:EnableUser",
        OperatorRight.Operate,
        "Admits that identity again, without its earlier sessions and share links; gateways only.");

    public static readonly AdminOperation<NoRequest, DisabledIdentities> ListDisabled = new(
        "GET /users/disabled",
        "ambry:ListUsers",
        OperatorRight.Read,
        "Lists the identities that are locked out; gateways only.");
}

public sealed record AccountList([property: JsonPropertyName("users")] IReadOnlyList<ListedAccount> Accounts);

/// <param name="Id">The canonical id, which S3 shows for an owner.</param>
/// <param name="AccountId">The 12 digits by which policies name the account.</param>
public sealed record ListedAccount(
    string Id,
    string Name,
    string Email,
    string AccountId,
    DateTimeOffset CreatedAt,
    IReadOnlyList<string> AccessKeys,
    IReadOnlyList<string> Buckets)
{
    /// <summary>True or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsDisabled { get; init; }
}

/// <param name="Name">An account, its ARN, or any name of a person.</param>
public sealed record IdentityRequest(string Name);

public sealed record DisabledIdentities(IReadOnlyList<string> Names)
{
    /// <summary>Those of the names that stop the keys of no stored person.</summary>
    public IReadOnlyList<string>? Unmatched { get; init; }
}

/// <summary>The server generates the ids and keys that are absent or empty.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record CreateAccountRequest(
    string? Id, string? Name, string? Email, string? AccountId, string? AccessKey, string? SecretKey)
{
    public override string ToString() => $"{nameof(CreateAccountRequest)} {Id}";
}

public sealed record CreatedAccount(
    string Id, string Name, string Email, string AccountId, string AccessKey, string SecretKey)
{
    public override string ToString() => $"{nameof(CreatedAccount)} {Id}";
}

/// <param name="BucketsTo">Without it, an account that owns buckets is not removed.</param>
public sealed record DeleteAccountRequest(string Id, string? BucketsTo);

[JsonSerializable(typeof(AccountList))]
[JsonSerializable(typeof(IdentityRequest))]
[JsonSerializable(typeof(DisabledIdentities))]
[JsonSerializable(typeof(CreateAccountRequest))]
[JsonSerializable(typeof(CreatedAccount))]
[JsonSerializable(typeof(DeleteAccountRequest))]
internal sealed partial class AccountJson : JsonSerializerContext;
