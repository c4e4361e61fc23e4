using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata.Placement;
using Ambry.Node.Layout;

namespace Ambry.Admin.Status;

/// <summary>Describes the work that is left on the placement of shards. Pure.</summary>
internal static class ShardProgress
{
    /// <summary>Returns null for a store that keeps every shard on every member.</summary>
    public static LayoutStep? Of(
        ClusterLayout layout, ClusterCondition condition, IReadOnlyList<VotingGroup> groups, ShardPlacement? placement)
    {
        if (placement is null || groups.Count != placement.Members.Count)
        {
            return ShardHosts.IsDue(layout, condition) ? new(null, "begins to place the metadata shards") : null;
        }

        IReadOnlyList<ShardMove> moves = placement.Moves;
        if (moves.Count == 0 && placement.Fault is { } fault)
        {
            return new(null, fault) { IsBlocked = true };
        }

        // The worker may not have seen the newest map yet.
        ShardGroup[] known = [.. groups.Select(group => new ShardGroup(group.Members, group.InSync))];
        if (moves.Count == 0 && layout.HardwareLayout.DiskSet is not null)
        {
            moves = ShardPlanner.Next(ShardHosts.RulesOf(layout, condition, placement), known, []).Moves;
        }

        return moves switch
        {
            [] => placement.IsSettled ? LayoutStep.None : new(null, "waits for the replicas of the metadata shards"),
            [var only] => new(null, $"{only}"),
            _ => new(null, $"{moves[0]}, and {moves.Count - 1} more"),
        };
    }
}
