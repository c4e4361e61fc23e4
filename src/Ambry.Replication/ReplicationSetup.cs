using Ambry.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Replication;

/// <summary>The dependencies of a node's replication. Immutable; all members are thread safe.</summary>
public sealed record ReplicationSetup
{
    /// <summary>This node.</summary>
    public required DataNodeId Self { get; init; }

    public required IReplicationClient Client { get; init; }

    public ReplicationOptions Options { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The instance that the process's layers share; null if the node runs alone.</summary>
    public MachineLiveness? Machines { get; init; }

    /// <summary>Null if the process is never idle.</summary>
    public ProcessActivity? Activity { get; init; }

    /// <summary>The source of jitter.</summary>
    public IIdSource Ids { get; init; } = new RandomIdSource();

    public ILogger Logger { get; init; } = NullLogger.Instance;

    public ReplicationMetrics Metrics { get; init; } = ReplicationMetrics.None;

    /// <summary>Notified of every replicated record; optional.</summary>
    public IReplicationObserver? Observer { get; init; }
}
