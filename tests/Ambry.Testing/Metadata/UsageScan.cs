using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

/// <summary>Computes a bucket's usage from its listings, for comparison with the counters.</summary>
public static class UsageScan
{
    public static async Task<Usage> RunAsync(IMetadataStore store, BucketRecord bucket)
    {
        var (bytes, objects) = (0L, 0L);
        var query = new VersionListQuery(default, default, default, null, 1000);
        while ((await store.ListVersionsAsync(bucket, query, default)).Items is [.., var last] page)
        {
            bytes += page.Sum(item => item.Version!.SizeBytes);
            objects += page.Count(item => !item.Version!.IsDeleteMarker);
            query = query with { KeyMarker = last.Key, VersionMarker = VersionRef.Of(last.Version!) };
        }

        var uploads = await store.ListUploadsAsync(bucket, new(default, default, default, null, 1000), default);
        foreach (var upload in uploads.Items.Select(item => item.Upload!))
        {
            var listed = await store.ListPartsAsync(bucket, upload.Key, upload.Id, 0, 10_000, default);
            bytes += listed.Parts.Sum(part => part.SizeBytes);
        }

        return new Usage(bytes, objects);
    }
}
