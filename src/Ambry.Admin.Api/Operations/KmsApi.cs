using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The master keys of SSE-KMS, which gateways manage.</summary>
public static class KmsApi
{
    private const string Update = "ambry:UpdateKmsKey";
    private const int ExportBytesMax = 64 * 1024 * 1024;

    public static readonly AdminOperation<NoRequest, MasterKeyList> List = new(
        "GET /kms/keys", "ambry:ListKmsKeys", OperatorRight.Read, "Lists the master keys; gateways only.")
    {
        Page = "../encryption.md",
    };

    public static readonly AdminOperation<CreateMasterKeyRequest, TextLine> Create = new(
        "POST /kms/keys/{name}/create", "ambry:CreateKmsKey", OperatorRight.Operate, "Creates a master key.");

    public static readonly AdminOperation<MasterKeyRequest, TextLine> Rotate = new(
        "POST /kms/keys/{name}/rotate", Update, OperatorRight.Operate, "Adds a version, which encrypts new objects.");

    public static readonly AdminOperation<MasterKeyRequest, TextLine> Enable = new(
        "POST /kms/keys/{name}/enable", Update, OperatorRight.Operate, "Enables a master key.");

    public static readonly AdminOperation<MasterKeyRequest, TextLine> Disable = new(
        "POST /kms/keys/{name}/disable", Update, OperatorRight.Operate, "Refuses reads and writes with a master key.");

    public static readonly AdminOperation<DeleteMasterKeyRequest, JobReport> ScheduleDeletion = new(
        "POST /kms/keys/{name}/schedule-deletion",
        "ambry:DeleteKmsKey",
        OperatorRight.Operate,
        "Starts a job that disables an unused master key and schedules its deletion.")
    {
        Malformed = AdminError.NotFound("days must be a number"),
    };

    public static readonly AdminOperation<MasterKeyRequest, TextLine> CancelDeletion = new(
        "POST /kms/keys/{name}/cancel-deletion", Update, OperatorRight.Operate, "Keeps a master key, disabled.");

    /// <summary>An export is in the stored format. Clients pass it on as bytes, so that they lose no field.</summary>
    public static readonly AdminOperation<NoRequest, Download> Export = new(
        "GET /kms/export", "ambry:ExportKmsKeys", OperatorRight.Operate, "Returns all keys, sealed by the key ring.");

    public static readonly AdminOperation<ImportMasterKeysRequest, TextLine> Import = new(
        "POST /kms/import", "ambry:CreateKmsKey", OperatorRight.Operate, "Adds the missing keys of an export.")
    {
        BodyBytesMax = ExportBytesMax,
        Malformed = AdminError.Invalid("this is not the output of 'ambryctl kms export'"),
    };
}

public sealed record MasterKeyList(IReadOnlyList<ListedMasterKey> Keys);

/// <param name="State">enabled, disabled or pendingDeletion.</param>
/// <param name="MissingRingKeys">The ring keys that this key needs and the gateway lacks.</param>
public sealed record ListedMasterKey(
    string Name,
    string State,
    DateTimeOffset CreatedAt,
    DateTimeOffset? DeleteAt,
    string? VaultKey,
    int Versions,
    IReadOnlyList<string>? MissingRingKeys);

/// <param name="Name">A key's id, alias or ARN.</param>
public sealed record MasterKeyRequest(string Name);

/// <param name="VaultKey">The key of Vault's transit engine; null for a local key.</param>
public sealed record CreateMasterKeyRequest(string Name, string? VaultKey);

public sealed record DeleteMasterKeyRequest(string Name, long Days = 30);

public sealed record ImportMasterKeysRequest(byte[] Export);

[JsonSerializable(typeof(MasterKeyList))]
[JsonSerializable(typeof(MasterKeyRequest))]
[JsonSerializable(typeof(CreateMasterKeyRequest))]
[JsonSerializable(typeof(DeleteMasterKeyRequest))]
[JsonSerializable(typeof(ImportMasterKeysRequest))]
internal sealed partial class KmsJson : JsonSerializerContext;
