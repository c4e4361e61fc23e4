using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Takes, reads and releases the snapshots of a shard. A snapshot is the leaf directory between two flushes, with its
/// leaves pinned. Thread safe: the private methods run on the engine thread.
/// </summary>
internal sealed class EngineSnapshots(
    string name, MemtableSet memtables, LeafTree leaves, ShardFlusher flusher, SnapshotQueue queue, EngineThread thread)
{
    public async ValueTask<IShardSnapshot> TakeAsync(CancellationToken token)
    {
        memtables.ThrowIfFailed();
        var request = new SnapshotRequest(memtables.View.AppliedIndex);
        try
        {
            await thread.RunAsync(() => Enqueue(request), token).ConfigureAwait(false);
            var (directory, index) = await request.Task.WaitAsync(token).ConfigureAwait(false);
            return new EngineSnapshot(this, directory, index);
        }
        catch (OperationCanceledException)
        {
            // The request may have been served at the same moment. Its pin must then be released.
            if (!request.TrySetCanceled(token) && request.Task.IsCompletedSuccessfully)
            {
                var (_, index) = await request.Task.ConfigureAwait(false);
                await ReleaseAsync(index).ConfigureAwait(false);
            }

            throw;
        }
    }

    /// <summary>Takes one short job, which is not cancelled, so that no pin is left without an owner.</summary>
    public async ValueTask<IShardSnapshot> CaptureAsync()
    {
        return await thread.RunAsync(Capture, CancellationToken.None).ConfigureAwait(false);

        // Only this thread begins a flush, so the next leaves to be committed are those below the active memtable.
        CapturedSnapshot Capture()
        {
            ShardView view = memtables.View;
            var request = new SnapshotRequest(view.ImmutableIndex);
            Enqueue(request);
            return new CapturedSnapshot(this, request, view.Active, view.AppliedIndex);
        }
    }

    /// <summary>Reads a leaf of a snapshot in one short job, without adding it to the cache.</summary>
    /// <exception cref="CorruptRecordException">The leaf is damaged. The shard keeps running.</exception>
    public async Task<SortedBlock> ReadPinnedAsync(LeafRef leaf, CancellationToken token)
    {
        memtables.ThrowIfFailed();
        if (leaf.Cached is { } cached)
        {
            return cached;
        }

        var (run, damage) = await thread.RunAsync(() => flusher.ReadWithRecovery(() => LoadPinned(leaf)), token)
            .ConfigureAwait(false);
        return run ?? throw new CorruptRecordException($"Shard {name} is damaged here: {damage}");
    }

    /// <summary>Unpins a snapshot. Later flushes delete the leaves that only this snapshot needed.</summary>
    public async Task ReleaseAsync(long snapshotIndex)
    {
        try
        {
            await thread.RunAsync(() => Release(snapshotIndex), CancellationToken.None).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The engine closed first. The file lists the pinned leaves, and the next opening drops them.
            return;
        }
    }

    private bool Release(long snapshotIndex)
    {
        leaves.Pins.Remove(snapshotIndex);
        return true;
    }

    /// <summary>Returns damage as a value: the leaf may be a replaced one, and only live leaves fail a shard.</summary>
    private (SortedBlock? Run, string? Damage) LoadPinned(LeafRef leaf)
    {
        ObjectDisposedException.ThrowIf(flusher.IsClosed, typeof(ShardEngine));
        try
        {
            return (leaves.Store.Reader.Load(leaf), null);
        }
        catch (CorruptRecordException damage)
        {
            return (null, damage.Message);
        }
    }

    private bool Enqueue(SnapshotRequest request)
    {
        memtables.ThrowIfFailed();
        ObjectDisposedException.ThrowIf(flusher.IsClosed, typeof(ShardEngine));
        queue.Add(request);
        if (flusher.IsIdle)
        {
            queue.Serve();
        }

        if (!queue.IsEmpty)
        {
            memtables.RequestFlush();
            memtables.EndPause();
        }

        return true;
    }
}
