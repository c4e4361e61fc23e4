using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>The changes that a disk set makes without an operator. Pure and deterministic.</summary>
internal static class DiskSetPlanner
{
    /// <summary>Whether no node that answers runs a release that knows only three copies and five members.</summary>
    public static bool IsUpgraded(ClusterLayout layout, ClusterCondition condition) =>
        layout.HardwareLayout.Datacenters[0].DataNodes
            .All(node => condition.Find(ClusterPlanner.IdOf(node)) is not { Release: < 1 });

    /// <summary>
    /// Opens partitions whose disks have room again. Otherwise each filling would add more of them. Any room will do
    /// while no partition of the kind is open.
    /// </summary>
    public static LayoutStep Reopen(ClusterLayout layout, ClusterCondition condition)
    {
        var space = new SetSpace(layout, condition);
        HashSet<DiskSpace> answering = [.. space.InUse.Where(disk => disk.Answers)];
        HashSet<bool> openKinds = OpenKinds(layout.PartitionLayout.Partitions, condition);
        PartitionId[] ready = [.. layout.PartitionLayout.Partitions
            .Where(p => p is { PartitionClass: PartitionEntry.AwaitsRoom, Conversion: null, Recoding: null }
                && p.Replicas.Select(space.DiskOf).All(disk => answering.Contains(disk)
                    && disk.FreeBytes > (openKinds.Contains(p.Coding is null) ? disk.MarginBytes : 0)))
            .Select(p => new PartitionId(p.Id))];
        return ready.Length == 0 ? LayoutStep.None : LayoutStep.Of(
            ClusterPlanner.WithPartitions(layout, ready, p => p.WithState(PartitionState.ReadWrite)),
            $"opened {ready.Length} partitions whose disks have room again");
    }

    /// <summary>
    /// Adds partitions where room runs out, and seals those on a full disk if others stay open. While a disk is
    /// <see cref="NodeCondition.IsSuddenlyFull"/>, one sound partition of any kind is room enough.
    /// </summary>
    public static LayoutStep KeepRoom(ClusterLayout layout, ClusterCondition condition)
    {
        IReadOnlyList<PartitionEntry> all = layout.PartitionLayout.Partitions;
        HashSet<DataNodeId> fullDisks =
            [.. new SetSpace(layout, condition).InUse.Where(disk => disk.IsFull).Select(disk => disk.Node)];
        PartitionEntry[] closed = [.. all.Select(
            p => IsOpen(p) && p.Replicas.Any(r => fullDisks.Contains(ClusterPlanner.NodeOf(r)))
                ? p with { PartitionState = PartitionState.ReadOnly, PartitionClass = PartitionEntry.AwaitsRoom }
                : p)];
        IReadOnlyList<PartitionEntry> added = new DiskSetPartitions(
            layout with { PartitionLayout = layout.PartitionLayout with { Partitions = closed } }, condition).AddRoom();
        bool sealsAll = false;
        if (condition.HasSuddenlyFullDisk)
        {
            PartitionEntry[] usable = [.. closed.Where(p => IsUsable(p, layout, condition))];
            added = usable.Any(p => IsHalfEmpty(p, condition)) ? []
                : usable.Concat(added).Any(p => p.Coding is null) ? [.. added.Where(p => p.Coding is null)]
                : added;
            sealsAll = usable.Length + added.Count > 0;
        }

        HashSet<bool> openKinds = OpenKinds(closed.Concat(added), condition);
        PartitionEntry[] next =
            [.. all.Zip(closed, (old, shut) => sealsAll || openKinds.Contains(old.Coding is null) ? shut : old)];
        int sealedCount = all.Count(IsOpen) - next.Count(IsOpen);
        return added.Count + sealedCount == 0
            ? LayoutStep.None
            : LayoutStep.Of(
                ClusterPlanner.WithPartitions(layout, [.. next, .. added]),
                $"added {added.Count} partitions, and sealed {sealedCount} on full disks");
    }

    /// <summary>
    /// Converts the single copies of a grown store to the widest code that they reach safely. On three disks there is
    /// none, so <see cref="SetMoves"/> gives them more copies.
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

        return LayoutStep.None;
    }

    /// <summary>True means replicated. A partition whose store has sealed itself is open only in the map.</summary>
    private static HashSet<bool> OpenKinds(IEnumerable<PartitionEntry> partitions, ClusterCondition condition) =>
        [.. partitions.Where(p => IsOpen(p) && DiskSetPartitions.IsOpen(p, condition)).Select(p => p.Coding is null)];

    /// <summary>A partition that was just added counts, although its replicas have yet to report.</summary>
    private static bool IsUsable(PartitionEntry partition, ClusterLayout layout, ClusterCondition condition) =>
        IsOpen(partition)
        && partition.Replicas.Count >= (partition.Coding?.Width ?? DiskSetPartitions.CopiesOf(layout, condition))
        && partition.Replicas.All(replica => condition.Find(ClusterPlanner.NodeOf(replica))?.FreeBytes is not null
            && condition.Find(partition, replica) is null
                or { Sealed: false, Problem: null } and ({ InSync: true } or { CatchingUp: true }));

    private static bool IsHalfEmpty(PartitionEntry partition, ClusterCondition condition) => partition.Replicas.All(
        replica => (condition.Find(partition, replica)?.UsedBytes ?? 0) < partition.ReplicaCapacityInBytes / 2);

    /// <summary><see cref="FastPartitions"/> opens and seals those on fast disks.</summary>
    private static bool IsOpen(PartitionEntry partition) => partition is { IsOpen: true, IsFast: false };
}
