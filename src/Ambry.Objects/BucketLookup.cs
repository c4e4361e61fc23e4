using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>Resolves the bucket that a caller names. Stateless.</summary>
internal static class BucketLookup
{
    /// <summary>
    /// Null when there is no such bucket, also when another one has its name by now. Every bucket that a caller names
    /// is looked up here, so that what one was allowed to do is never done to the other.
    /// </summary>
    public static async ValueTask<BucketRecord?> FindRecordAsync(
        this IMetadataStore metadata, BucketRef bucket, CancellationToken token)
    {
        var record = await metadata.FindBucketAsync(bucket.Name, token);
        return record is not null && bucket.Means(record) ? record : null;
    }
}
