using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Cuts;
using Ambry.Metadata.Shards;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage;

/// <summary>
/// The single-process metadata store: all shards in one folder, on one node log. A change is acknowledged once its log
/// entry is durable and applied. Opening replays the unflushed entries. Thread safe.
/// </summary>
public sealed class LocalMetadataStore : ShardedMetadataStore, IMetadataBackup, IMetadataCuts
{
    /// <summary>One flush replaces a leaf; the next deletes the leaves that a backup had pinned.</summary>
    private const int FlushesToForget = 2;

    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(50);

    private readonly LocalMetadataParts _parts;
    private readonly LogMaintenance _maintenance;
    private readonly DowngradeGuard _downgrades;
    private readonly ILogger _logger;
    private readonly string _folder;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly PeriodicTimer _timer;
    private Task _loop = Task.CompletedTask;
    private int _isDisposed;

    private LocalMetadataStore(
        LocalMetadataParts parts, MetadataOptions options, IDisk disk, string folder, TimeProvider time, ILogger logger)
        : base(parts.Shards, parts.BucketCache, options.BucketShardCount, options.Limits, time: time)
    {
        _parts = parts;
        _folder = folder;
        _logger = logger;
        _time = time;
        _maintenance = new LogMaintenance(parts.NodeLog, parts.Shards);
        _downgrades = new DowngradeGuard(disk, folder, logger);
        WasEmpty = parts.WasEmpty;
        _timer = new PeriodicTimer(options.MaintenancePeriod, time);
    }

    /// <summary>Whether this opening created the store.</summary>
    public bool WasEmpty { get; }

    internal IReadOnlyList<Shard> Shards => _parts.Shards;

    internal NodeLog NodeLog => _parts.NodeLog;

    /// <summary>
    /// Opens or creates the store in a folder, replays the log and finishes interrupted bucket deletions.
    /// </summary>
    /// <exception cref="IOException">The disk failed, or another process has the folder.</exception>
    /// <exception cref="CorruptRecordException">The data is damaged and the log cannot repair it.</exception>
    public static ValueTask<LocalMetadataStore> OpenAsync(
        IDisk disk,
        string folder,
        MetadataOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        CancellationToken token)
    {
        var logger = logs.CreateLogger<LocalMetadataStore>();
        return OpenAsync(disk, folder, options, time, logger, OpenEngineAsync, token);

        async ValueTask<IShardState> OpenEngineAsync(string shardFolder, ReplayLog log) =>
            await ShardEngine.OpenAsync(
                disk,
                shardFolder,
                ShardEngineOptions.For(options.ShardCount, options),
                log,
                time,
                logger,
                token);
    }

    internal static async ValueTask<LocalMetadataStore> OpenAsync(
        IDisk disk,
        string folder,
        MetadataOptions options,
        TimeProvider time,
        ILogger logger,
        ShardStateOpener openState,
        CancellationToken token)
    {
        options.Validate();
        var parts = new LocalMetadataParts();
        LocalMetadataStore? store = null;
        try
        {
            await parts.OpenAsync(disk, folder, options, time, logger, openState, token);
            Log.Opened(logger, folder, parts.Shards.Count, parts.ReplayedEntries);
            parts.Shards.ForEach(shard => shard.Start());
            store = new LocalMetadataStore(parts, options, disk, folder, time, logger);
            await store.EndDeletionsAsync();
            store._loop = store.MaintainAsync(options.Workers.Add("metadata maintenance"), options.MaintenancePeriod);
            return store;
        }
        catch
        {
            await (store?.DisposeAsync() ?? parts.DisposeAsync());
            throw;
        }
    }

    /// <summary>Runs the storage library once in memory, so that the first opening finds its code loaded.</summary>
    public static void PreloadCode() => LeafStore.PreloadCode();

    /// <summary>Completes the queued commands, flushes the shards and closes the log.</summary>
    public override async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stop.CancelAsync();
        await _loop;
        await _downgrades.UpdateAsync(Shards.Select(shard => shard.State));
        _timer.Dispose();
        _stop.Dispose();
        await base.DisposeAsync();
        await _parts.DisposeAsync();
        Log.Closed(_logger, _folder);
    }

    public ValueTask<BackupSummary> BackupAsync(Stream target, string? name, CancellationToken token)
    {
        var header = new BackupHeader(_time.GetUtcNow(), Shards.Count, name, StoreId: null);
        return MetadataBackup.RunAsync(
            target, header, (shard, stop) => ((IShardSnapshots)Shards[shard].State).TakeAsync(stop), _logger, token);
    }

    public ValueTask<ulong> DigestAsync(int shard, CancellationToken token) => MetadataBackup.DigestAsync(
        shard, (number, stop) => ((IShardSnapshots)Shards[number].State).TakeAsync(stop), _logger, token);

    public ValueTask<MetadataCut> CutAsync(IDisk disk, string spool, CancellationToken token) =>
        new ShardCutter(Shards.Count, HoldAsync, _time, _logger).CutAsync(disk, spool, token);

    /// <summary>
    /// Erases replaced and deleted settings from the log, the leaves and the double-write journals. Takes a few flushes
    /// and does not block clients.
    /// </summary>
    /// <exception cref="IOException">The disk is full or a shard has failed. Some values may remain.</exception>
    public async ValueTask ForgetAsync(CancellationToken token)
    {
        await NodeLog.SealTailAsync(token);
        for (int flush = 0; flush < FlushesToForget; flush++)
        {
            foreach (var shard in Shards.Where(shard => shard.IsOpen))
            {
                await shard.WakeAsync();
                while (!await shard.State.TryForgetAsync(token))
                {
                    await Task.Delay(BusyPause, _time, token);
                }
            }
        }

        await _maintenance.RunOnceAsync(token);
        await NodeLog.DropHistoryAsync(token);
    }

    internal async ValueTask<IShardHold> HoldAsync(int number, CancellationToken token)
    {
        Shard shard = Shards[number];
        var subject = new HoldSubject(shard.State, shard.Loop.WhilePausedAsync, _ => new(shard.IsOpen));
        return await ShardHold.TryBeginAsync(subject, _time, token)
            ?? throw new IOException($"Shard {number} has stopped.");
    }

    /// <summary>Runs one iteration of the maintenance loop.</summary>
    internal async ValueTask RunMaintenanceOnceAsync(CancellationToken token)
    {
        await _downgrades.UpdateAsync(Shards.Select(shard => shard.State));
        await EndDeletionsAsync();
        await _maintenance.RunOnceAsync(token);
    }

    private async ValueTask EndDeletionsAsync()
    {
        foreach (var (bucket, outcome) in await ResumeDeletionsAsync())
        {
            Log.DeletionResumed(_logger, bucket.Id.Value, outcome);
        }
    }

    private async Task MaintainAsync(WorkerStatus status, TimeSpan period)
    {
        try
        {
            while (await _timer.WaitForNextTickAsync(_stop.Token))
            {
                using var run = status.BeginRun();
                _timer.Period = status.Activity.Align(period);
                await MaintainOnceAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The store is closing.
            return;
        }
    }

    private async ValueTask MaintainOnceAsync()
    {
        try
        {
            await RunMaintenanceOnceAsync(_stop.Token);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            WorkerStatus.Fail(failure.Message);
            Log.MaintenanceFailed(_logger, failure, _folder);
        }
    }
}
