using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>
/// Deletes many blobs with one wait for their look-ups and one for their records. It handles only the plain case: it
/// skips a blob that is absent, deleted or being changed, and leaves errors to a single delete. Thread safe.
/// </summary>
internal sealed class BatchDeleter(
    StoreServices services, StoreLifecycle lifecycle, IndexedLog data, PendingTable blobLocks)
{
    private long _unretainedDeletes;

    /// <summary>The deletes whose content became garbage at once.</summary>
    public long UnretainedDeletes => Interlocked.Read(ref _unretainedDeletes);

    /// <summary>Returns, for each blob, whether this call has deleted it. Not cancellable.</summary>
    public async ValueTask<bool[]> DeleteAsync(IReadOnlyList<BlobId> ids, long deletedAtMillis)
    {
        bool[] deleted = new bool[ids.Count];
        if (!lifecycle.TryEnter())
        {
            return deleted;
        }

        // Waiting for one lock while holding others could deadlock.
        List<int> locked = [.. Enumerable.Range(0, ids.Count)
            .Where(at => ids[at].Partition == services.Options.PartitionId && blobLocks.TryEnter(ids[at]))];
        try
        {
            IndexEntry?[] newest = await Task.WhenAll(
                locked.ConvertAll(at => data.Index.FindAsync(ids[at], kind: null, CancellationToken.None).AsTask()));
            var heads = new List<(int At, DeleteHead Head)>(locked.Count);
            foreach ((int at, IndexEntry? entry) in locked.Zip(newest))
            {
                if (entry is { Kind: not StoreRecordKind.Delete } live)
                {
                    services.Deleted.OnDeleted(live.SizeBytes);
                    heads.Add((at, new DeleteHead(ids[at], live.LifeVersion, deletedAtMillis)));
                }
            }

            if (await data.MakeRoomInIndexAsync() == PeerError.None)
            {
                await AppendAsync(heads, deleted);
                bool isRetained = deletedAtMillis != UnixMillis.From(DeleteBlobRequest.LongAgo);
                Interlocked.Add(ref _unretainedDeletes, isRetained ? 0 : heads.Count);
            }
        }
        catch (IOException fault)
        {
            lifecycle.OnFault(fault);
        }
        finally
        {
            locked.ForEach(at => blobLocks.Exit(ids[at]));
            lifecycle.Exit();
        }

        return deleted;
    }

    /// <summary>Waits for every append, also after a disk fault, because the caller then releases the locks.</summary>
    private async ValueTask AppendAsync(List<(int At, DeleteHead Head)> heads, bool[] deleted)
    {
        long began = services.Time.GetTimestamp();
        List<Task<AppendedRecord>> appends = heads.ConvertAll(one => AppendAsync(one.Head));
        for (int i = 0; i < appends.Count; i++)
        {
            try
            {
                await appends[i];
                lifecycle.OnChanged();
                deleted[heads[i].At] = true;
                services.Metrics.Appended(
                    services.Disk, StoreOperations.Delete, services.Time.GetElapsedTime(began), bytes: 0);
            }
            catch (IOException fault)
            {
                lifecycle.OnFault(fault);
            }
        }
    }

    private Task<AppendedRecord> AppendAsync(DeleteHead head)
    {
        try
        {
            return data.Log.AppendAsync(new DeleteRecord(head).ToAppend(data.Index), CancellationToken.None).AsTask();
        }
        catch (IOException fault)
        {
            return Task.FromException<AppendedRecord>(fault);
        }
    }
}
