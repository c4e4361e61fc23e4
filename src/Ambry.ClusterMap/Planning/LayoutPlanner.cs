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
        LayoutStep.FirstOf(Steps(layout, condition.Following(layout), members));

    /// <summary>The moves that the servers finish: all in a disk set, else those from a replaced node.</summary>
    public static IReadOnlyList<ReplicaMove> MovesOf(ClusterLayout layout)
    {
        HashSet<DataNodeId> replaced = [.. ReplacementPlanner.InProgress(layout).Select(ClusterPlanner.IdOf)];
        return [.. ReplicaMoves.InProgress(layout)
            .Where(move => layout.HardwareLayout.DiskSet is not null || replaced.Contains(move.From))];
    }

    private static IEnumerable<LayoutStep> Steps(
        ClusterLayout layout, ClusterCondition condition, IReadOnlyCollection<DataNodeId> members)
    {
        bool isDiskSet = layout.HardwareLayout.DiskSet is not null;
        yield return ReplacementPlanner.Next(layout, condition, members);
        yield return AdvanceMoves(layout, condition);
        yield return isDiskSet ? DiskSetPlanner.Protect(layout) : LayoutStep.None;
        yield return ConversionPlanner.Next(layout, condition);
        yield return isDiskSet ? DiskSetPlanner.Spread(layout, condition) : LayoutStep.None;

        // A node that is one map behind would look like a lost disk, and the new partitions would be too narrow.
        yield return isDiskSet && !condition.HasOmitted ? DiskSetPlanner.KeepRoom(layout, condition) : LayoutStep.None;
    }

    private static LayoutStep AdvanceMoves(ClusterLayout layout, ClusterCondition condition)
    {
        IReadOnlyList<ReplicaMove> moves = MovesOf(layout);
        HashSet<DataNodeId> lost = [.. ReplacementPlanner.InProgress(layout)
            .Where(node => node.HardwareState == HardwareState.Unavailable).Select(ClusterPlanner.IdOf)];
        HashSet<(uint, DataNodeId)> leaving = [.. layout.PartitionLayout.Partitions.SelectMany(p => p.Replicas
            .Where(r => r.ReplicaState == ReplicaState.Inactive).Select(r => (p.Id, ClusterPlanner.NodeOf(r))))];
        ReplicaMove[] copied = [.. moves.Where(move => condition.Find(move.To, move.Partition.Value) is { InSync: true })];
        if (copied.Where(IsDrained).ToList() is [_, ..] done)
        {
            return LayoutStep.Of(ReplicaMoves.Finish(layout, done), $"finished {done.Count} moves");
        }

        if (copied.Where(move => !leaving.Contains((move.Partition.Value, move.From))).ToList() is [_, ..] ready)
        {
            return LayoutStep.Of(ReplicaMoves.MarkLeaving(layout, ready), $"began to drain {ready.Count} replicas");
        }

        return moves.Except(copied).FirstOrDefault() is { } first
                ? LayoutStep.Wait($"partition {first.Partition}: waits for {first.To} to be in sync")
            : copied is [var draining, ..]
                ? LayoutStep.Wait($"partition {draining.Partition}: waits for {draining.From} to be drained")
            : LayoutStep.None;

        bool IsDrained(ReplicaMove move) => lost.Contains(move.From)
            || (leaving.Contains((move.Partition.Value, move.From))
                && condition.Find(move.From, move.Partition.Value) is { Drained: true });
    }
}
