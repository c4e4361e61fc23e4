namespace Ambry.Sites.Checks;

/// <summary>The state of a site, from its own store alone. Immutable.</summary>
/// <param name="Primary">The primary's name.</param>
/// <param name="NeedsPromotion">The primary was restored or removed, so nobody decides buckets and users.</param>
/// <param name="RestoredFrom">The time of the backup, while the restored site refuses writes.</param>
public sealed record SiteReport(
    string Name,
    int Number,
    string Primary,
    long Epoch,
    bool NeedsPromotion,
    DateTimeOffset? RestoredFrom,
    Exposure AtRisk,
    IReadOnlyList<PeerReport> Peers)
{
    public bool IsFirstCopy { get; init; }

    public bool IsRemoved { get; init; }

    /// <summary>When a peer last revealed that this site had started from an older copy of its files.</summary>
    public DateTimeOffset? RolledBackAt { get; init; }
}

/// <summary>The changes of this site's clients that no peer has confirmed.</summary>
/// <param name="Oldest">Null if there are none.</param>
/// <param name="IsLowerBound">No peer has compared itself and copied all, or the feed has dropped changes.</param>
public readonly record struct Exposure(long Changes, long SizeBytes, DateTimeOffset? Oldest, bool IsLowerBound = false)
{
    public static Exposure operator +(Exposure left, Exposure right) => new(
        left.Changes + right.Changes,
        left.SizeBytes + right.SizeBytes,
        left.Oldest is null || right.Oldest < left.Oldest ? right.Oldest : left.Oldest,
        left.IsLowerBound || right.IsLowerBound);
}

/// <param name="Fault">Why this site cannot follow the peer; null if it does.</param>
/// <param name="ComparesAt">The bucket that this site's comparison has reached, or empty; null if none runs.</param>
/// <param name="IsComparing">Whether the peer still compares itself with this site.</param>
/// <param name="Lacks">The records of this site's feed that the peer has not confirmed.</param>
/// <param name="Failed">The peer's versions that this site cannot merge.</param>
/// <param name="Notes">Differences in buckets and settings that an operator must resolve.</param>
public sealed record PeerReport(
    string Name,
    int Number,
    IReadOnlyList<string> Addresses,
    string? Fault,
    string? ComparesAt,
    bool IsComparing,
    long Lacks,
    DateTimeOffset? LacksSince,
    IReadOnlyList<FailureReport> Failed,
    IReadOnlyList<string> Notes)
{
    public const string SiteFull = "siteFull";
    public const string BackupTooOld = "backupTooOld";

    /// <summary>One of the constants; null for other faults.</summary>
    public string? FaultCode { get; init; }

    /// <summary>Whether the peer has not answered this process since its start.</summary>
    public bool IsUnreached { get; init; }

    public bool IsRestoring { get; init; }

    /// <summary>Whether this site lacks changes that are older than <see cref="SiteOptions.LagMax"/>.</summary>
    public bool IsAhead { get; init; }

    /// <summary>How far the peer's clock is ahead of this process's; null if it is unknown.</summary>
    public TimeSpan? Skew { get; init; }

    /// <summary>Also counts those that <see cref="Failed"/> has no room for.</summary>
    public long FailedCount { get; init; }

    /// <summary>The first of the versions that an operator has given up.</summary>
    public IReadOnlyList<FailureReport> Skipped { get; init; } = [];

    public long SkippedCount { get; init; }

    /// <summary>This site's versions, buckets and settings that the peer has failed to copy, or has skipped.</summary>
    public long Uncopied { get; init; }
}

public sealed record FailureReport(string Bucket, string Key, string Cause);
