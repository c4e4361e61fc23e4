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

    /// <summary>The leaving nodes that were declared lost.</summary>
    public static IEnumerable<DataNodeId> LostOf(ClusterLayout layout) => ReplacementPlanner.InProgress(layout)
        .Where(node => node.HardwareState == HardwareState.Unavailable).Select(ClusterPlanner.IdOf);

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
        yield return ConversionPlanner.NextRecoding(layout, reported);
        yield return ReplacementPlanner.Next(layout, reported, members);
        yield return isDiskSet ? DepartureReversal.Next(layout, condition) : LayoutStep.None;
        yield return new MoveProgress(layout, MovesOf(layout), reported, LostOf(layout)).Next();
        yield return isDiskSet ? DiskSetPlanner.Protect(layout) : LayoutStep.None;
        yield return ConversionPlanner.Next(layout, condition);

        // Free space does not depend on the map, so reports from before the last edit count too.
        yield return isDiskSet ? new SetMoves(layout, reported).Next() : LayoutStep.None;
        yield return isDiskSet ? DiskSetPlanner.Reopen(layout, reported) : LayoutStep.None;
        yield return isDiskSet ? DiskSetPlanner.KeepRoom(layout, reported) : LayoutStep.None;
        yield return layout.Tiers is null ? LayoutStep.None : new FastPartitions(layout, reported).Next();
        yield return layout.Tiers is null ? LayoutStep.None : new CoolingPlanner(layout, reported).Next();
        yield return isDiskSet ? new RecodingPlanner(layout, reported).Next() : LayoutStep.None;
    }
}
