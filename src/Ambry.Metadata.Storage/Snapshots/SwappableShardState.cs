using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// A shard state that can be replaced by an imported one while in use. Readers drain from the old state, wait, and
/// continue on the new one; a reader that waits too long gets a shard failure. Thread safe like
/// <see cref="IShardState"/>. One caller at a time replaces the state, and nothing is applied meanwhile.
/// </summary>
internal sealed class SwappableShardState : IShardState, IShardSnapshots
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly IDisk _disk;
    private readonly string _folder;
    private readonly ShardEngineOptions _options;
    private readonly ReplayLog _log;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ShardGenerations _generations;
    private volatile ShardEngine? _engine;
    private volatile ShardFailedException? _failure;
    private volatile TaskCompletionSource _ready = NewSignal();
    private volatile TaskCompletionSource _drained = NewSignal();
    private int _users;
    private long _lastApplied;
    private long _lastFlushed;
    private bool _isDisposed;

    private SwappableShardState(
        IDisk disk,
        string folder,
        ShardEngineOptions options,
        ReplayLog log,
        TimeProvider time,
        ILogger logger,
        ShardGenerations generations)
    {
        _disk = disk;
        _folder = folder;
        _options = options;
        _log = log;
        _time = time;
        _logger = logger;
        _generations = generations;
    }

    public long AppliedIndex => _engine?.AppliedIndex ?? Interlocked.Read(ref _lastApplied);

    public long FlushedIndex => _engine?.FlushedIndex ?? Interlocked.Read(ref _lastFlushed);

    public long StoredBytes => _engine?.StoredBytes ?? 0;

    public bool MayWriteDeltas => _engine?.MayWriteDeltas ?? false;

    public void AllowDeltas() => _engine?.AllowDeltas();

    public bool HasFailed => _failure is not null || (_engine?.HasFailed ?? false);

    public bool IsDamaged => _engine?.IsDamaged ?? false;

    /// <summary>The snapshot that the current state was imported from; null if it was built locally.</summary>
    public InstalledSnapshot? Installed => _generations.Installed;

    /// <summary>Opens the current state; an interrupted replacement is undone or finished first.</summary>
    /// <exception cref="MetadataLostException">Entries between the files and the log are missing.</exception>
    public static async ValueTask<SwappableShardState> OpenAsync(
        IDisk disk,
        string folder,
        ShardEngineOptions options,
        ReplayLog log,
        TimeProvider time,
        ILogger logger,
        CancellationToken token)
    {
        var generations = new ShardGenerations(disk, folder, logger);
        var state = new SwappableShardState(disk, folder, options, log, time, logger, generations);
        try
        {
            await generations.OpenAsync(token).ConfigureAwait(false);
            state._engine = await ShardEngine
                .OpenAsync(disk, generations.CurrentFolder, options, log, time, logger, token).ConfigureAwait(false);
        }
        catch (Exception lost) when (log.HasOtherCopies && lost is MetadataLostException or CorruptRecordException)
        {
            SnapshotLog.OpenedLost(logger, folder, lost);
            state._failure = new ShardFailedException($"Shard {folder} is lost here.", lost);
        }

        state._ready.SetResult();
        return state;
    }

    /// <summary>Starts importing the state that <see cref="TrySwapAsync"/> installs. One import at a time.</summary>
    public async ValueTask<ShardImport> BeginImportAsync(CancellationToken token)
    {
        if (_engine is null && _failure is not null)
        {
            // After a partly failed replacement, the current state must be read from disk.
            await _generations.OpenToReplaceAsync(token).ConfigureAwait(false);
        }

        return await ShardImport.BeginAsync(_disk, _generations.NextFolder, _options, _logger, token)
            .ConfigureAwait(false);
    }

    /// <summary>Removes a completed import that is not wanted any more.</summary>
    public ValueTask DropImportAsync(CancellationToken token) =>
        _engine is null ? ValueTask.CompletedTask : _generations.RemoveOthersAsync(token);

    /// <summary>Durably replaces the state, even a failed or lost one, with the completed import.</summary>
    /// <returns>False when readers did not drain in time: nothing has changed.</returns>
    /// <exception cref="ShardFailedException">The swap failed midway and the shard has stopped. Reopening finds one of
    /// the two states.</exception>
    public async ValueTask<bool> TrySwapAsync(InstalledSnapshot made, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var old = await TryDrainAsync(token).ConfigureAwait(false);
        if (old is null && _failure is null)
        {
            SnapshotLog.SwapDeferred(_logger, _folder);
            return false;
        }

        try
        {
            if (old is not null)
            {
                await old.CloseAsync().ConfigureAwait(false);
            }

            // Not cancelled half-way: it takes a few syncs.
            await _generations.AdvanceAsync(made, CancellationToken.None).ConfigureAwait(false);
            var log = new ReplayLog(made.Index + 1, _log.SyncAsync);
            var engine = await ShardEngine.OpenAsync(
                _disk, _generations.CurrentFolder, _options, log, _time, _logger, CancellationToken.None)
                .ConfigureAwait(false);
            _engine = engine;
            _failure = null;
        }
        catch (Exception fault)
        {
            // After any fault, the current state is unknown until the shard is reopened.
            SnapshotLog.SwapFailed(_logger, _folder, fault);
            _failure = new ShardFailedException($"Shard {_folder} failed while its state was replaced.", fault);
            _ready.SetResult();
            throw new ShardFailedException(_failure.Message, _failure);
        }

        _ready.SetResult();
        SnapshotLog.Swapped(_logger, _folder, made.Index);

        // The caller may have cancelled by now, but the Raft log must follow the state.
        await _generations.RemoveOthersAsync(CancellationToken.None).ConfigureAwait(false);
        return true;
    }

    public ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token) =>
        TryEnter() is { } engine ? UsingAsync(engine, key, token) : GetLaterAsync(key, token);

    public ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token) =>
        TryEnter() is { } engine
            ? UsingAsync(engine, new ScanRange(from, to, limit), token)
            : ScanLaterAsync(new ScanRange(from, to, limit), token);

    public async ValueTask<ScannedPage> ScanPageAsync(PageScan scan, CancellationToken token)
    {
        var engine = TryEnter() ?? await EnterAsync(token).ConfigureAwait(false);
        try
        {
            return await engine.ScanPageAsync(scan, token).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    public async ValueTask<ShardItem?> PeekAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, CancellationToken token)
    {
        var engine = TryEnter() ?? await EnterAsync(token).ConfigureAwait(false);
        try
        {
            return await engine.PeekAsync(from, to, token).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    public void Apply(long index, IReadOnlyList<ShardChange> changes)
    {
        ThrowIfFailed();
        var engine = TryEnter() ?? throw new InvalidOperationException("The state is being replaced.");
        try
        {
            engine.Apply(index, changes);
        }
        finally
        {
            Leave();
        }
    }

    public async ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token)
    {
        ShardEngine? engine;
        try
        {
            engine = await EnterAsync(token).ConfigureAwait(false);
        }
        catch (ShardFailedException) when (_failure is null)
        {
            return MetadataError.Unavailable;
        }

        try
        {
            return await engine.WaitForRoomAsync(token).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>Once its state is closed, a snapshot's reads throw <see cref="ObjectDisposedException"/>.</summary>
    public async ValueTask<IShardSnapshot> TakeAsync(CancellationToken token)
    {
        // Not counted as a reader: the flush may take long, and a closing engine completes the request.
        var engine = await EnterAsync(token).ConfigureAwait(false);
        Leave();
        return await engine.TakeAsync(token).ConfigureAwait(false);
    }

    public async ValueTask<IShardSnapshot> CaptureAsync(CancellationToken token)
    {
        var engine = await EnterAsync(token).ConfigureAwait(false);
        Leave();
        return await engine.CaptureAsync(token).ConfigureAwait(false);
    }

    /// <summary>Makes everything applied so far durable in the state.</summary>
    public async ValueTask FlushAsync(CancellationToken token)
    {
        var engine = await EnterAsync(token).ConfigureAwait(false);
        try
        {
            await engine.FlushAsync(token).ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            if (_engine is { } engine)
            {
                await engine.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The current engine, which stays open until <see cref="Leave"/>; null while it is replaced.</summary>
    private ShardEngine? TryEnter()
    {
        Interlocked.Increment(ref _users);
        if (_engine is { } engine)
        {
            return engine;
        }

        Leave();
        return null;
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _users) == 0 && _engine is null)
        {
            _drained.TrySetResult();
        }
    }

    private async ValueTask<ShardEngine> EnterAsync(CancellationToken token)
    {
        while (true)
        {
            ThrowIfFailed();
            var ready = _ready.Task;
            if (TryEnter() is { } engine)
            {
                return engine;
            }

            try
            {
                await ready.WaitAsync(WaitMax, _time, token).ConfigureAwait(false);
            }
            catch (TimeoutException late)
            {
                throw new ShardFailedException($"Shard {_folder} is being replaced for too long.", late);
            }
        }
    }

    /// <summary>Blocks new users of the engine and waits for the current ones.</summary>
    /// <returns>Null on timeout, or if the state is lost and has no engine.</returns>
    private async ValueTask<ShardEngine?> TryDrainAsync(CancellationToken token)
    {
        if (_engine is not { } engine)
        {
            _ready = NewSignal();
            return null;
        }

        Interlocked.Exchange(ref _lastApplied, engine.AppliedIndex);
        Interlocked.Exchange(ref _lastFlushed, engine.FlushedIndex);
        _ready = NewSignal();
        _drained = NewSignal();
        _engine = null;
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _users) == 0)
        {
            return engine;
        }

        try
        {
            await _drained.Task.WaitAsync(WaitMax / 2, _time, token).ConfigureAwait(false);
            return engine;
        }
        catch (TimeoutException)
        {
            PutBack(engine);
            return null;
        }
        catch (OperationCanceledException)
        {
            PutBack(engine);
            throw;
        }
    }

    private void PutBack(ShardEngine engine)
    {
        _engine = engine;
        _ready.SetResult();
    }

    private ValueTask<ReadOnlyMemory<byte>?> UsingAsync(
        ShardEngine engine, ReadOnlyMemory<byte> key, CancellationToken token)
    {
        ValueTask<ReadOnlyMemory<byte>?> reading;
        try
        {
            reading = engine.GetAsync(key, token);
        }
        catch
        {
            Leave();
            throw;
        }

        if (reading.IsCompletedSuccessfully)
        {
            Leave();
            return reading;
        }

        return LeaveAfterAsync(reading);
    }

    private ValueTask<IReadOnlyList<ShardItem>> UsingAsync(ShardEngine engine, ScanRange range, CancellationToken token)
    {
        ValueTask<IReadOnlyList<ShardItem>> reading;
        try
        {
            reading = engine.ScanAsync(range.From, range.To, range.Limit, token);
        }
        catch
        {
            Leave();
            throw;
        }

        if (reading.IsCompletedSuccessfully)
        {
            Leave();
            return reading;
        }

        return LeaveAfterAsync(reading);
    }

    private async ValueTask<T> LeaveAfterAsync<T>(ValueTask<T> reading)
    {
        try
        {
            return await reading.ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>?> GetLaterAsync(ReadOnlyMemory<byte> key, CancellationToken token) =>
        await UsingAsync(await EnterAsync(token).ConfigureAwait(false), key, token).ConfigureAwait(false);

    private async ValueTask<IReadOnlyList<ShardItem>> ScanLaterAsync(ScanRange range, CancellationToken token) =>
        await UsingAsync(await EnterAsync(token).ConfigureAwait(false), range, token).ConfigureAwait(false);

    private void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            throw new ShardFailedException(failure.Message, failure);
        }
    }
}
