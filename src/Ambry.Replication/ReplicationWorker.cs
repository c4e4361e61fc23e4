namespace Ambry.Replication;

/// <summary>One replication loop, driven by the caller. One caller at a time.</summary>
public sealed class ReplicationWorker
{
    private readonly Func<CancellationToken, ValueTask<int>> _run;

    internal ReplicationWorker(string name, Func<CancellationToken, ValueTask<int>> run)
    {
        Name = name;
        _run = run;
    }

    /// <summary>The worker's name in logs.</summary>
    public string Name { get; }

    /// <summary>Counts the waiting records or blobs; null for a worker without a queue.</summary>
    public Func<long?>? Backlog { get; internal init; }

    /// <summary>Whether it asks all peers of its scope for changes while the process is idle.</summary>
    public bool PollsPeers { get; internal init; }

    /// <summary>
    /// Runs the most urgent due work for one peer and returns the amount of progress; after 0 the caller pauses. Peer
    /// and disk failures are reported and retried later. Throws only on cancellation or a bug.
    /// </summary>
    public ValueTask<int> RunOnceAsync(CancellationToken token) => _run(token);
}
