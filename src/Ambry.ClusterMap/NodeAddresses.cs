using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>A node of a disk set keeps its name for life, and listens at the host of its machine. Pure.</summary>
public static class NodeAddresses
{
    public static DataNodeId Of(ClusterLayout layout, DataNodeId node) =>
        layout.HardwareLayout is { DiskSet: not null, Datacenters: [var datacenter] }
        && datacenter.DataNodes.FirstOrDefault(one => one.Hostname == node.Host && one.Port == node.Port) is { } listed
        && listed.MachineId.LastIndexOf(':') is > 0 and var colon
            ? node with { Host = listed.MachineId[..colon].Trim('[', ']') }
            : node;
}
