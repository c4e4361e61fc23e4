using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;
using Ambry.Configuration;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>Translates status reports into the inputs of the planners. Pure.</summary>
internal static class ClusterConditions
{
    /// <param name="awaitedBy">The peers whose records a replica has not fully pulled since it opened.</param>
    public static NodeCondition Of(NodeStatus status, Func<uint, IReadOnlyList<DataNodeId>> awaitedBy) =>
        new(status.Node, status.MapVersion, [.. status.Replicas.Select(replica => Of(replica, awaitedBy))])
        {
            Release = 1,
            FreeBytes = status.Disks.Count > 0 && status.Disks.All(disk => disk.State is "healthy" or "full")
                ? status.Disks.Max(disk => disk.State == "full" ? 0 : disk.FreeBytes)
                : null,
        };

    /// <summary>
    /// A node of an earlier release counts as far as its replicas serve. Without a map version it advances no change.
    /// </summary>
    public static ClusterCondition Of(
        IEnumerable<NodeSummary> nodes, ClusterLayout layout, params IEnumerable<NodeCondition> known)
    {
        ILookup<string, uint> held = layout.PartitionLayout.Partitions
            .SelectMany(partition => partition.Replicas, (partition, replica) => (partition.Id, replica))
            .ToLookup(each => new DataNodeId(each.replica.Hostname, each.replica.Port).ToString(), each => each.Id);
        return new ClusterCondition(known.Concat(nodes
            .Where(node => node.State is NodeSummary.Up or NodeSummary.Unknown)
            .SelectMany(node => node.Report?.DataNodes?.Select(each => each.Condition) ?? [Assumed(node)])));

        NodeCondition Assumed(NodeSummary node) => new(node.Name, -1, [.. held[node.Name]
            .Except(node.Report?.Replicas.NotServing ?? [])
            .Select(partition => new ReplicaCondition(partition, InSync: true, Drained: false, Sealed: false, 0))]);
    }

    /// <summary>The store of a single process is one group with one member. An unknown store has no group.</summary>
    public static IReadOnlyList<VotingGroup> GroupsOf(MetadataReport? metadata)
    {
        if (metadata?.Place == MetadataReport.Local)
        {
            DataNodeId[] self = [ModeSettings.SingleNode];
            return [new VotingGroup(self, self)];
        }

        HashSet<string> faulty = [.. (metadata?.Members ?? []).Where(m => m.Fault is not null).Select(m => m.Node)];
        return [.. (metadata?.Shards ?? []).Select(shard => new VotingGroup(
            IdsOf(shard.Members),
            IdsOf(shard.Members.Where(member => shard.Committed - member.Applied <= ClusterRules.EntriesBehindMax
                && (shard.Leader is null || !faulty.Contains(member.Node))))))];
    }

    private static DataNodeId[] IdsOf(IEnumerable<ShardMemberReport> members) => [.. members
        .Select(member => PeerRoutes.TryNode(member.Node, out DataNodeId node) ? node : (DataNodeId?)null)
        .OfType<DataNodeId>()];

    private static ReplicaCondition Of(ReplicaStatus replica, Func<uint, IReadOnlyList<DataNodeId>> awaitedBy) => new(
        replica.Partition,
        InSync: replica.Level && ProcessRules.StateOf(replica) == ProcessRules.Serving,
        Drained: replica is { State: ReplicaState.Inactive, Drained: true },
        replica.Sealed,
        replica.UsedBytes)
    {
        CatchingUp = ProcessRules.StateOf(replica) == ProcessRules.CatchingUp,
        Lags = replica.Peers.Any(lag => lag is { LagBytes: > 0, Problem: null }
            && awaitedBy(replica.Partition).Any(peer => peer.ToString() == lag.Peer)),
        ComparedShare = replica.Check is { } check
            ? check.Passed ? 1 : Math.Min(1, (double)check.CheckedLsn / Math.Max(1, check.LastLsn))
            : 0,
        Problem = replica.Check?.Problem is { } problem ? Findings.Clip(problem)
            : replica.Gaps is [var gap, ..] ? $"it lacks the blob {gap.Blob}: {gap.Reason}"
            : null,
    };
}
