using Ambry.Admin.Api;
using Ambry.Metadata;

namespace Ambry.Admin.Minio;

/// <summary>
/// One bucket's usage in MinIO's terms. The counters know only versions, so objects and delete markers are counted by
/// a listing. In a bucket that is too large for that, every version counts as an object. Immutable.
/// </summary>
internal sealed record MinioUsage(string Bucket, long Bytes, long Versions, long Objects, long Markers)
{
    /// <summary>Over all buckets. Monitors repeat the call, so it must stay cheap.</summary>
    private const int ListedMax = 20_000;

    /// <summary>The first call starts the counters.</summary>
    /// <exception cref="IOException">They have not counted all yet, or the metadata store is unavailable.</exception>
    public static async Task<MinioUsage[]> ListAsync(MinioCall call, CancellationToken token)
    {
        ShardedMetadataStore store = call.Process.Store;
        UsageReport? report = await store.Quotas.ReadAsync(token);
        if (report is null)
        {
            await call.RunAsync(QuotaApi.CountUsage, new NoRequest()).WaitAsync(token);
            report = await store.Quotas.ReadAsync(token) ?? throw new IOException("the usage is still being counted");
        }

        var used = report.Buckets.ToDictionary(line => line.Bucket!, line => line.Used);
        var (all, left) = (new List<MinioUsage>(), ListedMax);
        foreach (var bucket in (await store.ListBucketsAsync(token)).OrderBy(one => UsedBy(one).Objects))
        {
            var (bytes, versions) = UsedBy(bucket);
            var usage = new MinioUsage(bucket.Name, bytes, versions, versions, Markers: 0);
            if (bucket.Versioning != VersioningMode.Off && versions < left)
            {
                var (objects, markers, last) = (0, 0, ReadOnlyMemory<byte>.Empty);
                await foreach (var item in store.WalkVersionsAsync(bucket, VersionWalk.All, token).Take(left))
                {
                    markers += item.Version!.IsDeleteMarker ? 1 : 0;
                    objects += item.Version.IsDeleteMarker || item.Key.Span.SequenceEqual(last.Span) ? 0 : 1;
                    (last, left) = (item.Key, left - 1);
                }

                if (left > 0)
                {
                    usage = usage with { Objects = objects, Markers = markers };
                }
            }

            all.Add(usage);
        }

        return [.. all];

        Usage UsedBy(BucketRecord bucket) => used.GetValueOrDefault(bucket.Name);
    }
}
