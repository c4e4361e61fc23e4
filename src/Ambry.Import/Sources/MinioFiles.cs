using System.Net;
using System.Text;
using System.Text.Json;
using Ambry.Disks;
using Ambry.Gateway.Documents;
using Ambry.Import.Setup;
using Ambry.Metadata;

namespace Ambry.Import.Sources;

/// <summary>
/// Reads what MinIO's plain layout keeps beside the files, in `.minio.sys`. For any other tree it finds nothing. Calls
/// block. Thread safe.
/// </summary>
internal sealed class MinioFiles(PlainFolder folder)
{
    private const string System = ".minio.sys";

    /// <summary>The description of an object with 10,000 parts has about 1 MB.</summary>
    private const int FileBytesMax = 4 << 20;

    private readonly bool _isThere = folder.Find(System) is not null;

    public static KeyValuePair<string, string>[] TagsOf(Dictionary<string, string> headers) =>
    [
        // Tags differ by case, which the framework's dictionary of a query ignores.
        .. headers.GetValueOrDefault("X-Amz-Tagging", "").Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(tag => Array.ConvertAll(tag.Split('=', 2), WebUtility.UrlDecode))
            .Select(tag => KeyValuePair.Create(tag[0]!, tag.ElementAtOrDefault(1) ?? "")),
    ];

    /// <exception cref="SourceException">The files may not be the objects that MinIO shows.</exception>
    public void CheckLayout()
    {
        string? above = folder.Root;
        while ((above = Path.GetDirectoryName(above)) is not null)
        {
            if (new PlainFolder(above).Find(System) is not null)
            {
                throw SourceException.Refused($"this folder is part of MinIO's {above}; import that, with --bucket");
            }
        }

        if (_isThere && Read($"{System}/format.json")?.Contains("\"xl", StringComparison.Ordinal) == true)
        {
            throw SourceException.Refused("this folder has MinIO's erasure layout, and a damaged format.json");
        }
    }

    public void AddSettings(SourceSettings settings)
    {
        string path = $"{System}/buckets/{settings.Bucket.Name}";
        settings.IsMinioFolder = _isThere;
        settings.Unknown.UnionWith(Enum.GetValues<BucketDocumentKind>());
        if (_isThere && folder.Find($"{path}/.metadata.bin") is null)
        {
            settings.Unknown.Remove(BucketDocumentKind.Policy);
        }

        if (_isThere && Read($"{path}/policy.json") is { } policy)
        {
            settings.Unknown.Remove(BucketDocumentKind.Policy);
            SettingRewrites.AddMinioPolicy(settings, policy);
        }
        else if (_isThere)
        {
            settings.LeftOut.Add("its settings and MinIO's users are imported only from the running MinIO");
        }
    }

    /// <summary>Empty if it is unknown. Opening the object reports a damaged description.</summary>
    public string FindETag(string bucket, string key)
    {
        try
        {
            return Find(bucket, key)?.Meta?.GetValueOrDefault("etag") is { Length: >= 32 and <= 38 } etag ? etag : "";
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Adds an object's stored headers, and returns its tags and parts.</summary>
    public (SourceLabels Labels, IReadOnlyList<PartSummary> Parts) Describe(
        string bucket, SourceVersion version, Dictionary<string, string> headers)
    {
        Description? found = Find(bucket, $"{version.Key}");
        foreach ((string name, string? value) in found?.Meta ?? [])
        {
            if (name.StartsWith("X-Minio-Internal-Server-Side-Encryption", StringComparison.OrdinalIgnoreCase)
                || name.Equals("X-Minio-Internal-compression", StringComparison.OrdinalIgnoreCase))
            {
                throw SourceException.Refused("MinIO has encrypted or compressed it; import it from the running MinIO");
            }

            headers[name] = value ?? "";
        }

        PartSummary[] parts = [.. (found?.Parts ?? []).Select((part, at) => new PartSummary(at + 1, part.Size, null))];
        bool hasParts = version.ETag.Contains('-') && parts.Sum(part => part.SizeBytes) == version.SizeBytes;
        return (new SourceLabels(found is null ? null : TagsOf(headers), default), hasParts ? parts : []);
    }

    private Description? Find(string bucket, string key)
    {
        try
        {
            return _isThere && Read($"{System}/buckets/{bucket}/{key}/fs.json") is { Length: > 0 } json
                ? JsonSerializer.Deserialize<Description>(json, JsonSerializerOptions.Web)
                : null;
        }
        catch (JsonException)
        {
            throw SourceException.Refused("its fs.json is damaged");
        }
    }

    private string? Read(string path)
    {
        if (folder.Find(path) is not { Kind: PlainKind.File } entry)
        {
            return null;
        }

        using var reader = entry.SizeBytes <= FileBytesMax
            ? new StreamReader(folder.OpenRead(path), Encoding.UTF8)
            : throw SourceException.Refused($"{path} is too large");
        return reader.ReadToEnd();
    }

    private sealed record Description(Dictionary<string, string?>? Meta, Part[]? Parts);

    private readonly record struct Part(long Size);
}
