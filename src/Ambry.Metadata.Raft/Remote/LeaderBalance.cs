using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>A shard whose leadership goes from one member to another.</summary>
internal readonly record struct LeaderMove(int Shard, DataNodeId From, DataNodeId To);

/// <summary>
/// Plans the fewest moves after which the reachable members' leader counts differ by at most one. Pure.
/// </summary>
internal static class LeaderBalance
{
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
                var to = overview.Nodes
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
