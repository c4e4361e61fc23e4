using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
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
        MetadataOptions options, IIdSource? ids = null, TimeProvider? time = null) =>
        Start(options, NewStates(options), new BucketCache(), ids, time);

    /// <summary>Copies all shards at one moment, without the rows that a restore drops.</summary>
    internal MemoryBackup BackUp(DateTimeOffset now) => new(
        now,
        States.Max(state => state.AppliedIndex),
        [.. States.Select(state => state.Items().Where(IsRestored).Select(MetadataIdentityRecord.Forget).ToArray())]);

    /// <summary>Copies all shards at one moment, as a snapshot of the disk does.</summary>
    internal MemoryBackup Snapshot(DateTimeOffset now) =>
        new(now, States.Max(state => state.AppliedIndex), [.. States.Select(state => state.Items().ToArray())]);

    /// <summary>Opens a snapshot as it is, so nothing marks it as old.</summary>
    internal static Task<InMemoryMetadataStore> OpenAsync(
        MemoryBackup snapshot, MetadataOptions options, IIdSource ids, TimeProvider time) =>
        OpenAsync(Load(snapshot, options), options, ids, time);

    /// <summary>Opens a backup after the repairs that <see cref="RestoreRun"/> makes.</summary>
    internal static async Task<InMemoryMetadataStore> RestoreAsync(
        MemoryBackup backup, MetadataOptions options, IIdSource ids, TimeProvider time)
    {
        var states = Load(backup, options);
        var repair = new ReferenceRepair(states, backup.Index);
        await repair.AddCopiesAsync(default);
        await QuotaRepair.RunAsync(states, repair, default);
        await FeedRepair.RunAsync(states, repair, time.GetUtcNow(), default);
        await SiteRepair.RunAsync(states, repair, backup.CreatedAt, time.GetUtcNow(), default);
        states.ForEach(state => state.Apply(repair.Index, []));
        return await OpenAsync(states, options, ids, time);
    }

    private static List<MemoryShardState> Load(MemoryBackup backup, MetadataOptions options)
    {
        var states = NewStates(options);
        foreach (var (state, items) in states.Zip(backup.Shards))
        {
            state.Apply(backup.Index, [.. items.Select(item => new ShardChange(item.Key, item.Value))]);
        }

        return states;
    }

    private static async Task<InMemoryMetadataStore> OpenAsync(
        List<MemoryShardState> states, MetadataOptions options, IIdSource ids, TimeProvider time)
    {
        var bucketCache = new BucketCache();
        await BucketCacheLoader.LoadAsync(states[0], bucketCache, default);
        var store = Start(options, states, bucketCache, ids, time);
        await store.Feed.RefreshAsync(default);
        await store.ResumeDeletionsAsync();
        return store;
    }

    private static bool IsRestored(ShardItem item) => item.Key.Span[0] switch
    {
        StateKeys.ClosedTable => false,
        StateKeys.GarbageTable =>
            !GarbageCodec.TryDecode(item.Value.Span, 0, 0, out var entry) || entry.DeleteBlob is null,
        _ => true,
    };

    private static List<MemoryShardState> NewStates(MetadataOptions options) =>
        [.. Enumerable.Range(0, options.ShardCount).Select(_ => new MemoryShardState(isDurable: true))];

    private static InMemoryMetadataStore Start(
        MetadataOptions options,
        List<MemoryShardState> states,
        BucketCache bucketCache,
        IIdSource? ids,
        TimeProvider? time)
    {
        var limits = ShardLimits.From(options);
        var logs = states.ConvertAll(state => new MemoryShardLog(state.AppliedIndex));
        var shards = logs
            .Select((log, i) => new Shard(i, states[i], log, bucketCache, limits, NullLogger.Instance))
            .ToList();
        shards.ForEach(shard => shard.Start());
        return new InMemoryMetadataStore(shards, bucketCache, logs, options, ids, time);
    }
}

/// <param name="Index">The newest index of any shard.</param>
internal sealed record MemoryBackup(DateTimeOffset CreatedAt, long Index, IReadOnlyList<ShardItem[]> Shards);
