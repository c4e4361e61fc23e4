namespace Ambry.Metadata;

/// <summary>Convenience overloads for the metadata store.</summary>
public static class MetadataStoreExtensions
{
    /// <summary>Creates a bucket without settings.</summary>
    /// <param name="shardCount">0 for the store's default.</param>
    public static ValueTask<BucketResult> CreateBucketAsync(
        this IMetadataStore store,
        string name,
        string owner,
        string region,
        int shardCount,
        DateTimeOffset now,
        CancellationToken token) =>
        store.CreateBucketAsync(new BucketSeed(name, owner, region, shardCount, now), token);

    /// <summary>Deletes a key in a bucket that never had versioning. Returns Busy for a versioned bucket.</summary>
    public static ValueTask<ObjectResult> DeleteObjectAsync(
        this IMetadataStore store,
        BucketRecord bucket,
        ObjectKey key,
        WriteCondition condition,
        CancellationToken token) =>
        store.DeleteObjectAsync(bucket, key, condition, marker: null, token);

    /// <summary>Deletes a version that has neither a retention nor a legal hold.</summary>
    public static ValueTask<ObjectResult> DeleteVersionAsync(
        this IMetadataStore store,
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        CancellationToken token) =>
        store.DeleteVersionAsync(bucket, key, version, condition, check: null, token);
}
