using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store.Compaction;

/// <summary>
/// The parameters of one cycle. They are fixed at its start, so that all records of a blob are evaluated against the
/// same time.
/// </summary>
/// <param name="ReferenceMillis">The reference time. The store's clock never falls below it again.</param>
/// <param name="RetentionMillis">How long a deleted blob can still be undeleted.</param>
/// <param name="FirstLsn">The start of the cycle. Records below it are untouched; the cycle evaluates the others in
/// order.</param>
/// <param name="TombstoneFloorLsn">Tombstones above are still needed by a peer.</param>
internal readonly record struct CompactionRules(
    long ReferenceMillis, long RetentionMillis, long FirstLsn, long TombstoneFloorLsn)
{
    /// <summary>
    /// One day, as in LinkedIn's Ambry. TTL updates are refused within a day of the expiry, so that an accepted update
    /// reaches every replica before any of them drops the blob.
    /// </summary>
    public const long ExpiryGraceMillis = LifetimeRules.ExpiryGraceMillis;

    public RetentionLimit Limit { get; init; }

    /// <summary>When the content of a deleted blob becomes garbage; never after its tombstone.</summary>
    public long MaturityOfContent(in IndexEntry deletion) => deletion.TimeMillis
        + LifetimeRules.RetentionMillisOf(deletion, Limit.Shorten(deletion, RetentionMillis));

    /// <summary>When the full retention of a deleted blob ends.</summary>
    public long MaturityOfDelete(in IndexEntry deletion) =>
        deletion.TimeMillis + LifetimeRules.RetentionMillisOf(deletion, RetentionMillis);

    public bool IsRetained(in IndexEntry deletion) => MaturityOfDelete(deletion) >= ReferenceMillis;

    public bool IsLongExpired(long expiresAtMillis) =>
        expiresAtMillis != UnixMillis.Never && expiresAtMillis + ExpiryGraceMillis < ReferenceMillis;
}
