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

    /// <summary>Skips an invalid name. A bucket whose access is unknown or contradictory is private.</summary>
    public static IReadOnlyList<StartupBucket> Parse(IEnumerable<string> entries, List<string> warnings)
    {
        List<StartupBucket> buckets = [];
        var parsed = entries.Select(entry => ParseEntry(entry, warnings)).OfType<StartupBucket>().Distinct();
        foreach (IGrouping<string, StartupBucket> named in parsed.GroupBy(bucket => bucket.Name))
        {
            if (named.Count() > 1)
            {
                warnings.Add($"{Variable} gives {named.Key} two kinds of access: it will be private.");
            }

            buckets.Add(named.Count() > 1 ? new StartupBucket(named.Key, Policy: null) : named.First());
        }

        return buckets;
    }

    private static StartupBucket? ParseEntry(string entry, List<string> warnings)
    {
        string[] parts = entry.Split(':', 2);
        string name = parts[0];
        if (!BucketName.IsWellFormed(name))
        {
            warnings.Add(
                $"{Variable}: '{name}' is not a bucket name: 3 to 63 lower-case letters, digits, dots and hyphens.");
            return null;
        }

        string access = parts.ElementAtOrDefault(1)?.ToLowerInvariant() ?? "";
        string? policy = access switch
        {
            "download" => ToPolicy(name, Download),
            "upload" => ToPolicy(name, Upload),
            "public" => ToPolicy(name, Download, Upload),
            _ => null,
        };
        if (policy is null && access is not ("" or "none" or "private"))
        {
            warnings.Add(
                $"{Variable}: {name} will be private: use none, download, upload or public, not '{parts[1]}'.");
        }

        return new StartupBucket(name, policy);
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
