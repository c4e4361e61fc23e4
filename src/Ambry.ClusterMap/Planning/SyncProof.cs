using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Proves that a replica has all that its peers had at one moment. A replica's own view cannot do that: it is blind to
/// a peer that it has not polled yet or cannot reach. Pure.
/// </summary>
public static class SyncProof
{
    /// <summary>Returns the later reports, in which each replica lags that has not reached the earlier ones.</summary>
    public static ClusterCondition Apply(ClusterLayout layout, ClusterCondition earlier, ClusterCondition later)
    {
        var partitions = layout.PartitionLayout.Partitions.ToDictionary(partition => partition.Id);
        var centres = layout.HardwareLayout.Datacenters
            .SelectMany(centre => centre.DataNodes, (centre, node) => (ClusterPlanner.IdOf(node).ToString(), centre.Id))
            .ToDictionary();
        return new ClusterCondition(later.Nodes.Select(node => node with
        {
            Replicas = [.. node.Replicas.Select(own => IsBehind(node.Node, own) ? own with { Lags = true } : own)],
        }));

        bool IsBehind(string node, ReplicaCondition own)
        {
            if (own.Pulled is null || !partitions.TryGetValue(own.Partition, out PartitionEntry? partition))
            {
                return false;
            }

            // A replica that is being filled has only what it takes from the others.
            ILookup<byte, DataNodeId> sources = partition.Replicas.Select(ClusterPlanner.NodeOf)
                .Where(peer => earlier.Find(peer, own.Partition) is { CatchingUp: false, LastLsn: > 0 })
                .ToLookup(peer => centres[peer.ToString()]);
            byte here = centres.GetValueOrDefault(node);
            ReplicaCondition?[] near = [own, .. sources[here].Select(peer => later.Find(peer, own.Partition))];

            // Between data centres, one replica of each may pull for all.
            return sources.Any(centre => centre.Key == here
                ? centre.Any(peer => peer.ToString() != node && !Has(own, peer))
                : !centre.Any(peer => near.Any(puller => Has(puller, peer))));
        }

        bool Has(ReplicaCondition? puller, DataNodeId peer) => puller?.Pulled is { } pulled
            && pulled.GetValueOrDefault(peer.ToString()) >= earlier.Find(peer, puller.Partition)!.LastLsn;
    }
}
