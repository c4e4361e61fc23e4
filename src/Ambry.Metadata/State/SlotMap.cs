namespace Ambry.Metadata.State;

/// <summary>
/// Maps keys to shards. (bucket, key) hashes to one of 1,024 slots, which are split into equal ranges over the bucket's
/// shards. The first shard differs from bucket to bucket. A pure function of ids and shard count.
/// </summary>
internal static class SlotMap
{
    public const int Slots = 1024;

    public static int SlotOf(BucketId bucket, ObjectKey key) => (int)(StableHash.Of(bucket, key) % Slots);

    public static int ShardOf(BucketRecord bucket, ObjectKey key, int shardCount) =>
        ShardAt(bucket, SlotOf(bucket.Id, key) * ShardCount(bucket, shardCount) / Slots, shardCount);

    /// <summary>All shards that may hold keys of the bucket.</summary>
    public static IEnumerable<int> ShardsOf(BucketRecord bucket, int shardCount) =>
        Enumerable.Range(0, ShardCount(bucket, shardCount)).Select(i => ShardAt(bucket, i, shardCount));

    /// <summary>The shard of a key for a bucket's shard count, or for every possible count if it is unknown.</summary>
    public static IEnumerable<int> OwningShardsOf(BucketId bucket, ObjectKey key, int? bucketShards, int shardCount)
    {
        int slot = SlotOf(bucket, key);
        var counts = bucketShards is { } known ? [Math.Clamp(known, 1, shardCount)] : Enumerable.Range(1, shardCount);
        return counts
            .Select(count => (int)((bucket.Value + (uint)(slot * count / Slots)) % (uint)shardCount))
            .Distinct();
    }

    private static int ShardCount(BucketRecord bucket, int shardCount) => Math.Clamp(bucket.ShardCount, 1, shardCount);

    private static int ShardAt(BucketRecord bucket, int index, int shardCount) =>
        (int)((bucket.Id.Value + (uint)index) % (uint)shardCount);
}
