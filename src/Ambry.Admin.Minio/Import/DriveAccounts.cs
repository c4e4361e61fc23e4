using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ambry.Identity.Iam.Entities;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Sources;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Makes MinIO's export of the files on its drives. One unreadable file fails all, because it may have a Deny. Layout:
/// docs/formats.md, "MinIO's drives". Used once.
/// </summary>
internal sealed class DriveAccounts(string? rootSecret, IImportReport report)
{
    /// <summary>Without the temporary keys, which may be many.</summary>
    private static readonly string[] Prefixes =
        ["format.json", "policies/", "users/", "groups/", "service-accounts/", "policydb/"];

    private readonly Dictionary<string, byte[]> _files = [];

    public IReadOnlyDictionary<string, JsonElement> Policies
    {
        get
        {
            var table = Table<JsonElement, JsonElement>("policies", "/policy.json", (_, file) =>
                file.TryGetProperty("Policy", out JsonElement inner) ? inner : file);
            foreach (ManagedPolicy policy in BuiltInPolicies.OfMinio)
            {
                table.TryAdd(policy.Name, JsonElement.Parse(policy.Document!.Text));
            }

            return table;
        }
    }

    public IReadOnlyDictionary<string, MinioExport.User> Users => Table<IdentityFile, MinioExport.User>(
        "users", "/identity.json", (_, file) => new(file.Credentials?.SecretKey, file.Credentials?.Status));

    public IReadOnlyDictionary<string, MinioExport.Group> Groups =>
        Table<MinioExport.Group, MinioExport.Group>("groups", "/members.json", (_, group) => group);

    public IReadOnlyDictionary<string, MinioExport.ServiceKey> ServiceAccounts =>
        Table<IdentityFile, MinioExport.ServiceKey>("service-accounts", "/identity.json", ToServiceKey);

    /// <summary>Reports why there is none.</summary>
    public static async Task<MinioExport?> TryExportAsync(
        DriveSource source, IImportReport report, CancellationToken token)
    {
        var accounts = new DriveAccounts(source.Root.SecretKey, report);
        try
        {
            foreach (string prefix in Prefixes)
            {
                foreach ((string name, byte[] file) in await source.ReadSystemAsync($"config/iam/{prefix}", token))
                {
                    accounts._files[prefix + name] = file;
                }
            }

            return accounts._files.ContainsKey(Prefixes[0])
                ? new MinioExport(accounts)
                : throw SourceException.Refused("MinIO does not keep them on its drives");
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            report.Differ(
                Waivers.Users,
                $"{OwnDrives.NoUsers}: {fault.Message}. Import them from a running MinIO.");
            return null;
        }
    }

    public IReadOnlyDictionary<string, MinioExport.Mapping> MappingsOf(string kind) =>
        Table<MinioExport.Mapping, MinioExport.Mapping>($"policydb/{kind}", ".json", (_, mapping) => mapping);

    private static bool IsSigned(string[] token, string? secret) => secret is not null && token[2]
        == Base64Url.EncodeToString(
            HMACSHA512.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"{token[0]}.{token[1]}")));

    private SortedDictionary<string, T> Table<TFile, T>(string folder, string suffix, Func<string, TFile, T?> convert)
    {
        var table = new SortedDictionary<string, T>(StringComparer.Ordinal);
        foreach ((string path, byte[] json) in _files.Where(one => one.Key.Length > folder.Length + suffix.Length
            && one.Key.StartsWith($"{folder}/", StringComparison.Ordinal)
            && one.Key.EndsWith(suffix, StringComparison.Ordinal)))
        {
            try
            {
                string name = path[(folder.Length + 1)..^suffix.Length];
                if (convert(name, MinioJson.Read<TFile>(json) ?? throw new JsonException()) is { } value)
                {
                    table[name] = value;
                }
            }
            catch (Exception fault) when (fault is JsonException or FormatException or InvalidOperationException)
            {
                // The parser's message may quote a secret.
                throw SourceException.Refused(json is [(byte)'{', ..]
                    ? $"{path} has an unknown form"
                    : "MinIO has encrypted them, and no MINIO_KMS_SECRET_KEY opens them");
            }
        }

        return table;
    }

    /// <summary>Its policy is a claim of a signed token. A key with a wrong signature must not come to life.</summary>
    private MinioExport.ServiceKey? ToServiceKey(string name, IdentityFile file)
    {
        if (file.Credentials is not { } key || key.SessionToken?.Split('.') is not [_, var payload, _] token
            || !(IsSigned(token, key.SecretKey) || IsSigned(token, rootSecret)))
        {
            report.Differ(
                Waivers.Users,
                $"The service account {AccountChanges.Quote(name)} is not imported. It needs another root password.");
            return null;
        }

        var claims = MinioJson.Read<Dictionary<string, JsonElement>>(Base64Url.DecodeFromChars(payload)) ?? [];
        JsonElement? policy = claims.TryGetValue("sessionPolicy", out JsonElement encoded)
            ? MinioJson.Read<JsonElement>(encoded.GetBytesFromBase64())
            : null;
        return new(
            key.ParentUser, key.SecretKey, key.Status, policy, key.Name, key.Description, key.Expiration, claims)
        {
            Groups = key.Groups,
        };
    }

    private sealed record IdentityFile(StoredKey? Credentials);

    private sealed record StoredKey(
        string? SecretKey,
        string? Status,
        string? SessionToken,
        string? ParentUser,
        string? Name,
        string? Description,
        DateTimeOffset? Expiration,
        string?[]? Groups)
    {
        public override string ToString() => nameof(StoredKey);
    }
}
