using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store;

/// <summary>
/// Owns the log of a store and the index over it. It syncs the log before it writes an index file, so an index file
/// never lists a record that a power cut could remove. Thread safe.
/// </summary>
/// <remarks>A store that was quarantined at opening has no index, and possibly no log.</remarks>
internal sealed class IndexedLog(StoreServices services, StoreLifecycle lifecycle, IAppendLog? log, BlobIndex? index)
{
    /// <summary>
    /// The number of sealed index segments that may wait for their files before changes have to wait.
    /// </summary>
    public const int MaxSealedInMemory = 4;

    // Guards _sealedFlush.
    private readonly Lock _gate = new();
    private Task _sealedFlush = Task.CompletedTask;

    /// <summary>Only for operations that <see cref="StoreLifecycle"/> has admitted.</summary>
    public IAppendLog Log => log ?? throw new InvariantViolationException("a running store has a log");

    /// <inheritdoc cref="Log"/>
    public BlobIndex Index => index ?? throw new InvariantViolationException("a running store has an index");

    public long UsedBytes => log?.UsedBytes ?? 0;

    public long LastLsn => log?.DurableLsn ?? 0;

    public long SyncedLsn => log?.SyncedLsn ?? 0;

    public long PutCount => index?.Puts ?? 0;

    public long DeleteCount => index?.Deletes ?? 0;

    /// <summary>Combines all records of a blob into its state. Returns null if the blob has none.</summary>
    public async ValueTask<BlobState?> FindStateAsync(BlobId id, CancellationToken token)
    {
        var records = new List<IndexEntry>();
        await Index.FindAllAsync(id, records, token);
        return BlobState.Of(records);
    }

    public async ValueTask<StoreEntries> FindSinceAsync(long lsn, int max, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(lsn);
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (!lifecycle.TryEnter())
        {
            return new StoreEntries(PeerError.ReplicaUnavailable, [], lsn);
        }

        try
        {
            // Read before the index is asked: the index already has every record up to this LSN.
            long synced = Log.SyncedLsn;
            (List<StoreEntry> entries, long coveredTo) = await Index.FindSinceAsync(lsn, max, token);
            int kept = entries.FindLastIndex(entry => entry.Lsn <= synced) + 1;
            entries.RemoveRange(kept, entries.Count - kept);
            return new StoreEntries(PeerError.None, entries, Math.Min(coveredTo, Math.Max(lsn, synced)));
        }
        catch (IOException fault)
        {
            return new StoreEntries(lifecycle.OnFault(fault), [], lsn);
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    public long EstimateBytesSince(long lsn)
    {
        if (log is null)
        {
            return 0;
        }

        double bytes = 0;
        foreach (LogSegmentState segment in log.Segments)
        {
            if (segment.LastLsn > lsn)
            {
                double records = segment.LastLsn - segment.FirstLsn + 1;
                bytes += segment.UsedBytes * Math.Min(records, segment.LastLsn - lsn) / records;
            }
        }

        return (long)bytes;
    }

    public async ValueTask<PeerError> SyncAsync(CancellationToken token)
    {
        if (!lifecycle.TryEnter())
        {
            return PeerError.ReplicaUnavailable;
        }

        try
        {
            await Log.SyncAsync(token);
            return PeerError.None;
        }
        catch (IOException fault)
        {
            return lifecycle.OnFault(fault);
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    public async ValueTask<PeerError> FlushIndexAsync(CancellationToken token)
    {
        if (!lifecycle.TryEnter())
        {
            return PeerError.ReplicaUnavailable;
        }

        try
        {
            long lsn = await SyncLogAsync(token);
            await Index.FlushAsync(checkpoint: true, lsn, token);
            services.Metrics.IndexFlushed(services.Disk);
            return PeerError.None;
        }
        catch (IOException fault)
        {
            return lifecycle.OnFault(fault);
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    /// <summary>Returns false without room for a new tail. Other partitions on the disk may free some later.</summary>
    public async ValueTask<bool> TrySealTailAsync(CancellationToken token)
    {
        try
        {
            await Log.SealTailAsync(token);
            return true;
        }
        catch (IOException fault) when (fault is DiskFullException or LogFullException)
        {
            return false;
        }
    }

    /// <summary>
    /// Syncs the log and returns an LSN that is certainly on the disk. In interval mode the index may have newer
    /// records in memory, which must not reach its files.
    /// </summary>
    public async ValueTask<long> SyncLogAsync(CancellationToken token)
    {
        long lsn = Log.DurableLsn;
        await Log.SyncAsync(token);
        return lsn;
    }

    /// <summary>
    /// Starts writing sealed index segments, and waits only if too many are pending. This bounds memory, and a disk
    /// that is too full for the index accepts no more records either.
    /// </summary>
    public ValueTask<PeerError> MakeRoomInIndexAsync()
    {
        int waiting = Index.SealedWithoutFile;
        Task flush = waiting == 0 ? Task.CompletedTask : StartSealedFlushAsync();
        return waiting <= MaxSealedInMemory ? new(PeerError.None) : WaitAsync(flush);

        async ValueTask<PeerError> WaitAsync(Task running)
        {
            await running;
            if (Index.SealedWithoutFile > MaxSealedInMemory)
            {
                // That flush may have begun before these segments were sealed, and so says nothing about the disk.
                await StartSealedFlushAsync();
            }

            return Index.SealedWithoutFile <= MaxSealedInMemory ? PeerError.None : PeerError.Full;
        }
    }

    /// <summary>Closes the log and the index, also after a fault. No operation may be in flight.</summary>
    /// <param name="flush">Whether to sync the log and then write the index.</param>
    public async ValueTask CloseAsync(bool flush)
    {
        try
        {
            await _sealedFlush;
            if (log is not null)
            {
                await CloseLogAsync(flush);
            }
        }
        finally
        {
            index?.Dispose();
        }
    }

    private async ValueTask CloseLogAsync(bool flush)
    {
        long lastLsn;
        try
        {
            lastLsn = flush ? await SyncLogAsync(CancellationToken.None) : 0;
        }
        finally
        {
            await Log.DisposeAsync();
        }

        if (flush)
        {
            await Index.FlushAsync(checkpoint: true, lastLsn, CancellationToken.None);
        }
    }

    private Task StartSealedFlushAsync()
    {
        TaskCompletionSource done;
        lock (_gate)
        {
            if (!_sealedFlush.IsCompleted)
            {
                return _sealedFlush;
            }

            done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _sealedFlush = done.Task;
        }

        return FlushSealedAsync(done);
    }

    private async Task FlushSealedAsync(TaskCompletionSource done)
    {
        try
        {
            long lsn = await SyncLogAsync(CancellationToken.None);
            await Index.FlushAsync(checkpoint: false, lsn, CancellationToken.None);
            services.Metrics.IndexFlushed(services.Disk);
        }
        catch (IOException fault)
        {
            lifecycle.OnFault(fault);
        }
        finally
        {
            done.SetResult();
        }
    }
}
