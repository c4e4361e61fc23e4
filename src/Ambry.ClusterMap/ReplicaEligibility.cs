namespace Ambry.ClusterMap;

/// <summary>The operations that a replica serves in each state. Pure.</summary>
public static class ReplicaEligibility
{
    /// <summary>Whether a replica in this state serves the operation.</summary>
    public static bool Allows(ReplicaState state, ReplicaOperation operation) => state switch
    {
        ReplicaState.Leader or ReplicaState.Standby => true,
        ReplicaState.Bootstrap => operation is not ReplicaOperation.Put,
        ReplicaState.Inactive => operation is ReplicaOperation.Get,
        _ => false,
    };

    /// <summary>
    /// Whether a reader may try the replica as a last resort, since a view that shows it offline may be stale.
    /// </summary>
    public static bool AllowsLastResortGet(ReplicaState state) => state is ReplicaState.Offline;

    /// <summary>
    /// Whether the replica may vote "not found". One that is not in sync may lack blobs that others hold.
    /// </summary>
    public static bool MayVoteNotFound(ReplicaState state) => state is ReplicaState.Leader or ReplicaState.Standby;
}
