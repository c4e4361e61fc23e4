using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Metadata.Placement;
using Ambry.Protocol;

namespace Ambry.Admin.Handlers;

/// <summary>Describes the metadata store: the Raft members' reports, merged by shard. Pure.</summary>
internal static class MetadataReports
{
    public static MetadataReport Of(MetadataOverview overview) => new(
        "replicated",
        [.. DescribeMembers(overview)],
        [.. Enumerable.Range(0, overview.ShardCount).Select(shard => ShardOf(shard, overview))])
    {
        Placement = overview.Placement is { } placed
            ? new([.. placed.Moves.Select(ToReport)], placed.Fault)
            : null,
    };

    /// <summary>Describes an unreplicated store.</summary>
    public static MetadataReport Of(ShardedMetadataStore store)
    {
        string? leader = store.IsReady ? "this process" : null;
        return new MetadataReport(
            MetadataReport.Local,
            Members: [],
            [.. Enumerable.Range(0, store.ShardCount).Select(shard => new ShardReport(shard, leader, 0, 0, []))]);
    }

    private static ShardMoveReport ToReport(ShardMove move) =>
        new(move.Shard, move.From?.ToString(), move.To?.ToString());

    private static ShardReport ShardOf(int shard, MetadataOverview overview)
    {
        (DataNodeId Node, MetadataShardStatus Status)[] views = [.. overview.Nodes
            .SelectMany(node => node.Shards.Where(s => s.Shard == shard).Select(s => (node.Self, s)))];

        // If two members claim leadership, the one with the older term is stale.
        (DataNodeId Node, MetadataShardStatus Status)[] leaders = [.. views
            .Where(view => view.Status.Role == MetadataRole.Leader).OrderByDescending(view => view.Status.Term)];
        MetadataShardStatus? newest = leaders.Length > 0
            ? leaders[0].Status
            : views.Select(view => view.Status).MaxBy(status => status.Term);
        return new ShardReport(
            shard,
            leaders.Length > 0 ? leaders[0].Node.ToString() : null,
            newest?.Term ?? 0,
            views.Select(view => view.Status.CommittedIndex).DefaultIfEmpty().Max(),
            [.. (overview.Placement is null ? newest?.Members ?? [] : overview.MembersOf(shard)).Select(Describe)]);

        ShardMemberReport Describe(DataNodeId member)
        {
            MetadataShardStatus? own = views.FirstOrDefault(view => view.Node == member).Status;
            return new(member.ToString(), own?.AppliedIndex) { Ready = own is { IsReady: true } };
        }
    }

    /// <summary>Omits removed members, even if they still run; includes nodes that wait to be added.</summary>
    private static IEnumerable<DataNodeId> MembersOf(MetadataOverview overview) => overview.Nodes
        .Where(node => overview.Placement?.Nodes.Contains(node.Self)
            ?? node.Shards.All(shard => shard.Members.Count == 0))
        .Select(node => node.Self)
        .Concat(overview.Members)
        .Concat(overview.Silent)
        .Distinct()
        .OrderBy(node => node.ToString(), StringComparer.Ordinal);

    private static IEnumerable<MemberReport> DescribeMembers(MetadataOverview overview)
    {
        var led = Enumerable.Range(0, overview.ShardCount).Select(one => overview.FindLeading(one)?.Members).ToArray();
        return MembersOf(overview).Select(node => new MemberReport(node.ToString(), FaultOf(overview, led, node)));
    }

    /// <param name="led">The members of each shard; null without a leader.</param>
    private static string? FaultOf(MetadataOverview overview, IReadOnlyList<DataNodeId>?[] led, DataNodeId node)
    {
        if (overview.Nodes.FirstOrDefault(status => status.Self == node) is not { } reported)
        {
            bool isNew = overview.Placement?.Moves.Any(move => move.To == node) == true;
            return isNew ? "does not answer, or has no room for a shard" : "does not answer";
        }

        if (overview.Placement is { Moves: var moves })
        {
            int unready = reported.Shards.Count(shard => !shard.IsReady && led[shard.Shard]?.Contains(node) == true
                && !moves.Any(move => move.Shard == shard.Shard && (move.To == node || move.From == node)));
            return unready > 0 ? $"is not ready in {unready} shards" : null;
        }

        int[] notReady = [.. reported.Shards.Where(shard => !shard.IsReady).Select(shard => shard.Shard)];
        int outside = reported.Shards.Count(shard => !shard.Members.Contains(node));
        return outside == reported.Shards.Count ? "waits to be added"
            : outside > 0 ? $"is a member of {reported.Shards.Count - outside} of {reported.Shards.Count} shards"
            : notReady.Length > 0 ? $"is not ready in {notReady.Length} shards"
            : null;
    }
}
