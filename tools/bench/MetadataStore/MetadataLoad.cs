using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;

namespace Ambry.Bench.MetadataStore;

/// <summary>Fills metadata stores.</summary>
internal static class MetadataLoad
{
    private const string Bucket = "bench";

    /// <summary>The keys per shard batch in a bulk load.</summary>
    private const int BulkNames = 2000;

    public static async ValueTask<BucketRecord> BucketAsync(
        IMetadataStore store, TimeProvider time, CancellationToken token)
    {
        var made = await store.CreateBucketAsync(Bucket, "bench", "us-east-1", 0, time.GetUtcNow(), token);
        return made.Bucket ?? throw new InvalidOperationException($"The bucket could not be made: {made.Error}.");
    }

    public static async ValueTask CommitAsync(
        IMetadataStore store, BucketRecord bucket, long number, CancellationToken token)
    {
        var result = await store.CommitObjectAsync(
            bucket, MetadataKeys.Of(number), MetadataKeys.Version(number), default, token);
        if (result.Error != MetadataError.None)
        {
            throw new InvalidOperationException($"A commit answered {result.Error}.");
        }
    }

    /// <summary>Commits keys in scattered order with concurrent writers.</summary>
    public static async Task CommitAllAsync(
        IMetadataStore store, BucketRecord bucket, int keys, int writers, CancellationToken token)
    {
        int next = -1;
        await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => Task.Run(WriteAsync, token)));

        async Task WriteAsync()
        {
            for (int step = Interlocked.Increment(ref next); step < keys; step = Interlocked.Increment(ref next))
            {
                await CommitAsync(store, bucket, MetadataKeys.Scatter(step, keys), token);
            }
        }
    }

    /// <summary>
    /// Loads sorted keys directly into the shards, bypassing commands, and flushes at the end. The log gets one empty
    /// version per few thousand keys. Only for read-only state; concurrent writes are not allowed.
    /// </summary>
    public static async Task BulkAsync(SingleMember member, BucketRecord bucket, long keys, CancellationToken token)
    {
        var store = member.Local;
        var waiting = store.Shards.Select(_ => new List<ShardChange>(BulkNames)).ToArray();
        for (long number = 0; number < keys; number++)
        {
            var key = MetadataKeys.Of(number);
            int shard = SlotMap.ShardOf(bucket, key, store.ShardCount);
            var version = MetadataKeys.Version(number) with { Number = (ulong)number };
            waiting[shard].Add(new ShardChange(StateKeys.Object(bucket.Id, key), VersionCodec.Encode(version)));
            if (waiting[shard].Count == BulkNames)
            {
                await HandOverAsync(store, shard, waiting[shard], token);
            }
        }

        for (int shard = 0; shard < waiting.Length; shard++)
        {
            await HandOverAsync(store, shard, waiting[shard], token);
        }

        await FlushAsync(store, token);
    }

    /// <summary>Makes a closed store of one bucket, whose keys all have the same value.</summary>
    public static async Task<BucketRecord> SyntheticAsync(
        MetadataContext context, string folder, int keys, CancellationToken token)
    {
        BucketRecord bucket;
        await using (var member = await SingleMember.OpenAsync(folder, context.Shards, context.Time, token))
        {
            bucket = await BucketAsync(member.Store, context.Time, token);
        }

        var names = Enumerable.Range(0, keys).Select(number => MetadataKeys.Of(number));
        await SyntheticStore.AddAsync(folder, bucket, names, MetadataKeys.Version(0) with { Number = 1 }, token);
        return bucket;
    }

    public static async Task FlushAsync(LocalMetadataStore store, CancellationToken token)
    {
        foreach (var shard in store.Shards)
        {
            await ((ShardEngine)shard.State).FlushAsync(token);
        }
    }

    private static async Task HandOverAsync(
        LocalMetadataStore store, int shard, List<ShardChange> changes, CancellationToken token)
    {
        var state = store.Shards[shard].State;
        await state.WaitForRoomAsync(token);
        byte[] empty = BatchCodec.Encode([]);
        state.Apply(await store.NodeLog.ForShard(shard).AppendAsync(empty, token), changes);
        changes.Clear();
    }
}
