using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>One peer node and the partitions shared with it. Immutable, except for the round-robin position.</summary>
/// <param name="IsLocal">Whether the peer is in this node's data centre.</param>
internal sealed record PeerLink(
    DataNodeId Node, DataCenterId DataCenter, bool IsLocal, IReadOnlyList<ReplicaSyncState> SyncStates)
{
    public const string Within = "within";
    public const string Between = "between";

    private int _next;

    /// <summary>The tag in metrics.</summary>
    public string Scope => IsLocal ? Within : Between;

    /// <summary>Returns all partitions, rotating the start, so that none starves if not all fit into a round.</summary>
    public IEnumerable<ReplicaSyncState> RoundRobin()
    {
        int first = (int)((uint)Interlocked.Increment(ref _next) % (uint)Math.Max(1, SyncStates.Count));
        for (int i = 0; i < SyncStates.Count; i++)
        {
            yield return SyncStates[(first + i) % SyncStates.Count];
        }
    }
}
