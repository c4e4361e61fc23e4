using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Counts how many disks, machines or racks a partition or a Raft group may lose. A node without a machine is its own
/// machine, and a machine without a rack is its own rack. Immutable.
/// </summary>
/// <param name="devices">With these reports, nodes on one device count as one disk.</param>
internal sealed class NodeDomains(ClusterLayout layout, ClusterCondition? devices = null)
{
    private readonly Dictionary<DataNodeId, DataNodeLayout> _nodes = layout.HardwareLayout.Datacenters
        .SelectMany(datacenter => datacenter.DataNodes)
        .DistinctBy(ClusterPlanner.IdOf)
        .ToDictionary(ClusterPlanner.IdOf);

    /// <summary>Whether nodes that may share a device count as one disk too.</summary>
    public bool AssumesWorst { get; init; }

    /// <summary>The machines with a node that may lie on any of their disks.</summary>
    private HashSet<string> Obscure => field ??=
        [.. _nodes.Keys.Where(node => devices?.Find(node)?.DeviceDoubt == NodeCondition.AnyDevice).Select(MachineOf)];

    public string MachineOf(DataNodeId node) => KeyOf(node, FailureDomain.Machine);

    /// <summary>A node has at most one replica of a partition, so the node stands for that replica's disk.</summary>
    public string KeyOf(DataNodeId node, FailureDomain level) => (level, _nodes.GetValueOrDefault(node)) switch
    {
        (FailureDomain.Rack, { RackId.Length: > 0 } known) => $"rack {known.RackId}",
        (not FailureDomain.Node, { MachineId.Length: > 0 } known) => $"machine {known.MachineId}",
        (FailureDomain.Node, _) when AssumesWorst && Obscure.Contains(MachineOf(node)) => MachineOf(node),
        (FailureDomain.Node, _) when AssumesWorst && devices?.Find(node)?.DeviceDoubt is { } server => server,
        _ => $"node {devices?.Find(node)?.Device ?? node.ToString()}",
    };

    /// <summary>Whether the nodes that stay are on enough machines for a majority to survive one.</summary>
    public bool SpansMachines => _nodes.Where(node => node.Value.TakesReplicas)
        .DistinctBy(node => MachineOf(node.Key)).Count() >= DiskSetLayout.DisksMin;

    /// <summary>Whether a code can be placed with no more than its parity in any one domain.</summary>
    public bool Fits(ErasureCode code, FailureDomain level) => _nodes
        .Where(node => node.Value is { HardwareState: HardwareState.Available, TakesReplicas: true, IsFast: false })
        .GroupBy(node => KeyOf(node.Key, level))
        .Sum(domain => Math.Min(domain.Count(), code.Parity)) >= code.Width;

    /// <summary>The tolerance of a partition whose replicas are all in sync.</summary>
    public int Tolerated(PartitionEntry partition, FailureDomain level) =>
        Tolerated(partition.Coding, partition.Replicas, level);

    /// <summary>
    /// The number of domains that may fail, whichever they are, while one full replica or enough fragments remain; -1
    /// if too few exist now. Of two replicas with one fragment number only the first counts.
    /// </summary>
    public int Tolerated(ErasureCode? code, IEnumerable<ReplicaEntry> replicas, FailureDomain level)
    {
        ILookup<bool, ReplicaEntry> byIsFull = replicas.ToLookup(replica => replica.Fragment is null);
        HashSet<string> full = [.. byIsFull[true].Select(replica => KeyOf(ClusterPlanner.NodeOf(replica), level))];
        IEnumerable<string> fragments = byIsFull[false]
            .DistinctBy(replica => replica.Fragment)
            .Select(replica => KeyOf(ClusterPlanner.NodeOf(replica), level));
        return full.Count + Tolerated(fragments.Where(domain => !full.Contains(domain)), code?.Data ?? 1);
    }

    /// <summary>The number of domains that may fail while enough items remain; -1 if too few exist now.</summary>
    /// <param name="domains">The domain of each item.</param>
    public static int Tolerated(IEnumerable<string> domains, int needed)
    {
        int[] sizes = [.. domains.CountBy(domain => domain).Select(domain => domain.Value).OrderDescending()];
        int lost = 0;
        for (int left = sizes.Sum(); left >= needed; lost++)
        {
            left -= sizes[lost];
        }

        return lost - 1;
    }
}
