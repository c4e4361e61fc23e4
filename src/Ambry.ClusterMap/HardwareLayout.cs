namespace Ambry.ClusterMap;

/// <summary>The machines of a cluster, in the terms of LinkedIn's Ambry. Immutable.</summary>
public sealed record HardwareLayout(string ClusterName, long Version, IReadOnlyList<DatacenterLayout> Datacenters);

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
}

public sealed record DiskLayout(string MountPath, long CapacityInBytes, HardwareState HardwareState);

/// <summary>The state that the operator set for a node or disk. It overrides failure detection.</summary>
public enum HardwareState
{
    Available,
    Unavailable,
}
