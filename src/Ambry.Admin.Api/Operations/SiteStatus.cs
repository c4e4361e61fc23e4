namespace Ambry.Admin.Api;

/// <summary>The state of a site, from its own store alone.</summary>
/// <param name="Site">Null outside a group.</param>
/// <param name="Problems">Empty while all is well.</param>
public sealed record SiteStatus(
    OwnSite? Site,
    IReadOnlyList<PeerSite> Peers,
    IReadOnlyList<string> BlockedKeys,
    IReadOnlyList<StatusFinding> Problems)
{
    /// <summary>The invitations of this site that can still admit a store.</summary>
    public IReadOnlyList<OpenSiteInvitation>? Invitations { get; init; }

    /// <summary>The sites that this one has removed, while they know a present secret.</summary>
    public IReadOnlyList<RemovedSite>? Removed { get; init; }
}

public sealed record OpenSiteInvitation(string Name, DateTimeOffset ExpiresAt);

/// <summary>The secrets that have not been replaced since a site's removal.</summary>
/// <param name="AccessKeys">The first 1,000.</param>
public sealed record RemovedSite(
    string Name,
    IReadOnlyList<string> AccessKeys,
    int AccessKeyCount,
    IReadOnlyList<string> MasterKeys,
    bool SessionKey);

/// <param name="NeedsPromotion">The primary was restored or removed, so no site decides buckets and users.</param>
/// <param name="RestoredFrom">The time of the backup, while the restored site refuses writes.</param>
public sealed record OwnSite(
    string Name, string Primary, long Epoch, bool NeedsPromotion, DateTimeOffset? RestoredFrom, ChangesAtRisk AtRisk)
{
    /// <summary>Whether this new site still lacks versions that the group had when it joined.</summary>
    public bool? IsFirstCopy { get; init; }

    public bool? IsRemoved { get; init; }

    /// <summary>When a peer last revealed that this site had started from an older copy of its files.</summary>
    public DateTimeOffset? RolledBackAt { get; init; }
}

/// <summary>The changes of this site's clients that no peer has confirmed.</summary>
/// <param name="IsLowerBound">No peer has finished a comparison, or the feed has dropped some of the changes.</param>
public sealed record ChangesAtRisk(long Changes, long SizeBytes, long AgeSeconds, bool IsLowerBound);

/// <param name="Fault">Why this site cannot follow the peer; null if it does.</param>
/// <param name="ComparesAt">The bucket that this site's comparison has reached, or empty; null if none runs.</param>
/// <param name="IsComparing">Whether the peer still compares itself with this site.</param>
/// <param name="Backlog">The records of this site's feed that the peer has not confirmed.</param>
/// <param name="Failed">The peer's versions that this site cannot merge.</param>
/// <param name="Notes">Differences in buckets that an operator must resolve.</param>
public sealed record PeerSite(
    string Name,
    IReadOnlyList<string> Addresses,
    string? Fault,
    string? ComparesAt,
    bool IsComparing,
    long Backlog,
    long LagSeconds,
    IReadOnlyList<FailedSiteVersion> Failed,
    IReadOnlyList<string> Notes)
{
    /// <summary>How far the peer's clock is ahead of this gateway's; null if it is unknown.</summary>
    public long? ClockSkewSeconds { get; init; }

    /// <summary>Also counts the failed versions that the list has no room for.</summary>
    public long? FailedCount { get; init; }

    /// <summary>The first of the versions that an operator has given up.</summary>
    public IReadOnlyList<FailedSiteVersion>? Skipped { get; init; }

    public long? SkippedCount { get; init; }
}

public sealed record FailedSiteVersion(string Bucket, string Key, string Cause);
