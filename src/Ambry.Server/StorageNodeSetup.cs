using System.Buffers;
using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>A node's dependencies, other than its disks.</summary>
public sealed record StorageNodeSetup(
    ClusterView View, DataNodeId Node, StorageNodeOptions Options, IIdSource Ids, TimeProvider Time, ILogger Logger)
{
    /// <summary>Creates the meters of the node and its stores. Without it, metrics are not exported.</summary>
    public IMeterFactory? Meters { get; init; }

    /// <summary>Precedes the mount paths in metrics, to tell the nodes of one process apart.</summary>
    public string MountPrefix { get; init; } = "";

    /// <summary>Shared by the nodes of one process. Without it, the node creates its own.</summary>
    public ReplicationMetrics? ReplicationMetrics { get; init; }

    /// <inheritdoc cref="ReplicationSetup.Machines"/>
    public MachineLiveness? Machines { get; init; }

    /// <summary>By default the node is never idle.</summary>
    public ProcessActivity Activity { get; init; } = new(Time);

    /// <summary>The pool for read buffers.</summary>
    public MemoryPool<byte> Pool { get; init; } = MemoryPool<byte>.Shared;

    /// <summary>
    /// The client for pulling from peers. Without it the node does not replicate and treats its replicas as complete,
    /// which is correct if every partition has one replica.
    /// </summary>
    public IReplicationClient? Replication { get; init; }

    /// <summary>Identifies disks by id. Without it, an empty mount point counts as a new disk.</summary>
    public MountRegister? Mounts { get; init; }

    /// <summary>The recorded positions of the replicas. Without them, a missing replica counts as a new one.</summary>
    public ReplicaPositions? Positions { get; init; }

    public ReplicationOptions ReplicationOptions { get; init; } = new();

    /// <summary>Notified of every record replicated from a peer.</summary>
    public IReplicationObserver? Observer { get; init; }
}
