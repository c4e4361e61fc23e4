using Ambry.Admin.Api;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>The state of one process that <see cref="ProcessRules"/> checks. Immutable.</summary>
internal sealed record ProcessFacts(DateTimeOffset Now, NodeStatus Status)
{
    public IReadOnlyList<WorkerReport> Workers { get; init; } = [];

    /// <summary>Newest first.</summary>
    public IReadOnlyList<(string Claim, JobReport Job)> Jobs { get; init; } = [];

    public IReadOnlyList<(string Listener, long UnixSeconds)> CertificateEnds { get; init; } = [];

    public IReadOnlyList<string> DiskSetWarnings { get; init; } = [];

    public IReadOnlyList<string> SharedDevices { get; init; } = [];

    /// <summary>Whether the node is one disk of a set or of a cluster from URLs.</summary>
    public bool IsInSet { get; init; }

    public bool KeepsAcceptingLosses { get; init; }

    public long UnreadableSecrets { get; init; }

    public DateTimeOffset? CorruptionAt { get; init; }

    public DateTimeOffset? FlushFailedAt { get; init; }

    public DateTimeOffset? RecordsDroppedAt { get; init; }

    public double MetadataFreeShare { get; init; } = 1;

    /// <summary>The last five minutes.</summary>
    public IReadOnlyList<HistoryPoint> Recent { get; init; } = [];
}
