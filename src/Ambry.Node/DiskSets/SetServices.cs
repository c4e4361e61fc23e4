using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Node.MetadataStore;
using Ambry.Node.Peers;
using Ambry.Replication;

namespace Ambry.Node.DiskSets;

/// <summary>The components of a process that all nodes of its disk set use. Immutable.</summary>
/// <param name="Network">Null for a set on one machine.</param>
/// <param name="Layer">Wraps each disk, for example to inject faults.</param>
internal sealed record SetServices(
    NodeContext Process,
    ClusterMapStore Maps,
    ProcessMetadata Metadata,
    SetPeers Peers,
    NodeNetwork? Network,
    Func<FileDisk, IDisk> Layer)
{
    public ReplicationMetrics? ReplicationMetrics { get; } = Process.Meters is { } meters ? new(meters) : null;
}
