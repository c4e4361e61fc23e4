using System.Diagnostics.CodeAnalysis;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The in-memory state of a shard: the active and the immutable memtable, published with the leaf directory as one <see
/// cref="ShardView"/>. It decides when a flush is due, and holds the callers that wait for room or for a flush. Thread
/// safe; it does no I/O.
/// </summary>
internal sealed class MemtableSet(
    ShardEngineOptions options, EngineThread thread, LeafDirectory initial, long initialIndex, bool isDamaged)
{
    // Guards all fields. _view, _failure and _flushedIndex may be read without it.
    private readonly object _gate = new();
    private readonly List<Waiter> _flushWaiters = [];
    private ShardView _view = new(Memtable.Empty, Memtable.Empty, initial, initialIndex, initialIndex);
    private TaskCompletionSource _room = NewSignal();
    private ShardFailedException? _failure;
    private long _flushedIndex = initialIndex;
    private int _merged;
    private bool _flushRequested;

    // A back-off lasts until a flush succeeds. Its pause ends before each attempt.
    private bool _isBackingOff;
    private bool _isPaused;

    public ShardView View => Volatile.Read(ref _view);

    public bool HasFailed => Volatile.Read(ref _failure) is not null;

    public long FlushedIndex => Interlocked.Read(ref _flushedIndex);

    public void ThrowIfFailed()
    {
        if (Volatile.Read(ref _failure) is { } failure)
        {
            Throw(failure);
        }

        [DoesNotReturn]
        static void Throw(ShardFailedException failure) => throw new ShardFailedException(failure.Message, failure);
    }

    public void Apply(long index, IReadOnlyList<ShardChange> changes)
    {
        ThrowIfFailed();
        foreach (var change in changes)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(change.Key.Length, options.KeyBytesMax);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(change.Value?.Length ?? 0, options.ValueBytesMax);
        }

        bool full;
        lock (_gate)
        {
            if (index <= _view.AppliedIndex)
            {
                return;
            }

            var active = changes.Count == 0 ? _view.Active : _view.Active.With(changes);
            Volatile.Write(ref _view, _view with { Active = active, AppliedIndex = index });
            full = active.Count >= options.FlushEntries || active.MemoryBytes >= options.FlushBytes;
        }

        if (full)
        {
            thread.SignalStep();
        }
    }

    public async ValueTask<MetadataError> WaitForRoomAsync(CancellationToken token)
    {
        long? stalled = null;
        while (true)
        {
            ThrowIfFailed();
            if (isDamaged)
            {
                return MetadataError.Unavailable;
            }

            Task room;
            lock (_gate)
            {
                if (HasRoomLocked())
                {
                    break;
                }

                if (_isBackingOff)
                {
                    return MetadataError.Full;
                }

                _flushRequested = true;
                room = _room.Task;
            }

            stalled ??= options.Metrics.Now;
            thread.SignalStep();
            await room.WaitAsync(token).ConfigureAwait(false);
        }

        if (stalled is { } since)
        {
            options.Metrics.Stalled(since);
        }

        return MetadataError.None;
    }

    public async ValueTask FlushAsync(CancellationToken token)
    {
        Waiter waiter;
        lock (_gate)
        {
            // Checked under the lock, because Fail empties the list of waiters only once.
            ThrowIfFailed();
            if (_view.AppliedIndex <= FlushedIndex)
            {
                return;
            }

            waiter = new Waiter(_view.AppliedIndex, NewSignal());
            _flushWaiters.Add(waiter);
            _flushRequested = true;
            _isPaused = false;
        }

        thread.SignalStep();
        await waiter.Signal.Task.WaitAsync(token).ConfigureAwait(false);
    }

    public void FlushIfDirty()
    {
        lock (_gate)
        {
            _flushRequested |= _view.AppliedIndex > _flushedIndex;
        }

        thread.SignalStep();
    }

    /// <summary>Makes a flush due. The caller wakes the engine thread if necessary.</summary>
    public void RequestFlush()
    {
        lock (_gate)
        {
            _flushRequested = true;
        }
    }

    public bool IsPaused()
    {
        lock (_gate)
        {
            return _isPaused;
        }
    }

    public void EndPause()
    {
        lock (_gate)
        {
            _isPaused = false;
        }

        thread.SignalStep();
    }

    /// <summary>
    /// Freezes the active memtable if a flush is due. Returns the view whose immutable memtable needs flushing, which
    /// may be left from an interrupted flush, or null.
    /// </summary>
    public ShardView? FreezeIfDue()
    {
        lock (_gate)
        {
            if (_view.ImmutableIndex <= _flushedIndex)
            {
                var due = _flushRequested || _view.Active.Count >= options.FlushEntries
                    || _view.Active.MemoryBytes >= options.FlushBytes;
                if (!due || _view.AppliedIndex <= _flushedIndex)
                {
                    _flushRequested = false;
                    return null;
                }

                _flushRequested = false;
                Volatile.Write(ref _view, _view with
                {
                    Active = Memtable.Empty,
                    Immutable = _view.Active,
                    ImmutableIndex = _view.AppliedIndex,
                });
            }

            return _view;
        }
    }

    public void SetDirectory(LeafDirectory directory)
    {
        lock (_gate)
        {
            Volatile.Write(ref _view, _view with { Directory = directory });
        }
    }

    /// <summary>Discards the progress of a flush and returns to the directory of the last commit.</summary>
    public void RollBack(LeafDirectory directory)
    {
        lock (_gate)
        {
            _merged = 0;
            Volatile.Write(ref _view, _view with { Directory = directory });
        }
    }

    /// <summary>Records the progress of a flush. Each merged entry makes room for a new one.</summary>
    public void SetMerged(int merged)
    {
        TaskCompletionSource room;
        lock (_gate)
        {
            _merged = merged;
            if (!HasRoomLocked())
            {
                return;
            }

            room = _room;
            _room = NewSignal();
        }

        room.TrySetResult();
    }

    /// <summary>Drops the immutable memtable after its commit, and wakes the waiters.</summary>
    /// <param name="onResumed">Runs before the waiters wake, if this flush ends a back-off.</param>
    public void FinishFlush(long index, Action onResumed)
    {
        List<Waiter> flushed;
        TaskCompletionSource room;
        bool wasBackingOff;
        lock (_gate)
        {
            Interlocked.Exchange(ref _flushedIndex, index);
            Volatile.Write(ref _view, _view with { Immutable = Memtable.Empty });
            _merged = 0;
            flushed = _flushWaiters.FindAll(waiter => waiter.Index <= index);
            _flushWaiters.RemoveAll(waiter => waiter.Index <= index);
            _flushRequested |= _flushWaiters.Count > 0;
            wasBackingOff = _isBackingOff;
            _isBackingOff = false;
            room = _room;
            _room = NewSignal();
        }

        if (wasBackingOff)
        {
            onResumed();
        }

        room.TrySetResult();
        flushed.ForEach(waiter => waiter.Signal.TrySetResult());
    }

    /// <summary>Pauses flushing and fails its waiters. Writers without room get Full until a flush succeeds.</summary>
    /// <param name="onPaused">Runs before the waiters wake. Its argument is true when a back-off begins.</param>
    public void BackOff(Exception answer, Action<bool> onPaused)
    {
        List<Waiter> waiters;
        TaskCompletionSource room;
        bool isNew;
        lock (_gate)
        {
            isNew = !_isBackingOff;
            _isBackingOff = true;
            _isPaused = true;
            waiters = [.. _flushWaiters];
            _flushWaiters.Clear();
            room = _room;
            _room = NewSignal();
        }

        onPaused(isNew);
        room.TrySetResult();
        waiters.ForEach(waiter => waiter.Signal.TrySetException(answer));
    }

    /// <summary>Fails all waiting and future calls.</summary>
    public void Fail(ShardFailedException failure)
    {
        List<Waiter> waiters;
        TaskCompletionSource room;
        lock (_gate)
        {
            Volatile.Write(ref _failure, failure);
            waiters = [.. _flushWaiters];
            _flushWaiters.Clear();
            room = _room;
        }

        room.TrySetResult();
        waiters.ForEach(waiter => waiter.Signal.TrySetException(failure));
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool HasRoomLocked()
    {
        var immutable = _view.Immutable;
        long mergedBytes = immutable.Count == 0 ? 0 : immutable.MemoryBytes * _merged / immutable.Count;
        return _view.MemtableCount < options.MemtableEntriesMax
            && _view.MemtableBytes < options.MemtableBytesMax
            && _view.MemtableCount - _merged < (options.MemtableEntriesMax + 1) / 2
            && _view.MemtableBytes - mergedBytes < (options.MemtableBytesMax + 1) / 2;
    }

    private readonly record struct Waiter(long Index, TaskCompletionSource Signal);
}
