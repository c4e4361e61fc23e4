using System.Text.Json;
using Ambry.S3.Names;

namespace Ambry.Configuration;

/// <summary>Parses MINIO_DEFAULT_BUCKETS: entries of NAME or NAME:ACCESS. Pure.</summary>
internal static class DefaultBuckets
{
    public const string Variable = "MINIO_DEFAULT_BUCKETS";

    // `mc anonymous get` recognises a policy by exactly these actions.
    private static readonly Actions Download = new(["s3:ListBucket"], ["s3:GetObject"]);

    private static readonly Actions Upload = new(
        ["s3:ListBucketMultipartUploads"],
        ["s3:AbortMultipartUpload", "s3:DeleteObject", "s3:ListMultipartUploadParts", "s3:PutObject"]);

    /// <exception cref="StartupException">A name or an access is invalid, or a bucket has two accesses.</exception>
    public static IReadOnlyList<StartupBucket> Parse(IEnumerable<string> entries)
    {
        StartupBucket[] buckets = [.. entries.Select(ParseEntry).Distinct()];
        return buckets.CountBy(bucket => bucket.Name).FirstOrDefault(name => name.Value > 1).Key is { } twice
            ? throw new StartupException($"{Variable} gives {twice} two kinds of access.")
            : buckets;
    }

    private static StartupBucket ParseEntry(string entry)
    {
        string[] parts = entry.Split(':', 2);
        string name = parts[0];
        if (!BucketName.IsValid(name))
        {
            throw new StartupException(
                $"{Variable}: '{name}' is not a bucket name: 3 to 63 lower-case letters, digits, dots and hyphens.");
        }

        return new StartupBucket(name, parts.ElementAtOrDefault(1)?.ToLowerInvariant() switch
        {
            null or "" or "none" or "private" => null,
            "download" => ToPolicy(name, Download),
            "upload" => ToPolicy(name, Upload),
            "public" => ToPolicy(name, Download, Upload),
            _ => throw new StartupException(
                $"{Variable}: the access of {name} must be none, download, upload or public, not '{parts[1]}'."),
        });
    }

    private static string ToPolicy(string bucket, params Actions[] allowed)
    {
        object[] statements =
        [
            Allow(["s3:GetBucketLocation", .. allowed.SelectMany(actions => actions.OnBucket)], bucket),
            Allow([.. allowed.SelectMany(actions => actions.OnObjects)], $"{bucket}/*"),
        ];
        return JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = statements });
    }

    private static object Allow(string[] actions, string resource) => new
    {
        Effect = "Allow",
        Principal = new { AWS = new[] { "*" } },
        Action = actions,
        Resource = new[] { $"arn:aws:s3:::{resource}" },
    };

    private sealed record Actions(string[] OnBucket, string[] OnObjects);
}
