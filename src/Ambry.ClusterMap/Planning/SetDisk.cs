using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>One disk of a disk set, which is a data node of its own.</summary>
/// <param name="MachineId">Empty if the disk has a machine to itself.</param>
/// <param name="CapacityBytes">The size of its file system.</param>
public sealed record SetDisk(DataNodeId Node, string MachineId, long CapacityBytes)
{
    /// <summary>The port of its process's admin listener; 0 if unspecified.</summary>
    public int AdminPort { get; init; }

    /// <summary>Null keeps the mark that the map has.</summary>
    public bool? IsFast { get; init; }
}
