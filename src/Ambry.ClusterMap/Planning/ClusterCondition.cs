using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>The reports of the data nodes that answered. Immutable.</summary>
public sealed class ClusterCondition
{
    private readonly Dictionary<string, NodeCondition> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Node, uint Partition), ReplicaCondition> _replicas = [];

    public ClusterCondition(IEnumerable<NodeCondition> nodes)
    {
        foreach (NodeCondition node in nodes.Where(node => _nodes.TryAdd(node.Node, node)))
        {
            foreach (ReplicaCondition replica in node.Replicas)
            {
                _replicas[(node.Node, replica.Partition)] = replica;
            }
        }
    }

    /// <summary>Whether <see cref="Following"/> left out a node.</summary>
    internal bool HasOmitted { get; private init; }

    /// <summary>Null if the node did not answer.</summary>
    public NodeCondition? Find(DataNodeId node) => _nodes.GetValueOrDefault(node.ToString());

    /// <summary>Null if the node did not answer, or has no replica of the partition.</summary>
    public ReplicaCondition? Find(DataNodeId node, uint partition) =>
        _replicas.GetValueOrDefault((node.ToString(), partition));

    /// <summary>Leaves out nodes with an older map, whose reports may describe an earlier replica.</summary>
    internal ClusterCondition Following(ClusterLayout layout) =>
        new(_nodes.Values.Where(node => node.MapVersion >= layout.Version))
        {
            HasOmitted = _nodes.Values.Any(node => node.MapVersion < layout.Version),
        };

    internal ReplicaCondition? Find(PartitionEntry partition, ReplicaEntry replica) =>
        Find(ClusterPlanner.NodeOf(replica), partition.Id);
}

/// <summary>A data node's report for the planners. Peers of different releases exchange it.</summary>
/// <param name="Node">HOST:PORT.</param>
public sealed record NodeCondition(string Node, long MapVersion, IReadOnlyList<ReplicaCondition> Replicas)
{
    /// <summary>The free space of its disks; null if one has failed or refuses writes.</summary>
    public long? FreeBytes { get; init; }
}

/// <param name="InSync">Whether it serves, has caught up with its peers and has no gaps.</param>
/// <param name="Drained">Whether it is leaving and its peers have all its data.</param>
/// <param name="Sealed">Whether it is too full for new blobs.</param>
public sealed record ReplicaCondition(uint Partition, bool InSync, bool Drained, bool Sealed, long UsedBytes);
