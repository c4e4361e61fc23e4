using Ambry.Metadata.Placement;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>A shard whose leadership goes from one member to another.</summary>
internal readonly record struct LeaderMove(int Shard, DataNodeId From, DataNodeId To);

/// <summary>
/// Plans the fewest moves after which the reachable members' leader counts differ by at most one. Pure.
/// </summary>
internal static class LeaderBalance
{
    /// <summary>Takes the leaders from the other members, and then evens them out among the preferred ones.</summary>
    public static IReadOnlyList<LeaderMove> Plan(MetadataOverview overview, IReadOnlyCollection<DataNodeId> preferred)
    {
        var leaders = overview.Nodes
            .SelectMany(node => node.Shards.Where(s => s.Role == MetadataRole.Leader), (node, led) => (node.Self, led))
            .ToList();
        var groups = ShardGroup.Of(overview);
        var ready = overview.Nodes.Where(node => preferred.Contains(node.Self) && groups.All(group =>
            group.InSync.Contains(node.Self) || (overview.Placement is not null && !group.Members.Contains(node.Self))))
            .ToList();
        if (ready.Count == 0 || leaders.Count != overview.ShardCount)
        {
            return [];
        }

        var moves = new List<LeaderMove>();
        foreach (var (from, led) in leaders.Where(leader => !preferred.Contains(leader.Self)))
        {
            moves.AddRange(ready.Select(node => node.Self).Intersect(led.Members)
                .OrderBy(node => leaders.Count(leader => leader.Self == node) + moves.Count(move => move.To == node))
                .Take(1).Select(to => new LeaderMove(led.Shard, from, to)).ToList());
        }

        return moves.Count > 0 || overview.Silent.Count > 0 ? moves : Plan(overview with { Nodes = ready });
    }

    public static IReadOnlyList<LeaderMove> Plan(MetadataOverview overview)
    {
        var led = overview.Nodes.ToDictionary(node => node.Self, _ => new List<int>());
        foreach (var node in overview.Nodes)
        {
            led[node.Self].AddRange(
                node.Shards.Where(shard => shard.Role == MetadataRole.Leader).Select(shard => shard.Shard));
        }

        var moves = new List<LeaderMove>();
        while (FindMove(overview, led) is { } move)
        {
            led[move.From].Remove(move.Shard);
            led[move.To].Add(move.Shard);
            moves.Add(move);
        }

        return moves;
    }

    private static LeaderMove? FindMove(MetadataOverview overview, Dictionary<DataNodeId, List<int>> led)
    {
        foreach (var (from, shards) in led.OrderByDescending(pair => pair.Value.Count))
        {
            foreach (int shard in shards)
            {
                var members = overview.MembersOf(shard);
                var to = overview.Nodes
                    .Where(node => overview.Placement is null || members.Contains(node.Self))
                    .Where(node => node.Self != from && node.Shards[shard] is { Role: MetadataRole.Follower })
                    .OrderBy(node => led[node.Self].Count)
                    .FirstOrDefault();
                if (to is not null && led[to.Self].Count + 1 < shards.Count)
                {
                    return new LeaderMove(shard, from, to.Self);
                }
            }
        }

        return null;
    }
}
