using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The replicas that have not yet answered one of this router's deletes, undeletes or TTL updates. A change returns at
/// its quorum, so a read that follows it must try these replicas last. An entry lives as long as its request. Thread
/// safe; <c>_gate</c> guards the dictionary.
/// </summary>
internal sealed class PendingChanges
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(BlobId Id, DataNodeId Node), int> _requests = [];

    // Most reads meet no change, and need no lock.
    private volatile bool _hasAny;

    public bool Contains(BlobId id, Replica replica)
    {
        if (!_hasAny)
        {
            return false;
        }

        lock (_gate)
        {
            return _requests.ContainsKey((id, replica.Node));
        }
    }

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
        lock (_gate)
        {
            int count = _requests.GetValueOrDefault(key) + requests;
            if (count == 0)
            {
                _requests.Remove(key);
            }
            else
            {
                _requests[key] = count;
            }

            _hasAny = _requests.Count > 0;
        }
    }
}
