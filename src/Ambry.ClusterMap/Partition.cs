using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>One partition with all its replicas. Immutable.</summary>
/// <param name="LocalReplicas">Those of <paramref name="Replicas"/> in the viewer's data centre.</param>
public sealed record Partition(
    PartitionId Id,
    string Class,
    PartitionState State,
    IReadOnlyList<Replica> Replicas,
    IReadOnlyList<Replica> LocalReplicas)
{
    public Redundancy Redundancy => new(Replicas.Count, LocalReplicas.Count);

    /// <summary>The replica that holds the only copy; null if there are several.</summary>
    public Replica? OnlyCopy => Redundancy.IsOnlyCopy ? Replicas[0] : null;
}

/// <summary>One replica: a partition on a disk of a node. Immutable.</summary>
/// <param name="State">Offline if the operator disabled its node or disk, regardless of the partition layout.</param>
public sealed record Replica(
    PartitionId Partition,
    DataNodeId Node,
    DataCenterId DataCenter,
    string RackId,
    string MountPath,
    long CapacityBytes,
    ReplicaState State);
