using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>
/// Chooses the replica that leads a partition's replication with other data centres. There is no election: nodes with
/// the same map and liveness view choose the same replica, and a temporary disagreement only causes duplicate fetches.
/// Pure.
/// </summary>
public static class LeaderRule
{
    /// <summary>Returns the first fully serving, live replica by host (ordinal) and port, or null.</summary>
    /// <param name="replicas">The replicas of one partition.</param>
    /// <param name="isUp">Whether the caller considers a replica of that data centre alive.</param>
    public static Replica? LeaderOf(
        IEnumerable<Replica> replicas, DataCenterId dataCenter, Func<Replica, bool> isUp)
    {
        Replica? leader = null;
        foreach (Replica replica in replicas)
        {
            if (replica.DataCenter == dataCenter
                && replica.State is ReplicaState.Leader or ReplicaState.Standby
                && (leader is null || IsBefore(replica.Node, leader.Node)) && isUp(replica))
            {
                leader = replica;
            }
        }

        return leader;
    }

    private static bool IsBefore(DataNodeId one, DataNodeId other)
    {
        int byHost = string.CompareOrdinal(one.Host, other.Host);
        return byHost < 0 || (byHost == 0 && one.Port < other.Port);
    }
}
