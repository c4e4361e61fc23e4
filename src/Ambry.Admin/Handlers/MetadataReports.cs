using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Admin.Handlers;

/// <summary>Describes the metadata store: the Raft members' reports, merged by shard. Pure.</summary>
internal static class MetadataReports
{
    public static MetadataReport Of(MetadataOverview overview) => new(
        "replicated",
        [.. MembersOf(overview).Select(node => new MemberReport(node.ToString(), FaultOf(overview, node)))],
        [.. Enumerable.Range(0, overview.ShardCount).Select(shard => ShardOf(shard, overview))]);

    /// <summary>Describes an unreplicated store.</summary>
    public static MetadataReport Of(ShardedMetadataStore store)
    {
        string? leader = store.IsReady ? "this process" : null;
        return new MetadataReport(
            MetadataReport.Local,
            Members: [],
            [.. Enumerable.Range(0, store.ShardCount).Select(shard => new ShardReport(shard, leader, 0, 0, []))]);
    }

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
            [
                .. (newest?.Members ?? []).Select(member => new ShardMemberReport(
                    member.ToString(), views.FirstOrDefault(view => view.Node == member).Status?.AppliedIndex)),
            ]);
    }

    /// <summary>Omits removed members, even if they still run; includes nodes that wait to be added.</summary>
    private static IEnumerable<DataNodeId> MembersOf(MetadataOverview overview) => overview.Nodes
        .Where(node => node.Shards.All(shard => shard.Members.Count == 0))
        .Select(node => node.Self)
        .Concat(overview.Members)
        .Concat(overview.Silent)
        .Distinct()
        .OrderBy(node => node.ToString(), StringComparer.Ordinal);

    private static string? FaultOf(MetadataOverview overview, DataNodeId node)
    {
        if (overview.Nodes.FirstOrDefault(status => status.Self == node) is not { } reported)
        {
            return "does not answer";
        }

        int[] notReady = [.. reported.Shards.Where(shard => !shard.IsReady).Select(shard => shard.Shard)];
        int outside = reported.Shards.Count(shard => !shard.Members.Contains(node));
        return outside == reported.Shards.Count ? "waits to be added"
            : outside > 0 ? $"is a member of {reported.Shards.Count - outside} of {reported.Shards.Count} shards"
            : notReady.Length > 0 ? $"is not ready in {notReady.Length} shards"
            : null;
    }
}
