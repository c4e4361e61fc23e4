using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The ordered key-value store of one shard: memtables over leaves in a LiteDB file, which one dedicated thread owns. A
/// read takes an immutable <see cref="ShardView"/> and completes on the caller's thread if its leaves are cached.
/// So does a look-up whose pages the kernel has cached. Other reads run on the engine thread, over the newest view.
/// </summary>
/// <remarks>
/// <para> The files always hold the state at exactly <see cref="FlushedIndex"/>. Conditional commands that were
/// replayed over a partly newer state would have other outcomes. <see cref="ShardFlusher"/> states the durability
/// order. </para> <para> Locks: the gates of <see cref="MemtableSet"/> and <see cref="EngineThread"/> are never held
/// together or during I/O. The flusher, the leaf tree and the snapshot queue are confined to the engine thread. </para>
/// </remarks>
internal sealed class ShardEngine : IShardState, IShardSnapshots
{
    private static readonly LeafSource Cached = leaf => leaf.Cached;

    private readonly ShardFiles _files;
    private readonly ILogger _logger;
    private readonly EngineThread _thread;
    private readonly MemtableSet _memtables;
    private readonly LeafTree _leaves;
    private readonly ShardFlusher _flusher;
    private readonly EngineSnapshots _snapshots;
    private readonly IDisposable[] _gauges;
    private readonly int _deltaLeavesMin;

    private ShardEngine(
        ShardFiles files,
        OpenedShard opened,
        EngineThread thread,
        ReplayLog log,
        ShardEngineOptions options,
        TimeProvider time,
        ILogger logger)
    {
        _files = files;
        _logger = logger;
        _thread = thread;
        _deltaLeavesMin = options.DeltaLeavesMin;
        WasRebuilt = opened.WasRebuilt;
        IsDamaged = opened.IsDamaged;
        _memtables = new MemtableSet(options, thread, opened.Directory, opened.Store.FlushedIndex, IsDamaged);
        _leaves = new LeafTree(files.Name, opened.Pages, opened.Store, options, logger);
        _leaves.SizeCacheFor(opened.Directory);
        var queue = new SnapshotQueue(_memtables, _leaves);
        _flusher = new ShardFlusher(files, log, _memtables, _leaves, queue, thread, IsDamaged, options, time, logger);
        _snapshots = new EngineSnapshots(files.Name, _memtables, _leaves, _flusher, queue, thread);
        _gauges =
        [
            options.Metrics.Watch(MetadataGauge.MemtableBytes, () => _memtables.View.MemtableBytes),
            options.Metrics.Watch(MetadataGauge.CacheBytes, () => _leaves.CacheBytes),
        ];
    }

    /// <summary>
    /// The files were damaged and have been dropped: the state is empty and the whole log must be replayed.
    /// </summary>
    public bool WasRebuilt { get; }

    /// <summary>
    /// An earlier run found a damaged leaf that the log cannot replace. Other leaves are readable. Changes are refused,
    /// because their outcome may depend on that leaf.
    /// </summary>
    public bool IsDamaged { get; }

    public bool HasFailed => _memtables.HasFailed;

    public long AppliedIndex => _memtables.View.AppliedIndex;

    public long FlushedIndex => _memtables.FlushedIndex;

    public long StoredBytes => _leaves.Pages.LengthBytes;

    public bool MayWriteDeltas => LeafCount >= _deltaLeavesMin;

    public void AllowDeltas() => _flusher.AllowDeltas();

    /// <summary>Leaves fetched from LiteDB since it was opened last.</summary>
    public long LeavesRead => _leaves.Store.Reader.LeavesRead;

    /// <summary>For tests and benchmarks, between flushes.</summary>
    internal (LeafStore Store, LeafDirectory Directory) Flushed => (_leaves.Store, _memtables.View.Directory);

    /// <summary>The number of unflushed changes.</summary>
    public int MemtableCount => _memtables.View.MemtableCount;

    public int LeafCount => _memtables.View.Directory.LeafCount;

    /// <summary>
    /// Counts the leaves pinned by snapshots and those awaiting deletion. For tests, between flushes.
    /// </summary>
    internal (int Pinned, int Garbage) KeptLeaves => (_leaves.Pins.PinnedCount, _leaves.Pins.GarbageCount);

    /// <exception cref="MetadataLostException">Entries between the files and the log are missing.</exception>
    public static async ValueTask<ShardEngine> OpenAsync(
        IDisk disk,
        string folder,
        ShardEngineOptions options,
        ReplayLog log,
        TimeProvider time,
        ILogger logger,
        CancellationToken token)
    {
        var files = new ShardFiles(disk, folder, options.JournalPreallocateBytes);
        ShardEngine? engine = null;
        var thread = new EngineThread(
            disk,
            $"shard {folder}",
            options.QueueMax,
            () => Volatile.Read(ref engine)?._flusher.BackgroundStep() ?? false);
        try
        {
            var opened = await ShardOpener.OpenOrRebuildAsync(files, thread, log.OldestIndex, logger, token)
                .ConfigureAwait(false);
            EngineLog.Opened(logger, files.Name, opened.Store.FlushedIndex, opened.Directory.LeafCount);
            engine = new ShardEngine(files, opened, thread, log, options, time, logger);
            return engine;
        }
        catch
        {
            await thread.StopAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token)
    {
        _memtables.ThrowIfFailed();
        var view = _memtables.View;
        if (ShardReader.TryGet(view, key, out var value, out var leaf))
        {
            return new ValueTask<ReadOnlyMemory<byte>?>(value);
        }

        // A flush publishes its directory before it changes the file, so the same directory proves the leaf current.
        bool isAdmitted = _leaves.Admits(leaf);
        return !isAdmitted && _leaves.TryGetAtOnce(leaf, key.Span, out value)
            && _memtables.View.Directory == view.Directory
            ? new ValueTask<ReadOnlyMemory<byte>?>(value)
            : new ValueTask<ReadOnlyMemory<byte>?>(FetchAsync(key, isAdmitted, token));
    }

    public async ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token) =>
        (await ScanAsync(new ScanRange(from, to, limit), token).ConfigureAwait(false)).Items;

