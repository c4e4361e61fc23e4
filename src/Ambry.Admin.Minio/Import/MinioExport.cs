using System.IO.Compression;
using System.Text.Json;

namespace Ambry.Admin.Minio.Import;

/// <summary>The archive of MinIO's call export-iam, with each table by name. Immutable; no secret is printed.</summary>
internal sealed class MinioExport
{
    /// <summary>Far above the size of IAM's 5,000 users and 5,000 policies.</summary>
    public const int ArchiveBytesMax = 32 << 20;

    private const int UnpackedBytesMax = 128 << 20;

    public MinioExport(DriveAccounts drives)
    {
        (Policies, Users, Groups) = (drives.Policies, drives.Users, drives.Groups);
        (ServiceAccounts, UserMappings) = (drives.ServiceAccounts, drives.MappingsOf("users"));
        (GroupMappings, StsUserMappings) = (drives.MappingsOf("groups"), drives.MappingsOf("sts-users"));
        StsGroupMappings = new Dictionary<string, Mapping>();
    }

    private MinioExport(ZipArchive zip)
    {
        Policies = ReadTable<JsonElement>(zip, "policies");
        Users = ReadTable<User>(zip, "users");
        Groups = ReadTable<Group>(zip, "groups");
        ServiceAccounts = ReadTable<ServiceKey>(zip, "svcaccts");
        UserMappings = ReadTable<Mapping>(zip, "user_mappings");
        GroupMappings = ReadTable<Mapping>(zip, "group_mappings");
        StsUserMappings = ReadTable<Mapping>(zip, "stsuser_mappings", isOptional: true);
        StsGroupMappings = ReadTable<Mapping>(zip, "stsgroup_mappings", isOptional: true);
    }

    /// <summary>With the built-in ones.</summary>
    public IReadOnlyDictionary<string, JsonElement> Policies { get; }

    /// <summary>Without the root.</summary>
    public IReadOnlyDictionary<string, User> Users { get; }

    public IReadOnlyDictionary<string, Group> Groups { get; }

    public IReadOnlyDictionary<string, ServiceKey> ServiceAccounts { get; }

    public IReadOnlyDictionary<string, Mapping> UserMappings { get; }

    public IReadOnlyDictionary<string, Mapping> GroupMappings { get; }

    public IReadOnlyDictionary<string, Mapping> StsUserMappings { get; }

    public IReadOnlyDictionary<string, Mapping> StsGroupMappings { get; }

    /// <summary>Returns null if the body is no zip archive.</summary>
    /// <exception cref="InvalidDataException">The archive is too large, damaged or incomplete.</exception>
    public static MinioExport? Read(byte[] body)
    {
        if (body is not [(byte)'P', (byte)'K', ..])
        {
            return null;
        }

        if (body.Length > ArchiveBytesMax)
        {
            throw new InvalidDataException($"The archive has more than {ArchiveBytesMax >> 20} MiB.");
        }

        using var zip = new ZipArchive(new MemoryStream(body), ZipArchiveMode.Read);
        return zip.Entries.Sum(entry => (double)entry.Length) <= UnpackedBytesMax
            ? new MinioExport(zip)
            : throw new InvalidDataException($"The archive unpacks to more than {UnpackedBytesMax >> 20} MiB.");
    }

    /// <summary>Releases differ in the words. An unknown status grants nothing.</summary>
    public static bool IsEnabled(string? status) => status is null or "" or "on" or "enabled";

    /// <summary>
    /// The archive does not name the root, and a service account may have outlived its parent. The key that obtained
    /// the archive had rights, so it or its parent is the root unless it is a user. Returns null otherwise.
    /// </summary>
    public string? FindRoot(string accessKey)
    {
        ServiceKey? key = ServiceAccounts.GetValueOrDefault(accessKey);
        string? owner = key is null ? accessKey : key.IsExternal ? null : key.Parent;
        return owner is null || Users.ContainsKey(owner) ? null : owner;
    }

    /// <summary>Leaves out the names of deleted policies, which MinIO ignores.</summary>
    public string[] PoliciesOf(Mapping? mapping) =>
        [.. (mapping?.Policy ?? "").Split(',', StringSplitOptions.TrimEntries).Distinct().Where(Policies.ContainsKey)];

    /// <summary>After a fault MinIO ends the archive early, with status 200. A missing table may hide a Deny.</summary>
    private static SortedDictionary<string, T> ReadTable<T>(ZipArchive zip, string name, bool isOptional = false)
    {
        if (zip.GetEntry($"iam-assets/{name}.json") is not { } entry)
        {
            return isOptional
                ? new SortedDictionary<string, T>(StringComparer.Ordinal)
                : throw new InvalidDataException($"The archive lacks {name}.json.");
        }

        try
        {
            byte[] json = Unpack(entry);
            var table = MinioJson.Read<Dictionary<string, T>>(json);
            return table is not null && table.Values.All(value => value is not null)
                ? new SortedDictionary<string, T>(table, StringComparer.Ordinal)
                : throw new JsonException();
        }
        catch (Exception fault) when (fault is JsonException or IOException or NotSupportedException)
        {
            // The parser's message may quote a secret.
            throw new InvalidDataException($"The file {name}.json in the archive is damaged.");
        }
    }

    /// <summary>Counts the bytes first, because an entry may declare any length.</summary>
    private static byte[] Unpack(ZipArchiveEntry entry)
    {
        using Stream counted = entry.Open();
        byte[] block = new byte[4096];
        long length = 0;
        while (length <= entry.Length && counted.Read(block) is > 0 and var count)
        {
            length += count;
        }

        byte[] content = length == entry.Length ? new byte[length] : throw new EndOfStreamException();
        using Stream stream = entry.Open();
        stream.ReadExactly(content);
        return content;
    }

    internal sealed record User(string? SecretKey, string? Status)
    {
        public override string ToString() => nameof(User);
    }

    internal sealed record Group(string?[]? Members, string? Status);

    /// <param name="Policy">Names, separated by commas.</param>
    internal sealed record Mapping(string? Policy);

    /// <param name="Expiration">The start of 1970 for never.</param>
    internal sealed record ServiceKey(
        string? Parent,
        string? SecretKey,
        string? Status,
        JsonElement? SessionPolicy,
        string? Name,
        string? Description,
        DateTimeOffset? Expiration,
        Dictionary<string, JsonElement>? Claims,
        string?[]? Groups = null)
    {
        /// <summary>Whether the parent signed in through LDAP, OIDC, a certificate or a plugin.</summary>
        public bool IsExternal => Claims is not null && Claims.Keys.Any(key => key is "ldapUser" or "sub" or "roleArn");

        public override string ToString() => nameof(ServiceKey);
    }
}
