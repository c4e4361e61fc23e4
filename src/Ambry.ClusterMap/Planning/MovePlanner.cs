using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Plans replica moves. Pure and deterministic. A target is chosen as for a new replica and must have space while the
/// old replica still exists.
/// </summary>
public static class MovePlanner
{
    /// <summary>
    /// Finds a target in the same data centre for each replica of a node that has none yet. Fails if there is no
    /// target, or if the node is itself the target of a move.
    /// </summary>
    public static MovePlan Decommission(ClusterLayout layout, DataNodeId node)
    {
        var planState = new PlacementState(layout);
        if (planState.FindNode(node) is not { } leaving)
        {
            return new MovePlan([], ClusterPlanner.Unknown(node).Faults);
        }

        var moves = new List<ReplicaMove>();
        var faults = new List<string>();
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            ReplicaEntry? replica = partition.Replicas.FirstOrDefault(r => ClusterPlanner.IsOn(r, node));
            if (replica?.Replaces is { } old)
            {
                faults.Add($"partition {partition.Id}: its replica on {node} is taking over from {old}; finish that "
                    + $"first (decommission {old}, or rebalance --apply), or take it back (cancel-moves {node})");
            }
            else if (replica is not null && partition.Replicas.All(r => r.Replaces != node))
            {
                PlanOne(planState, partition, replica, leaving, moves, faults);
            }
        }

        return faults.Count > 0 ? new MovePlan([], faults) : new MovePlan(moves, []);
    }

    /// <summary>
    /// Plans few moves that satisfy the placement rules. It first separates replicas that needlessly share a rack or
    /// a machine. It then moves replicas from the fullest disks to the emptiest, if that lowers the pair's maximum
    /// utilization. Partitions with a move or a conversion in progress are skipped.
    /// </summary>
    public static MovePlan Rebalance(ClusterLayout layout, int maxMoves)
    {
        var plan = new RebalancePlan(layout, maxMoves);
        plan.SplitRacks();
        plan.Balance();
        return new MovePlan(plan.Moves, []);
    }

    private static void PlanOne(
        PlacementState planState,
        PartitionEntry partition,
        ReplicaEntry replica,
        NodeSlot leaving,
        List<ReplicaMove> moves,
        List<string> faults)
    {
        NodeSlot[] others = [.. partition.Replicas
            .Select(r => planState.FindDisk(r)!.Node)
            .Where(n => n != leaving && n.Datacenter == leaving.Datacenter)];
        DiskSlot? to = planState.FindBest(
            leaving.Datacenter,
            partition.ReplicaCapacityInBytes,
            others,
            [leaving],
            replica.Fragment is null ? null : partition.Coding);
        if (to is null)
        {
            faults.Add(
                $"partition {partition.Id}: "
                + ClusterPlanner.NoRoom(leaving.Datacenter, partition.ReplicaCapacityInBytes));
            return;
        }

        planState.Take(to, partition.ReplicaCapacityInBytes, others);
        moves.Add(new ReplicaMove(
            new PartitionId(partition.Id),
            leaving.Id,
            replica.MountPath,
            to.Node.Id,
            to.MountPath,
            $"{leaving.Id} leaves"));
    }
}
