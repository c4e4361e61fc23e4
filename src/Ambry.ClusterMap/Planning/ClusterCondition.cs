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

    public IEnumerable<NodeCondition> Nodes => _nodes.Values;

    internal bool HasSuddenlyFullDisk => Nodes.Any(node => node.IsSuddenlyFull);

    /// <summary>Null if the node did not answer.</summary>
    public NodeCondition? Find(DataNodeId node) => _nodes.GetValueOrDefault(node.ToString());

    /// <summary>Null if the node did not answer, or has no replica of the partition.</summary>
    public ReplicaCondition? Find(DataNodeId node, uint partition) =>
        _replicas.GetValueOrDefault((node.ToString(), partition));

    /// <summary>Leaves out nodes with an older map, whose reports may describe an earlier replica.</summary>
    internal ClusterCondition Following(ClusterLayout layout) =>
        new(_nodes.Values.Where(node => node.MapVersion >= layout.Version));

    /// <summary>Waits for a replica; the wait needs an operator if the replica reports a problem.</summary>
    internal LayoutStep WaitFor(DataNodeId node, uint partition, string state) =>
        Find(node, partition)?.Problem is { } problem
            ? LayoutStep.Blocked($"waits for the replica on {node} to be {state}: {problem}")
            : LayoutStep.Wait($"waits for the replica on {node} to be {state}");

    internal ReplicaCondition? Find(PartitionEntry partition, ReplicaEntry replica) =>
        Find(ClusterPlanner.NodeOf(replica), partition.Id);

    /// <summary>Null if the node did not answer, or knows of no part in a recoding of the partition.</summary>
    internal RecodingCondition? FindRecoding(PartitionEntry partition, ReplicaEntry replica) =>
        Find(ClusterPlanner.NodeOf(replica))?.Recodings?.FirstOrDefault(each => each.Partition == partition.Id);
}
