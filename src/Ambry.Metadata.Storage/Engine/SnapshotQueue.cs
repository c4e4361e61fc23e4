namespace Ambry.Metadata.Storage.Engine;

/// <summary>A request for a snapshot that includes a log index. The result is pinned.</summary>
internal sealed class SnapshotRequest(long index)
    : TaskCompletionSource<(LeafDirectory Directory, long Index)>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public long Index => index;
}

/// <summary>The snapshot requests that wait for a flush. Only the engine thread uses it.</summary>
internal sealed class SnapshotQueue(MemtableSet memtables, LeafTree leaves)
{
    private readonly List<SnapshotRequest> _requests = [];

    public bool IsEmpty => _requests.Count == 0;

    public void Add(SnapshotRequest request) => _requests.Add(request);

    /// <summary>
    /// Serves the requests that the flushed index covers, and requests a flush for the others. It may run only between
    /// flushes, when the directory is the durable state at that index.
    /// </summary>
    public void Serve()
    {
        long flushed = memtables.FlushedIndex;
        for (int i = _requests.Count - 1; i >= 0; i--)
        {
            if (_requests[i] is var request && request.Index <= flushed)
            {
                _requests.RemoveAt(i);
                // The leaves are pinned before the reader can see them.
                leaves.Pins.Add(flushed, leaves.Store.Deltas.First);
                if (!request.TrySetResult((memtables.View.Directory, flushed)))
                {
                    leaves.Pins.Remove(flushed);
                }
            }
        }

        if (!IsEmpty)
        {
            memtables.RequestFlush();
        }
    }

    public void FailAll(Exception fault)
    {
        _requests.ForEach(request => request.TrySetException(fault));
        _requests.Clear();
    }
}
