using Ambry.Metadata;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Testing.Metadata;

/// <summary>
/// The mapping without files: the very state machine, shard loops and listings of the local store over states and logs
/// in memory. It runs on the caller's synchronization context, so the simulator can own it.
/// </summary>
public sealed class InMemoryMetadataStore : ShardedMetadataStore
{
    private InMemoryMetadataStore(
        IReadOnlyList<Shard> shards,
        BucketCache bucketCache,
        IReadOnlyList<MemoryShardLog> logs,
        MetadataOptions options,
        IIdSource? ids,
        TimeProvider? time)
        : base(shards, bucketCache, options.BucketShardCount, options.Limits, gate: null, ids, time)
    {
        Logs = logs;
        Shards = shards;
        BucketCache = bucketCache;
        States = [.. shards.Select(shard => (MemoryShardState)shard.State)];
    }

    internal IReadOnlyList<Shard> Shards { get; }

    internal BucketCache BucketCache { get; }

    internal IReadOnlyList<MemoryShardLog> Logs { get; }

    internal IReadOnlyList<MemoryShardState> States { get; }

    /// <param name="ids">For the mapping's identity; null for random ones.</param>
    /// <param name="time">For the time of its birth; null for the system's.</param>
    public static InMemoryMetadataStore Create(
        MetadataOptions options, IIdSource? ids = null, TimeProvider? time = null)
    {
        var bucketCache = new BucketCache();
        var limits = ShardLimits.From(options);
        var logs = Enumerable.Range(0, options.ShardCount).Select(_ => new MemoryShardLog()).ToList();
        var shards = logs
            .Select((log, i) => new Shard(
                i, new MemoryShardState(isDurable: true), log, bucketCache, limits, NullLogger.Instance))
            .ToList();
        shards.ForEach(shard => shard.Start());
        return new InMemoryMetadataStore(shards, bucketCache, logs, options, ids, time);
    }
}
