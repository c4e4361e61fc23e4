using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>Resolves the bucket that a caller names. Stateless.</summary>
internal static class BucketLookup
{
    /// <summary>
    /// Returns null if the bucket is gone, even if another now has its name. All look-ups pass here, so access granted
    /// for one bucket never applies to its successor.
    /// </summary>
    public static async ValueTask<BucketRecord?> FindRecordAsync(
        this IMetadataStore metadata, BucketRef bucket, CancellationToken token)
    {
        var record = await metadata.FindBucketAsync(bucket.Name, token);
        return record is not null && bucket.Means(record) ? record : null;
    }
}
