namespace Ambry.Server;

/// <summary>
/// One background task of a node, which a single caller drives in its own loop. A worker keeps its identity across
/// versions of <see cref="StorageNode.Workers"/>. Once removed from that list it does nothing, and its loop should end.
/// </summary>
public sealed class NodeWorker(NodeWorkerKind kind, string name, Func<CancellationToken, ValueTask<int>> runOnce)
{
    public NodeWorkerKind Kind { get; } = kind;

    /// <summary>A name for logs, unique within the node.</summary>
    public string Name { get; } = name;

    /// <summary>Counts the waiting items; null for a worker without a queue.</summary>
    public Func<long?>? Backlog { get; init; }

    /// <summary>Whether it asks all peers of its scope for changes while the process is idle.</summary>
    public bool PollsPeers { get; init; }

    /// <summary>Runs the due work and returns its amount; 0 if there was none.</summary>
    public ValueTask<int> RunOnceAsync(CancellationToken token) => runOnce(token);
}

/// <summary>Decides how often a worker is run.</summary>
public enum NodeWorkerKind
{
    /// <summary>Probes a disk and reopens stores: about every second.</summary>
    Disk,

    /// <summary>Advances replica states: about every second.</summary>
    LifeCycle,

    /// <summary>Writes indexes: about every ten seconds.</summary>
    IndexFlush,

    Compaction,

    Scrub,

    HardDelete,

    /// <summary>Pulls from peers: immediately after progress, otherwise after 50 ms.</summary>
    Replication,

    /// <summary>Compacts a disk that is filling up: about twice a second.</summary>
    Space,

    /// <summary>Checks and writes summaries: immediately after progress, otherwise after a minute.</summary>
    Summary,
}
