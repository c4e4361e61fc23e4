using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The replicas that have not yet answered one of this router's deletes, undeletes or TTL updates. A change returns at
/// its quorum, so a read that follows it must try these replicas last. An entry lives as long as its request. Thread
/// safe.
/// </summary>
internal sealed class PendingChanges
{
    private readonly ConcurrentDictionary<(BlobId Id, DataNodeId Node), int> _requests = [];

    // Most reads meet no change, and need no look-up.
    private int _count;

    public bool Contains(BlobId id, Replica replica) =>
        Volatile.Read(ref _count) > 0 && _requests.GetValueOrDefault((id, replica.Node)) > 0;

    /// <summary>Lists the replica until its response arrives.</summary>
    public ValueTask<PeerError> TrackAsync(BlobId id, Replica replica, ValueTask<PeerError> response) =>
        response.IsCompleted ? response : AwaitAsync((id, replica.Node), response);

    private async ValueTask<PeerError> AwaitAsync((BlobId, DataNodeId) key, ValueTask<PeerError> response)
    {
        Add(key, 1);
        try
        {
            return await response;
        }
        finally
        {
            Add(key, -1);
        }
    }

    private void Add((BlobId, DataNodeId) key, int requests)
    {
        Interlocked.Add(ref _count, requests);
        if (_requests.AddOrUpdate(key, static (_, more) => more, static (_, sum, more) => sum + more, requests) == 0)
        {
            _requests.TryRemove(KeyValuePair.Create(key, 0));
        }
    }
}
