using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>A request for identical new partitions.</summary>
/// <param name="Count">The number of partitions, 1 or more.</param>
/// <param name="ReplicasPerDatacenter">In each data centre of the cluster.</param>
/// <param name="ReplicaCapacityBytes">The disk space of each replica.</param>
public sealed record PartitionRequest(
    int Count, int ReplicasPerDatacenter, long ReplicaCapacityBytes, string PartitionClass = "default")
{
    /// <summary>The code, whose fragments then replace the replicas; null for replicated partitions.</summary>
    public ErasureCode? Coding { get; init; }
}
