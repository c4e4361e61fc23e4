using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage;

/// <summary>Opens the state of one shard in a folder, given the log that is replayed into it.</summary>
internal delegate ValueTask<IShardState> ShardStateOpener(string folder, ReplayLog log);

/// <summary>
/// The components of a local metadata store, opened in order and closed in reverse, also after a partial opening.
/// </summary>
internal sealed class LocalMetadataParts : IAsyncDisposable
{
    private IDisposable? _lock;
    private AppendLog? _log;
    private NodeLog? _nodeLog;
    private IDisposable? _logGauge;

    public List<Shard> Shards { get; } = [];

    public BucketCache BucketCache { get; } = new();

    public NodeLog NodeLog => _nodeLog ?? throw new InvalidOperationException("Not opened.");

    public long ReplayedEntries { get; private set; }

    public bool WasEmpty { get; private set; }

    public async ValueTask OpenAsync(
        IDisk disk,
        string folder,
        MetadataOptions options,
        TimeProvider time,
        ILogger logger,
        ShardStateOpener openState,
        CancellationToken token)
    {
        disk.CreateDirectory(folder);
        if (Path.GetDirectoryName(folder) is { } parent)
        {
            await disk.SyncDirectoryAsync(parent, token);
        }

        _lock = disk.TryLock($"{folder}/lock")
            ?? throw new IOException($"The metadata store in {folder} is in use by another process.");
        int shardCount = options.IsRestoring
            ? options.ShardCount
            : await MetadataManifest.ReadOrCreateAsync(disk, folder, options.ShardCount, token);
        var logOptions = new AppendLogOptions
        {
            SegmentBytes = options.LogSegmentBytes,
            FirstSegmentBytes = MetadataOptions.FirstLogSegmentBytes,
            Mode = options.Durability,
        };
        _log = await AppendLog.OpenAsync(disk, $"{folder}/log", logOptions, time, logger, token);
        options.OnLogOpened?.Invoke(_log);
        _logGauge = options.Metrics.Watch(MetadataGauge.LogBytes, () => _log.UsedBytes);
        _nodeLog = new NodeLog(_log, shardCount)
        {
            // On a filling disk, uploads and deletes need the room more.
            HistoryBytes = () => disk.FreeBytes / 8 > options.LogHistoryBytes ? options.LogHistoryBytes : 0,
        };
        WasEmpty = _nodeLog is { FirstIndex: 1, DurableIndex: 0 };
        await _nodeLog.RequireSingleMemberAsync(folder, token);
        var log = new ReplayLog(_log.FirstLsn, _nodeLog.SyncAsync);
        await OpenStatesAsync(shardCount, i => openState($"{folder}/shard-{i:D4}", log), options, logger);
        RequireLogReaches(_nodeLog, folder);
        await BucketCacheLoader.LoadAsync(Shards[0].State, BucketCache, token);
        await ReplayAsync(_nodeLog, token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var shard in Shards)
        {
            await shard.DisposeAsync();
        }

        _logGauge?.Dispose();
        if (_log is not null)
        {
            await _log.DisposeAsync();
        }

        _lock?.Dispose();
        _lock = null;
    }

    /// <summary>
    /// A log that ends before a shard's flushed index would reuse indexes. It was lost, swapped or rolled back.
    /// </summary>
    private void RequireLogReaches(NodeLog log, string folder)
    {
        var newest = Shards.MaxBy(shard => shard.State.FlushedIndex)!;
        if (newest.State.FlushedIndex > log.DurableIndex)
        {
            throw new MetadataLostException(
                $"The node log in {folder}/log ends at index {log.DurableIndex}, but shard {newest.Number} holds index "
                + $"{newest.State.FlushedIndex}: the log was lost or is an older one. Restore it.");
        }
    }

    private async ValueTask ReplayAsync(NodeLog log, CancellationToken token)
    {
        long from = Shards.Min(shard => shard.State.FlushedIndex) + 1;
        if (from < log.FirstIndex)
        {
            throw new CorruptRecordException(
                $"The node log begins at {log.FirstIndex}, but a shard needs it from {from}.");
        }

        ReplayedEntries = await new ShardReplay(log, Shards).RunAsync(from, token);
    }

    private static async Task<IShardState> OpenStateAsync(int shard, Func<int, ValueTask<IShardState>> open)
    {
        // Run in parallel with the other shards, if there is more than one thread.
        await Task.Yield();
        return await open(shard);
    }

    /// <summary>Opens all shards concurrently: after a crash each may have a double-write journal to apply.</summary>
    private async Task OpenStatesAsync(
        int count, Func<int, ValueTask<IShardState>> open, MetadataOptions options, ILogger logger)
    {
        var opening = Enumerable.Range(0, count).Select(i => OpenStateAsync(i, open)).ToArray();
        try
        {
            await Task.WhenAll(opening);
        }
        finally
        {
            // Keep the states that did open, so that they are closed with the rest.
            for (int i = 0; i < count; i++)
            {
                if (opening[i].IsCompletedSuccessfully)
                {
                    var state = await opening[i];
                    Shards.Add(new Shard(
                        i, state, NodeLog.ForShard(i), BucketCache, ShardLimits.From(options), logger));
                }
            }
        }
    }
}
