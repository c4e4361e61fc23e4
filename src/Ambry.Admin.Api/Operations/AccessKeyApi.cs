using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The access keys beside the root key.</summary>
public static class AccessKeyApi
{
    public static readonly AdminOperation<NoRequest, AccessKeyList> List = new(
        "GET /credentials",
        "ambry:ListAccessKeys",
        OperatorRight.Read,
        "Lists the access keys with their last use, without secrets.")
    {
        Page = "users.md",
    };

    public static readonly AdminOperation<CreateAccessKeyRequest, CreatedAccessKey> Create = new(
        "POST /credentials",
        "ambry:CreateAccessKey",
        OperatorRight.Operate,
        "Creates an access key, whose secret is returned only once.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
        Malformed = AdminError.Invalid(
            "the body has to be a JSON object with any of the texts note, user, accessKey, secretKey, or empty"),
    };

    public static readonly AdminOperation<AccessKeyRequest, TextLine> Enable = new(
        "POST /credentials/{key}/enable", "ambry:UpdateAccessKey", OperatorRight.Operate, "Enables an access key.");

    public static readonly AdminOperation<AccessKeyRequest, TextLine> Disable = new(
        "POST /credentials/{key}/disable", "ambry:UpdateAccessKey", OperatorRight.Operate, "Disables an access key.");

    public static readonly AdminOperation<AccessKeyRequest, TextLine> Delete = new(
        "DELETE /credentials/{key}", "ambry:DeleteAccessKey", OperatorRight.Operate, "Deletes an access key.");

    public static readonly AdminOperation<NoRequest, SealedKeys> Seal = new(
        "POST /credentials/seal",
        "ambry:SealSecrets",
        OperatorRight.Operate,
        "Seals all secrets with the first key of the key ring.")
    {
        Page = "users.md#the-key-ring",
    };
}

public sealed record AccessKeyList([property: JsonPropertyName("credentials")] IReadOnlyList<ListedAccessKey> Keys);

/// <param name="Account">Null, from an older release, stands for the root account.</param>
public sealed record ListedAccessKey(
    string AccessKey,
    [property: JsonPropertyName("user")] string? Account,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? IamUser,
    bool IsEnabled,
    DateTimeOffset CreatedAt,
    string Note,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? LastUsedAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? LastUsedService)
{
    /// <summary>
    /// "enabled" if the key signs requests, and otherwise the reason. <see cref="IsEnabled"/> is only the key's own
    /// switch. Null from an older release.
    /// </summary>
    public string? State { get; init; }

    /// <summary>The <see cref="ListedPerson.Name"/> of its owner; null for an account's own key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Person { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsServiceAccount { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The name that a service account's owner has given it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }
}

/// <summary>The server generates a key that is absent or empty.</summary>
/// <param name="Account">An account's id, or any name of a person; null for the root account.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record CreateAccessKeyRequest(
    string? Note, [property: JsonPropertyName("user")] string? Account, string? AccessKey, string? SecretKey)
{
    public override string ToString() => $"{nameof(CreateAccessKeyRequest)} {AccessKey}";
}

public sealed record CreatedAccessKey(string AccessKey, string SecretKey)
{
    public override string ToString() => $"{nameof(CreatedAccessKey)} {AccessKey}";
}

public sealed record AccessKeyRequest(string Key);

/// <param name="Unreadable">The access keys whose secrets are sealed with a key that is not in the ring.</param>
public sealed record SealedKeys(string KeyId, int Sealed, IReadOnlyList<string> Unreadable);

[JsonSerializable(typeof(AccessKeyList))]
[JsonSerializable(typeof(CreateAccessKeyRequest))]
[JsonSerializable(typeof(CreatedAccessKey))]
[JsonSerializable(typeof(AccessKeyRequest))]
[JsonSerializable(typeof(SealedKeys))]
internal sealed partial class AccessKeyJson : JsonSerializerContext;
