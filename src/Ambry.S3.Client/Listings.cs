using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Xml.Linq;

namespace Ambry.S3.Client;

/// <summary>Lists buckets and objects, a page at a time.</summary>
public static class Listings
{
    public static async Task<IReadOnlyList<ListedEntry>> ListBucketsAsync(this S3Client s3, CancellationToken token) =>
    [
        .. (await s3.ReadDocumentAsync(new ClientRequest(HttpMethod.Get, ""), token))
            .Children("Buckets").SelectMany(buckets => buckets.Children("Bucket"))
            .Select(bucket => new ListedEntry(bucket.Text("Name") ?? "", 0, TimeOf(bucket, "CreationDate"))),
    ];

    /// <param name="delimiter">Null lists all keys below the prefix.</param>
    public static async IAsyncEnumerable<ListedEntry> ListObjectsAsync(
        this S3Client s3,
        string bucket,
        string prefix,
        string? delimiter,
        [EnumeratorCancellation] CancellationToken token)
    {
        string? next = null;
        do
        {
            var request = new ClientRequest(HttpMethod.Get, bucket)
            {
                Query =
                [
                    ("list-type", "2"), ("encoding-type", "url"), ("prefix", prefix), ("delimiter", delimiter),
                    ("continuation-token", next),
                ],
            };
            XElement page = await s3.ReadDocumentAsync(request, token);
            Func<string?, string> decode =
                page.Text("EncodingType") == "url" ? text => WebUtility.UrlDecode(text ?? "") : text => text ?? "";
            foreach (XElement item in page.Children("Contents"))
            {
                yield return long.TryParse(item.Text("Size") ?? "0", CultureInfo.InvariantCulture, out long size)
                    ? new ListedEntry(decode(item.Text("Key")), size, TimeOf(item, "LastModified"))
                    {
                        ETag = item.Text("ETag")?.Trim('"'),
                        StorageClass = item.Text("StorageClass"),
                    }
                    : throw Malformed("has a size that is no number");
            }

            foreach (XElement folder in page.Children("CommonPrefixes"))
            {
                yield return new ListedEntry(decode(folder.Text("Prefix")), 0, Time: null);
            }

            next = page.Text("IsTruncated") != "true" ? null
                : page.Text("NextContinuationToken") is { Length: > 0 } following && following != next ? following
                : throw Malformed("does not advance");
        }
        while (next is not null);
    }

    private static S3ClientException Malformed(string fault) =>
        new(HttpStatusCode.OK, "NotS3", $"The listing {fault}.");

    private static DateTimeOffset TimeOf(XElement item, string name) =>
        DateTimeOffset.TryParse(item.Text(name), CultureInfo.InvariantCulture, out var time) ? time : default;
}

/// <summary>A bucket, an object or a common prefix.</summary>
/// <param name="Time">Null for a common prefix.</param>
public sealed record ListedEntry(string Name, long SizeBytes, DateTimeOffset? Time)
{
    public string? ETag { get; init; }

    public string? StorageClass { get; init; }
}
