using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Ambry.Metadata;
using Ambry.Sites.Checks;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// How far this site has merged one peer. It is stored with the data, and rolls back with it. Immutable.
/// </summary>
/// <param name="History">Changes when this site is restored or rolled back, which voids the rest.</param>
/// <param name="Added">Every version before this cursor is merged, or listed as failed.</param>
/// <param name="Merged">Everything before this cursor is merged, once the comparison is complete.</param>
/// <param name="Comparison">Where the comparison goes on; null once it is complete.</param>
internal sealed record PeerProgress(
    string History, string Added, string Merged, ScanPosition? Comparison, IReadOnlyList<FailedVersion> Failed)
{
    /// <summary>The number of the peer's last restore, as its first page gave it; null before that page.</summary>
    public int? PeerRestores { get; init; }

    /// <summary>By bucket, the failed versions that found no room in the list. A comparison retries them.</summary>
    public ImmutableSortedDictionary<string, long>? Unlisted { get; init; }

    /// <summary>The first of the failed versions that an operator has given up.</summary>
    public IReadOnlyList<FailedVersion>? Skipped { get; init; }

    public long SkippedCount { get; init; }

    /// <summary>How often an operator has asked for a retry. Any change restarts the session.</summary>
    public int Retries { get; init; }

    [JsonIgnore]
    public long FailedCount => Failed.Count + (Unlisted?.Values.Sum() ?? 0);

    public static string SettingOf(SiteMember peer) => FormattableString.Invariant($"site/peer/{peer.Number}");

    public static async ValueTask<string> ReadHistoryAsync(SiteServices services, CancellationToken token) =>
        await StoreProvenance.FindEpochAsync(services.Metadata.Settings, token)
        + FormattableString.Invariant($"/{(await services.Sites.FindStateAsync(token))?.Restores}");

    /// <summary>Null if there is none that holds for this site's present state.</summary>
    public static async ValueTask<PeerProgress?> FindAsync(
        SiteServices services, SiteMember peer, CancellationToken token) =>
        await services.FindAsync(SettingOf(peer), SiteJson.Default.PeerProgress, token) is { } progress
        && progress.History == await ReadHistoryAsync(services, token)
            ? progress
            : null;

    /// <summary>Makes the worker begin a comparison.</summary>
    public static async ValueTask ResetAsync(SiteServices services, SiteMember peer, CancellationToken token) =>
        SiteServices.Require(
            (await services.Local.ChangeSettingAsync(SettingOf(peer), null, null, token)).Error, "a peer's progress");
}

/// <param name="OfRemovals">Whether it is a null delete marker that has had its turn among the removals.</param>
/// <param name="IsDeletion">It stands for all tombstones in a bucket that this site lacks.</param>
internal sealed record FailedVersion(VersionKey Name, string Cause, bool OfRemovals = false, bool IsDeletion = false);

/// <summary>A peer's own state, from its last <see cref="ControlPage"/>.</summary>
internal sealed record PeerCondition(
    bool IsRestoring, bool NeedsPromotion, long Uncopied, Usage? FirstCopy, bool IsAhead = false);

/// <summary>What keeps this site from following a peer; null for nothing.</summary>
/// <param name="Notes">Differences in buckets and settings that an operator must resolve.</param>
internal sealed record PeerTrouble(
    string? OfVersions, string? OfControl, IReadOnlyList<string> Notes, PeerCondition? Condition = null)
{
    /// <summary>Part of the stored form. Earlier releases write the same words, so they must not change.</summary>
    public const string Full = "this site is full";

    /// <inheritdoc cref="Full"/>
    public const string Purged = "tombstones are purged";

    public static string SettingOf(SiteMember peer) => FormattableString.Invariant($"site/trouble/{peer.Number}");

    /// <summary>The setting has only the text of a fault. No other place reads its words.</summary>
    public string? DecodeFault() => OfVersions switch
    {
        { } text when text.StartsWith(Full, StringComparison.Ordinal) => PeerReport.SiteFull,
        { } text when text.Contains(Purged, StringComparison.Ordinal) => PeerReport.BackupTooOld,
        _ => null,
    };
}
