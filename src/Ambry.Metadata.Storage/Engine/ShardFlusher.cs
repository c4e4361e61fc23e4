using Ambry.Disks;
using Ambry.Log;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Flushes the immutable memtable into the leaves in small steps, and rolls back to the last commit after a fault. It
/// runs on the engine thread, except for <see cref="CloseAsync"/> and the disk work of a commit.
/// </summary>
/// <remarks>
/// Durability order: pages are staged, the log is synced, and the page file commits through its double-write journal.
/// Only then does the flushed index advance and the immutable memtable go.
/// </remarks>
internal sealed class ShardFlusher(
    ShardFiles files,
    ReplayLog log,
    MemtableSet memtables,
    LeafTree leaves,
    SnapshotQueue snapshots,
    EngineThread thread,
    bool isDamaged,
    ShardEngineOptions options,
    TimeProvider time,
    ILogger logger)
{
    private const int RetiredBlocksMin = 1024;

    /// <summary>With less, flushes keep rewriting leaves, or each would first fail for its deltas.</summary>
    private const long DeltaRoomBytes = 32 << 20;

    private readonly ITimer _retryTimer = time.CreateTimer(
        _ => memtables.EndPause(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private readonly ITimer _ageTimer = time.CreateTimer(
        _ => memtables.FlushIfDirty(), null, options.FlushAgeMax, options.FlushAgeMax);

    private FlushRun? _flush;
    private Task? _commit;
    private bool _reopened;

    // Attempts on a full disk alternate: deltas need new pages, and rewritten leaves need more of the journal.
    private bool _avoidsDeltas;
    private volatile bool _mayBeginDeltas = !options.AwaitsDeltaMark;

    public bool IsClosed { get; private set; }

    /// <summary>Whether no flush is running or interrupted, so the leaves are the state at the flushed index.</summary>
    public bool IsIdle => _flush is null && _commit is null && memtables.View.ImmutableIndex <= memtables.FlushedIndex;

    /// <summary>A snapshot keeps all later blocks, so beyond the size of the leaves they are rewritten again.</summary>
    private bool UsesDeltas => !isDamaged && !_avoidsDeltas && (_mayBeginDeltas || !leaves.Store.Deltas.IsAbsent)
        && leaves.Store.Deltas.RetiredBlocks <= Math.Max(RetiredBlocksMin, memtables.View.Directory.LeafCount);

    /// <summary>Any thread may call it.</summary>
    public void AllowDeltas() => _mayBeginDeltas = true;

    /// <summary>Runs one step of a flush or commit. Returns whether another step should follow soon.</summary>
    public bool BackgroundStep()
    {
        try
        {
            if (IsClosed || memtables.HasFailed)
            {
                return false;
            }

            if (_commit is not null)
            {
                return _commit.IsCompleted && FinishCommit();
            }

            return !memtables.IsPaused() && Advance();
        }
        catch (Exception fault)
        {
            // The top of the thread's loop.
            Recover(fault);
            return true;
        }
    }

    /// <summary>Runs a read. If LiteDB fails, reopens the file and repeats the read.</summary>
    public T ReadWithRecovery<T>(Func<T> read)
    {
        while (true)
        {
            memtables.ThrowIfFailed();
            try
            {
                T result = read();
                leaves.Hints.Trim(memtables.View.Directory);
                return result;
            }
            catch (Exception fault) when (isDamaged && ShardOpener.IsDamage(fault))
            {
                // Known damage fails only this read. LiteDB is reopened if necessary, and other leaves stay readable.
                if (fault is not CorruptRecordException)
                {
                    _reopened = false;
                    Recover(fault);
                }

                throw new CorruptRecordException($"Shard {files.Name} is damaged here: {fault.Message}");
            }
            catch (Exception fault)
            {
                // The top of the thread's loop.
                Recover(fault);
            }
        }
    }

    public bool TryEraseRemains()
    {
        if (IsClosed || _flush is not null || _commit is not null || !leaves.Pages.IsStaging)
        {
            return false;
        }

        leaves.Pages.EraseRemains();
        return true;
    }

    /// <summary>Stops flushing, waits for a running commit and closes the leaves. Called once.</summary>
    public async ValueTask CloseAsync()
    {
        IsClosed = true;
        await _ageTimer.DisposeAsync().ConfigureAwait(false);
        await _retryTimer.DisposeAsync().ConfigureAwait(false);
        var commit = await thread.RunAsync(() => _commit, CancellationToken.None).ConfigureAwait(false);
        await (commit ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await thread.RunAsync(CloseStore, CancellationToken.None).ConfigureAwait(false);
    }

    private static bool IsFull(Exception fault)
    {
        for (Exception? cause = fault; cause is not null; cause = cause.InnerException)
        {
            if (cause is DiskFullException)
            {
                return true;
            }
        }

        return false;
    }

    private bool Advance()
    {
        _flush ??= StartIfDue();
        if (_flush is null)
        {
            return false;
        }

        // A sealed journal is left from a commit that found the disk full. It only needs to be applied.
        if (!leaves.Pages.IsSealed)
        {
            var step = _flush.Step(memtables.View.Directory);
            leaves.UpdateCache(step);
            memtables.SetDirectory(step.Directory);
            memtables.SetMerged(_flush.Merged);
            if (!_flush.IsMerged)
            {
                leaves.Store.CheckpointAbove(options.CheckpointLogBytes);
                return true;
            }

            leaves.Store.Checkpoint();
            leaves.Pages.Stamp();
        }

        StartCommit();
        return false;
    }

    private FlushRun? StartIfDue() => memtables.FreezeIfDue() is { } view
        ? new FlushRun(leaves.Store, leaves.Pins, view, UsesDeltas, options)
        : null;

    /// <summary>Commits on another thread. Meanwhile the engine thread serves reads and stages nothing.</summary>
    private void StartCommit()
    {
        _commit = Task.Run(CommitAsync);
        _ = _commit.ContinueWith(
            _ => thread.SignalStep(),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>Syncs the log first: the files must never hold an index that the log could still lose.</summary>
    private async Task CommitAsync()
    {
        await log.SyncAsync(CancellationToken.None).ConfigureAwait(false);
        await leaves.Pages.CommitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    private bool FinishCommit()
    {
        var commit = _commit!;
        _commit = null;
        if (!commit.IsCompletedSuccessfully && WaitForCommit(commit) is { } full)
        {
            if (!leaves.Pages.IsSealed)
            {
                Reopen();
            }

            BackOff(full);
            return false;
        }

        leaves.FinishCommit(memtables.View.Directory);
        _avoidsDeltas = _avoidsDeltas && files.FreeBytes < DeltaRoomBytes;
        _reopened = false;
        EngineLog.Flushed(logger, files.Name, _flush!.Index, memtables.View.Immutable.Count);
        options.Metrics.Flushed(_flush.BegunAt);
        long index = _flush.Index;
        memtables.FinishFlush(index, onResumed: () => EngineLog.FlushResumed(logger, files.Name, index));
        _flush = null;
        snapshots.Serve();
        return true;
    }

    /// <summary>
    /// Returns the fault of a commit that found the disk full and can safely be repeated. Any other failure throws: the
    /// data file may be half written, and only a new opening applies the sealed journal.
    /// </summary>
    private Exception? WaitForCommit(Task commit)
    {
        try
        {
            BlockingIo.Wait(new ValueTask(commit));
            return null;
        }
        catch (Exception full) when (IsFull(full) && leaves.Pages.MayCommitAgain)
        {
            return full;
        }
        catch (Exception fault)
        {
            // As an IOException, the fault makes Recover fail the shard instead of reopening LiteDB.
            throw new IOException("The commit of a flush failed.", fault);
        }
    }

    /// <summary>
    /// Schedules another attempt after a full disk or a known damaged leaf. The memtables keep serving reads. The files
    /// must be at the last commit, or the journal must be sealed.
    /// </summary>
    private void BackOff(Exception fault)
    {
        bool isFull = IsFull(fault);
        _avoidsDeltas = !_avoidsDeltas;
        string message = $"Shard {files.Name} cannot flush: {fault.Message}";
        Exception answer = isFull ? new DiskFullException(message, fault) : new CorruptRecordException(message);
        memtables.BackOff(answer, onPaused: isNew =>
        {
            if (isNew)
            {
                EngineLog.FlushDeferred(logger, files.Name, fault);
            }

            options.Metrics.FlushDeferred();
            _retryTimer.Change(isFull ? options.FlushRetryPause : options.FlushAgeMax, Timeout.InfiniteTimeSpan);
        });
        snapshots.FailAll(answer);
    }

    /// <summary>
    /// Reopens LiteDB at the last commit, at most once between commits. Both memtables still exist, so nothing is
    /// replayed. A second fault, a leaf that stays damaged, or a failed commit fails the shard.
    /// </summary>
    private void Recover(Exception fault)
    {
        try
        {
            bool isForeseen = IsFull(fault) || (isDamaged && ShardOpener.IsDamage(fault));
            if (_commit is null && leaves.Pages.IsStaging && isForeseen)
            {
                Reopen();
                BackOff(fault);
                return;
            }

            if (_reopened || (fault is IOException and not CorruptRecordException))
            {
                Fail(fault);
                return;
            }

            EngineLog.Reopening(logger, files.Name, memtables.FlushedIndex, fault);
            if (_commit is not null)
            {
                FinishCommit();
            }

            // A sealed journal must be applied before the data file is read, and only a new opening does that.
            if (leaves.Pages.IsSealed)
            {
                Fail(fault);
                return;
            }

            _reopened = true;
            Reopen();
        }
        catch (Exception again)
        {
            // This is still the top of the thread's loop.
            Fail(again);
        }
    }

    private void Reopen()
    {
        _flush = null;
        memtables.RollBack(leaves.Reopen());
    }

    private void Fail(Exception fault)
    {
        EngineLog.Failed(logger, files.Name, fault);
        var failure = new ShardFailedException($"Shard {files.Name} has failed.", fault);
        memtables.Fail(failure);
        snapshots.FailAll(failure);
        if (fault is CorruptRecordException)
        {
            MarkCorrupt();
        }
    }

    private void MarkCorrupt()
    {
        try
        {
            BlockingIo.Wait(files.MarkCorruptAsync(CancellationToken.None));
        }
        catch (IOException fault)
        {
            // Without the mark, the next run finds the same damaged leaf again.
            EngineLog.CloseFault(logger, files.Name, fault);
        }
    }

    private bool CloseStore()
    {
        leaves.Close();
        snapshots.FailAll(new ObjectDisposedException(nameof(ShardEngine)));
        return true;
    }
}