    public ValueTask<ScannedPage> ScanPageAsync(PageScan scan, CancellationToken token) => ScanAsync(
        new ScanRange(scan.From, scan.To, scan.Limit, PageScan.BytesMax, scan.Projection, scan.BypassesCache), token);

    public ValueTask<ShardItem?> PeekAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, CancellationToken token)
    {
        _memtables.ThrowIfFailed();
        var range = new ScanRange(from, to, 1);
        return ShardReader.TryPeek(_memtables.View, range, out var item)
            ? new ValueTask<ShardItem?>(item)
            : new ValueTask<ShardItem?>(FetchFirstAsync(range, token));
    }

    public void Apply(long index, IReadOnlyList<ShardChange> changes) => _memtables.Apply(index, changes);

    public ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token) => _memtables.WaitForRoomAsync(token);

    /// <summary>Makes all applied changes durable in the shard's files. It ends a back-off pause early.</summary>
    /// <exception cref="DiskFullException">The disk is full. The flush is retried later.</exception>
    /// <exception cref="CorruptRecordException">The flush needs a damaged leaf.</exception>
    public ValueTask FlushAsync(CancellationToken token) => _memtables.FlushAsync(token);

    /// <exception cref="ShardFailedException">The shard has stopped.</exception>
    /// <exception cref="DiskFullException">The memtables cannot be flushed now.</exception>
    /// <exception cref="CorruptRecordException">The flush needs a damaged leaf.</exception>
    public ValueTask<IShardSnapshot> TakeAsync(CancellationToken token) => _snapshots.TakeAsync(token);

    public ValueTask<IShardSnapshot> CaptureAsync(CancellationToken token) => _snapshots.CaptureAsync();

    /// <inheritdoc/>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public async ValueTask<bool> TryForgetAsync(CancellationToken token)
    {
        await FlushAsync(token).ConfigureAwait(false);
        return await _thread.RunAsync(_flusher.TryEraseRemains, token).ConfigureAwait(false);
    }

    /// <summary>Flushes everything, so that a clean restart replays nothing, and closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (!_flusher.IsClosed)
            {
                await FlushAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception fault) when (fault is ShardFailedException or DiskFullException or CorruptRecordException)
        {
            EngineLog.CloseWithoutFlushing(_logger, _files.Name, fault);
        }

        await CloseAsync().ConfigureAwait(false);
    }

    /// <summary>Closes without a flush; the log has the rest. No other call may be running or follow.</summary>
    public async ValueTask CloseAsync()
    {
        if (_flusher.IsClosed)
        {
            return;
        }

        Array.ForEach(_gauges, gauge => gauge.Dispose());
        await _flusher.CloseAsync().ConfigureAwait(false);
        await _thread.StopAsync().ConfigureAwait(false);
    }

    private ValueTask<ScannedPage> ScanAsync(ScanRange range, CancellationToken token)
    {
        _memtables.ThrowIfFailed();
        return ShardReader.TryScan(_memtables.View, range, Cached, _leaves.Hints, out var page)
            ? new ValueTask<ScannedPage>(page)
            : new ValueTask<ScannedPage>(FetchAsync(range, token));
    }

    // These are separate methods, so that a read served from memory allocates no closure.
    private Task<ReadOnlyMemory<byte>?> FetchAsync(ReadOnlyMemory<byte> key, bool caches, CancellationToken token) =>
        _thread.RunAsync(() => _flusher.ReadWithRecovery(() => GetOnThread(key, caches)), token);

    private Task<ScannedPage> FetchAsync(ScanRange range, CancellationToken token) =>
        _thread.RunAsync(() => _flusher.ReadWithRecovery(() => ScanOnThread(range)), token);

    private async Task<ShardItem?> FetchFirstAsync(ScanRange range, CancellationToken token)
    {
        var found = await FetchAsync(range, token).ConfigureAwait(false);
        return found.Items.Count > 0 ? found.Items[0] : null;
    }

    private ReadOnlyMemory<byte>? GetOnThread(ReadOnlyMemory<byte> key, bool caches) =>
        ShardReader.TryGet(_memtables.View, key, out var value, out var leaf) ? value
        : caches && !IsDamaged ? _leaves.Fetch(leaf).ValueOf(key.Span)
        : _leaves.Get(leaf, key.Span);

    private ScannedPage ScanOnThread(ScanRange range)
    {
        LeafSource source = range.BypassesCache ? _leaves.FetchUncached : _leaves.Fetch;
        ShardReader.TryScan(_memtables.View, range, source, _leaves.Hints, out var page);
        return page;
    }
}
