using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// A shard's state that can be replaced as a whole by an imported one, under its readers: they leave the old state,
/// wait, and go on over the new one; one that waits too long is told that the shard has failed. Thread safe as <see
/// cref="IShardState"/> is; one caller at a time replaces, and nothing is applied meanwhile.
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

    public bool HasFailed => _failure is not null || (_engine?.HasFailed ?? false);

    public bool IsDamaged => _engine?.IsDamaged ?? false;

    /// <summary>What the present state was made from; null for one that grew here.</summary>
    public InstalledSnapshot? Installed => _generations.Installed;

    /// <summary>Opens the state that counts; an interrupted replacement is undone or finished first.</summary>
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

    /// <summary>
    /// Begins the state that <see cref="TrySwapAsync"/> puts in the place of the present one. One at a time.
    /// </summary>
    public async ValueTask<ShardImport> BeginImportAsync(CancellationToken token)
    {
        if (_engine is null && _failure is not null)
        {
            // After a replacement that failed half-way only the disk knows which state counts.
            await _generations.OpenToReplaceAsync(token).ConfigureAwait(false);
        }

        return await ShardImport.BeginAsync(_disk, _generations.NextFolder, _options, _logger, token)
            .ConfigureAwait(false);
    }

    /// <summary>Removes a completed import that is not wanted any more.</summary>
    public ValueTask DropImportAsync(CancellationToken token) =>
        _engine is null ? ValueTask.CompletedTask : _generations.RemoveOthersAsync(token);

    /// <summary>Replaces the state by the completed import, durably; also one that has failed or is lost.</summary>
    /// <returns>False when readers did not leave in time: nothing has changed.</returns>
    /// <exception cref="ShardFailedException">It failed half-way: the shard has stopped, opening it finds one of the
    /// two states.</exception>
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
            // Whatever it was: which state counts is known only after opening again.
            SnapshotLog.SwapFailed(_logger, _folder, fault);
            _failure = new ShardFailedException($"Shard {_folder} failed while its state was replaced.", fault);
            _ready.SetResult();
            throw new ShardFailedException(_failure.Message, _failure);
        }

        _ready.SetResult();
        SnapshotLog.Swapped(_logger, _folder, made.Index);

        // Whoever asked may have given up by now, but the group's log has to follow the state.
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

    /// <summary>The snapshot ends with the state it is of: its reads throw
    /// <see cref="ObjectDisposedException"/>.</summary>
    public async ValueTask<IShardSnapshot> TakeAsync(CancellationToken token)
    {
        // Not counted as a reader: taking folds, which may last, and a closing engine gives the taker an answer.
        var engine = await EnterAsync(token).ConfigureAwait(false);
        Leave();
        return await engine.TakeAsync(token).ConfigureAwait(false);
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

    /// <summary>The present engine, which stays open until <see cref="Leave"/>; null while it is replaced.</summary>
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

    /// <summary>Takes the engine away from new users and waits for those who have it.</summary>
    /// <returns>Null when they do not leave in time, or when the state is lost and there is none.</returns>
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
