using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Chooses the next change that the servers make to the cluster map. Pure and deterministic. In a cluster that an
/// operator plans, it only continues the conversions and replacements that the map records.
/// </summary>
public static class LayoutPlanner
{
    /// <summary>Whether <see cref="Next"/> can return a change.</summary>
    public static bool HasWork(ClusterLayout layout) => layout.HardwareLayout.DiskSet is not null
        || layout.PartitionLayout.Partitions.Any(partition => partition.Conversion is not null)
        || ReplacementPlanner.InProgress(layout).Count > 0;

    /// <param name="members">The members of the metadata store.</param>
    public static LayoutStep Next(
        ClusterLayout layout, ClusterCondition condition, IReadOnlyCollection<DataNodeId> members) =>
        LayoutStep.FirstOf(Steps(layout, condition, members));

    /// <summary>The moves that the servers finish: all in a disk set, else those from a replaced node.</summary>
    private static IReadOnlyList<ReplicaMove> MovesOf(ClusterLayout layout)
    {
        HashSet<DataNodeId> replaced = [.. ReplacementPlanner.InProgress(layout).Select(ClusterPlanner.IdOf)];
        return [.. ReplicaMoves.InProgress(layout)
            .Where(move => layout.HardwareLayout.DiskSet is not null || replaced.Contains(move.From))];
    }

    private static IEnumerable<LayoutStep> Steps(
        ClusterLayout layout, ClusterCondition reported, IReadOnlyCollection<DataNodeId> members)
    {
        ClusterCondition condition = reported.Following(layout);
        bool isDiskSet = layout.HardwareLayout.DiskSet is not null;
        yield return ReplacementPlanner.Next(layout, reported, members);
        yield return AdvanceMoves(layout, condition);
        yield return isDiskSet ? DiskSetPlanner.Protect(layout) : LayoutStep.None;
        yield return ConversionPlanner.Next(layout, condition);

        // Free space does not depend on the map, so reports from before the last edit count too.
        yield return isDiskSet ? new SetMoves(layout, reported).Next() : LayoutStep.None;
        yield return isDiskSet ? DiskSetPlanner.Reopen(layout, reported) : LayoutStep.None;
        yield return isDiskSet ? DiskSetPlanner.KeepRoom(layout, reported) : LayoutStep.None;
        yield return layout.Tiers is null ? LayoutStep.None : new FastPartitions(layout, reported).Next();
        yield return layout.Tiers is null ? LayoutStep.None : new CoolingPlanner(layout, reported).Next();
    }

    private static LayoutStep AdvanceMoves(ClusterLayout layout, ClusterCondition condition)
    {
        IReadOnlyList<ReplicaMove> moves = MovesOf(layout);
        HashSet<DataNodeId> lost = [.. ReplacementPlanner.InProgress(layout)
            .Where(node => node.HardwareState == HardwareState.Unavailable).Select(ClusterPlanner.IdOf)];
        HashSet<(uint, DataNodeId)> leaving = [.. layout.PartitionLayout.Partitions.SelectMany(p => p.Replicas
            .Where(r => r.ReplicaState == ReplicaState.Inactive).Select(r => (p.Id, ClusterPlanner.NodeOf(r))))];
        ReplicaMove[] copied = [.. moves.Where(m => condition.Find(m.To, m.Partition.Value) is { InSync: true })];
        if (copied.Where(IsDrained).ToList() is [_, ..] done)
        {
            return LayoutStep.Of(ReplicaMoves.Finish(layout, done), $"finished {done.Count} moves");
        }

        if (copied.Where(move => !leaving.Contains((move.Partition.Value, move.From))).ToList() is [_, ..] ready)
        {
            return LayoutStep.Of(ReplicaMoves.MarkLeaving(layout, ready), $"began to drain {ready.Count} replicas");
        }

        return LayoutStep.FirstOf([
            .. moves.Except(copied).Select(move => WaitFor(move.To, move.Partition.Value, "in sync")),
            .. copied.Select(move => WaitFor(move.From, move.Partition.Value, "drained")),
        ]);

        LayoutStep WaitFor(DataNodeId node, uint id, string state) => condition.WaitFor(node, id, state).About(id);

        bool IsDrained(ReplicaMove move) => lost.Contains(move.From)
            || (leaving.Contains((move.Partition.Value, move.From))
                && condition.Find(move.From, move.Partition.Value) is { Drained: true });
    }
}
