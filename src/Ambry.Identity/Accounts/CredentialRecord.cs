using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Secrets;

namespace Ambry.Identity.Accounts;

/// <summary>
/// An access key, stored as JSON in the metadata store's settings. Immutable; the secret is never printed.
/// </summary>
/// <param name="SecretKey">Empty while the secret is sealed.</param>
internal sealed record CredentialRecord(
    string AccessKey, string SecretKey, bool IsEnabled, DateTimeOffset CreatedAt, string Note)
{
    public const string Prefix = "credential/";

    private const int ShortPolicyLengthMax = 256;
    private const string RootSecretName = "secretKey";

    /// <summary>
    /// Differs from the root owner's field name, so that a gateway without user support finds no secret instead of
    /// treating the key as the root owner's.
    /// </summary>
    private const string UserSecretName = "userSecretKey";

    /// <summary>A third field name, so that gateways without support for sealed secrets skip the key.</summary>
    private const string SealedSecretName = "sealedSecretKey";

    /// <summary>
    /// The prefix of both secret fields in an IAM user's key, so that a gateway without IAM finds no secret instead of
    /// giving the key the rights of the whole account.
    /// </summary>
    private const string IamPrefix = "iam.";

    /// <summary>The same for a service account, whose limits an earlier release would ignore.</summary>
    private const string ServicePrefix = "service.";

    private const string ServiceName = "serviceAccount";

    /// <summary>The secret as sealed by <see cref="KeyRing"/>; null when it is stored in plaintext.</summary>
    public string? SealedSecret { get; init; }

    /// <summary>
    /// The context that a sealed secret is bound to, so that it cannot be unsealed for another key or user.
    /// </summary>
    public string Place => IamUserId is null ? $"{SettingName} {UserId}" : $"{SettingName} {UserId} {IamUserId}";

    /// <summary>The id of the user whose key it is; null for the root owner.</summary>
    public string? UserId { get; init; }

    /// <summary>The unique id of an IAM user in that account; null for a key of the account itself.</summary>
    public string? IamUserId { get; init; }

    /// <summary>Null for an ordinary key.</summary>
    public ServiceAccount? Service { get; init; }

    /// <summary>Whether the service account's policy is only the stand-in of <see cref="Abridge"/>.</summary>
    public bool IsAbridged { get; private init; }

    public string SettingName => Prefix + AccessKey;

    public override string ToString() => $"{nameof(CredentialRecord)} {AccessKey}";

    /// <summary>
    /// Replaces a long policy by one that has its digest and denies everything. The policies of one user's keys may
    /// take 40 MB, so copies of all keys leave them out.
    /// </summary>
    public CredentialRecord Abridge()
    {
        if (Service?.Policy is not { Length: > ShortPolicyLengthMax } text)
        {
            return this;
        }

        string digest = Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())));
        string standIn = $$"""{"ID":"{{digest}}","Statement":[{"Effect":"Deny","Action":"*","Resource":"*"}]}""";
        return this with { Service = Service with { Policy = standIn }, IsAbridged = true };
    }

    public byte[] ToJson()
    {
        if (IsAbridged)
        {
            throw new InvalidOperationException("An abridged key would lose its policy.");
        }

        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            json.WriteStartObject();
            if (UserId is not null)
            {
                json.WriteString("userId", UserId);
            }

            if (IamUserId is not null)
            {
                json.WriteString("iamUserId", IamUserId);
            }

            if (Service is not null)
            {
                json.WritePropertyName(ServiceName);
                json.WriteRawValue(IamCodec.Write(Service));
            }

            string prefix = PrefixOf(IamUserId, Service);
            if (SealedSecret is not null)
            {
                json.WriteString(prefix + SealedSecretName, SealedSecret);
            }
            else
            {
                json.WriteString(prefix + (UserId is null ? RootSecretName : UserSecretName), SecretKey);
            }

            json.WriteBoolean("isEnabled", IsEnabled);
            json.WriteString("createdAt", CreatedAt);
            json.WriteString("note", Note);
            json.WriteEndObject();
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Null for an unrecognised value, which a newer release may have written.</summary>
    public static CredentialRecord? TryParse(string settingName, ReadOnlyMemory<byte> value)
    {
        try
        {
            using var json = JsonDocument.Parse(value);
            JsonElement root = json.RootElement;
            string accessKey = settingName[Prefix.Length..];
            (string? userId, string? iamUserId) = (FindText(root, "userId"), FindText(root, "iamUserId"));
            ServiceAccount? service = root.TryGetProperty(ServiceName, out JsonElement limits)
                ? IamCodec.TryRead<ServiceAccount>(JsonMarshal.GetRawUtf8Value(limits).ToArray())
                : null;
            string prefix = PrefixOf(iamUserId, service);
            string? box = FindText(root, prefix + SealedSecretName);
            string? secret = box is null
                ? root.GetProperty(prefix + (userId is null ? RootSecretName : UserSecretName)).GetString()
                : "";
            return accessKey.Length > 0 && !string.IsNullOrEmpty(box ?? secret)
                ? new CredentialRecord(
                    accessKey,
                    secret!,
                    root.GetProperty("isEnabled").GetBoolean(),
                    root.GetProperty("createdAt").GetDateTimeOffset(),
                    root.GetProperty("note").GetString() ?? "")
                {
                    UserId = userId,
                    IamUserId = iamUserId,
                    SealedSecret = box,
                    Service = service,
                }
                : null;
        }
        catch (Exception fault) when (
            fault is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            // The caller reports the invalid record.
            return null;
        }
    }

    private static string PrefixOf(string? iamUserId, ServiceAccount? service) =>
        service is not null ? ServicePrefix : iamUserId is not null ? IamPrefix : "";

    private static string? FindText(JsonElement root, string name) =>
        root.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;
}
