using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>The changes that a disk set makes without an operator. Pure and deterministic.</summary>
internal static class DiskSetPlanner
{
    /// <summary>More would take too much of the disks' bandwidth from the clients.</summary>
    private const int MovesAtOnce = 4;

    /// <summary>Whether no node that answers runs a release that knows only three copies and five members.</summary>
    public static bool IsUpgraded(ClusterLayout layout, ClusterCondition condition) =>
        layout.HardwareLayout.Datacenters[0].DataNodes
            .All(node => condition.Find(ClusterPlanner.IdOf(node)) is not { Release: < 1 });

    /// <summary>Adds partitions where room runs out, and seals those on a full disk if others stay open.</summary>
    public static LayoutStep KeepRoom(ClusterLayout layout, ClusterCondition condition)
    {
        IReadOnlyList<PartitionEntry> all = layout.PartitionLayout.Partitions;
        HashSet<DataNodeId> fullDisks = [.. layout.HardwareLayout.Datacenters[0].DataNodes
            .Where(node => condition.Find(ClusterPlanner.IdOf(node)) is { FreeBytes: not null } report
                && DiskSetPartitions.UsableBytes(report, node.Disks[0].CapacityInBytes) <= 0)
            .Select(ClusterPlanner.IdOf)];
        PartitionEntry[] closed = [.. all.Select(
            p => IsOpen(p) && p.Replicas.Any(r => fullDisks.Contains(ClusterPlanner.NodeOf(r)))
                ? p with { PartitionState = PartitionState.ReadOnly }
                : p)];
        IReadOnlyList<PartitionEntry> added = new DiskSetPartitions(
            layout with { PartitionLayout = layout.PartitionLayout with { Partitions = closed } }, condition).AddRoom();
        HashSet<bool> openKinds = [.. closed.Concat(added).Where(IsOpen).Select(p => p.Coding is null)];
        PartitionEntry[] next =
            [.. all.Zip(closed, (old, shut) => openKinds.Contains(old.Coding is null) ? shut : old)];
        int sealedCount = all.Count(IsOpen) - next.Count(IsOpen);
        return added.Count + sealedCount == 0
            ? LayoutStep.None
            : LayoutStep.Of(
                ClusterPlanner.WithPartitions(layout, [.. next, .. added]),
                $"added {added.Count} partitions, and sealed {sealedCount} on full disks");
    }

    /// <summary>
    /// Converts the single copies of a grown store to the widest code that they reach safely. On three disks there is
    /// none, so they get two more copies.
    /// </summary>
    public static LayoutStep Protect(ClusterLayout layout)
    {
        PartitionId[] single = [.. layout.PartitionLayout.Partitions
            .Where(p => p.Conversion is null
                && p.Replicas is [{ ReplicaState: ReplicaState.Standby or ReplicaState.Leader }])
            .Select(p => new PartitionId(p.Id))];
        if (single.Length == 0)
        {
            return LayoutStep.None;
        }

        ErasureCode code = new DiskSetPartitions(layout, condition: null).Code ?? default;
        for (; code.IsValid; code = code with { Data = code.Data - 1 })
        {
            if (ConversionPlanner.Request(layout, single, code).Layout is { } next)
            {
                return new LayoutStep(next, $"queued {single.Length} single copies for conversion to {code}");
            }
        }

        return LayoutStep.Of(
            ClusterPlanner.AddReplicas(layout, layout.HardwareLayout.Datacenters[0].Name, DiskSetPartitions.Copies),
            $"added replicas to {single.Length} single copies");
    }

    /// <summary>Begins moves for the partitions that would survive a machine if they were spread better.</summary>
    public static LayoutStep Spread(ClusterLayout layout, ClusterCondition condition)
    {
        var domains = new NodeDomains(layout);
        int free = MovesAtOnce - ReplicaMoves.InProgress(layout).Count;
        HashSet<uint> crowded = [.. (domains.SpansMachines && free > 0 ? layout.PartitionLayout.Partitions : [])
            .Where(p => domains.Tolerated(p, FailureDomain.Machine) < 1
                && (p.Coding is not { } code || domains.Fits(code, FailureDomain.Machine))
                && p.Replicas.All(replica => condition.Find(p, replica) is { InSync: true }))
            .Select(p => p.Id)];
        if (crowded.Count == 0)
        {
            return LayoutStep.None;
        }

        var plan = new RebalancePlan(layout, int.MaxValue);
        plan.SplitRacks();
        ReplicaMove[] moves = [.. plan.Moves
            .Where(move => crowded.Contains(move.Partition.Value) && condition.Find(move.To) is not null)
            .Take(free)];
        return moves.Length == 0
            ? LayoutStep.None
            : LayoutStep.Of(ReplicaMoves.Begin(layout, moves), $"began to spread {moves.Length} replicas");
    }

    private static bool IsOpen(PartitionEntry partition) => partition.PartitionState != PartitionState.ReadOnly;
}
