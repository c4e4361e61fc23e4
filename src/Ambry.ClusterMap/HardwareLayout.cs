using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>The machines of a cluster, in the terms of LinkedIn's Ambry. Immutable.</summary>
public sealed record HardwareLayout(string ClusterName, long Version, IReadOnlyList<DatacenterLayout> Datacenters)
{
    /// <summary>Null for a cluster whose partitions an operator plans.</summary>
    public DiskSet? DiskSet { get; init; }
}

/// <summary>
/// Marks a cluster whose servers plan its partitions. Each node has one disk, and the capacities of its replicas are
/// upper bounds that together may exceed the disk.
/// </summary>
/// <param name="Parity">The disks that may fail: the parity fragments of new coded partitions.</param>
public sealed record DiskSet(int Parity)
{
    /// <summary>Null unless the set has or has had a fast disk.</summary>
    public TierPolicy? Tiers { get; init; }
}

/// <param name="Id">Part of every blob id written there, so it never changes.</param>
public sealed record DatacenterLayout(string Name, byte Id, IReadOnlyList<DataNodeLayout> DataNodes);

/// <param name="RackId">The fault domain; empty when unknown.</param>
public sealed record DataNodeLayout(
    string Hostname, int Port, string RackId, HardwareState HardwareState, IReadOnlyList<DiskLayout> Disks)
{
    /// <summary>The port of the node's admin listener on the same host; 0 if unspecified.</summary>
    public int AdminPort { get; init; }

    /// <summary>The machine that the node shares with others; empty if the node has one of its own.</summary>
    public string MachineId { get; init; } = "";

    /// <summary>Whether the node has announced itself, and waits until an operator adds it.</summary>
    public bool IsJoining { get; init; }

    /// <summary>The node that takes over its replicas, after which it leaves the map; otherwise null.</summary>
    public DataNodeId? ReplacedBy { get; init; }

    /// <summary>Whether the other disks of its set take over its replicas, after which it leaves the map.</summary>
    public bool IsRetiring { get; init; }

    /// <summary>Whether its disk takes the metadata and the new data of a disk set.</summary>
    public bool IsFast { get; init; }

    public bool IsLeaving => IsRetiring || ReplacedBy is not null;

    /// <summary>Whether the planners may place replicas on the node.</summary>
    public bool TakesReplicas => !IsJoining && !IsLeaving;
}

public sealed record DiskLayout(string MountPath, long CapacityInBytes, HardwareState HardwareState);

/// <summary>The state that the operator set for a node or disk. It overrides failure detection.</summary>
public enum HardwareState
{
    Available,
    Unavailable,
}
