using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>
/// The rules for blob lifetimes and their changes, as functions of index entries and times, without I/O. A blob's state
/// is monotonic: first by life version, then from live to deleted. Its expiry only rises, across life versions.
/// Replicas that apply the same changes in any order therefore converge.
/// </summary>
internal static class LifetimeRules
{
    /// <summary>
    /// How long compaction keeps expired content. A node whose clock lags by less may still serve it.
    /// </summary>
    public const long ExpiryGraceMillis = 24L * 60 * 60 * 1000;

    public static bool IsExpired(long? expiresAtMillis, long nowMillis) =>
        expiresAtMillis is { } expires and not UnixMillis.Never && expires <= nowMillis;

    /// <summary>
    /// A composite's metadata blob is retained for at least a day, however short the retention of other blobs. It is
    /// deleted before its parts, and retrying an interrupted delete needs the part list. The same applies to a shared
    /// part, which names the reference to release.
    /// </summary>
    public const long CompositeRetentionMillis = 24L * 60 * 60 * 1000;

    /// <summary>The time of <see cref="DeleteBlobRequest.LongAgo"/>. A long retention would reach back to it.</summary>
    public const long UnretainedMillis = 0;

    /// <summary>The retention of a deleted blob.</summary>
    public static long RetentionMillisOf(in IndexEntry deletion, long retentionMillis) =>
        deletion.TimeMillis == UnretainedMillis ? 0
        : deletion.Id.Kind is BlobKind.Composite or BlobKind.Loan ? Math.Max(retentionMillis, CompositeRetentionMillis)
        : retentionMillis;

    /// <summary>Whether a deleted blob can still be undeleted, and read on request.</summary>
    /// <param name="deletion">Its newest record.</param>
    public static bool IsRetained(in IndexEntry deletion, long nowMillis, TimeSpan retention) =>
        nowMillis - deletion.TimeMillis <= RetentionMillisOf(deletion, (long)retention.TotalMilliseconds);

    /// <summary>Returns the later of two expiries. "Never" is the latest and null the earliest.</summary>
    public static long Later(long? left, long right) =>
        left == UnixMillis.Never || right == UnixMillis.Never ? UnixMillis.Never : Math.Max(left ?? right, right);

    /// <summary>
    /// Whether a new record can rely on the local content. Content that compaction may soon drop does not count and
    /// must be fetched again.
    /// </summary>
    public static bool HasContent(in BlobState state, long nowMillis, TimeSpan retention)
    {
        bool isKept = !state.IsDeleted || IsRetained(state.Newest, nowMillis, retention);
        return state.Put is not null && isKept && !IsExpired(state.ExpiresAtMillis, nowMillis - ExpiryGraceMillis);
    }

    /// <summary>Checks whether a client may set this expiry.</summary>
    /// <param name="newest">The blob's newest record.</param>
    public static PeerError CheckTtlUpdate(
        in IndexEntry newest, long expiresAtMillis, long nowMillis, TimeSpan buffer)
    {
        if (newest.Kind == StoreRecordKind.Delete)
        {
            return PeerError.Deleted;
        }

        long current = newest.ExpiresAtMillis;
        if (IsExpired(current, nowMillis))
        {
            return PeerError.Expired;
        }

        if (current == UnixMillis.Never || current == expiresAtMillis)
        {
            return PeerError.AlreadyUpdated;
        }

        return Later(current, expiresAtMillis) == current || current - nowMillis < (long)buffer.TotalMilliseconds
            ? PeerError.TtlUpdateRefused
            : PeerError.None;
    }

    /// <summary>Checks whether a client may undelete the blob.</summary>
    public static PeerError CheckUndelete(in BlobState state, long nowMillis, TimeSpan retention)
    {
        bool isExpired = IsExpired(state.ExpiresAtMillis, nowMillis);
        if (!state.IsDeleted)
        {
            return isExpired ? PeerError.Expired : PeerError.NotDeleted;
        }

        if (state.Put is null)
        {
            return PeerError.NotFound;
        }

        if (!IsRetained(state.Newest, nowMillis, retention) || state.LifeVersion == ushort.MaxValue)
        {
            return PeerError.UndeleteRefused;
        }

        return isExpired ? PeerError.Expired : PeerError.None;
    }

    /// <summary>
    /// Decides how to merge another replica's record. Within a life version a DELETE is final, but a later expiry is
    /// stored with it, so that an undelete restores every acknowledged change.
    /// </summary>
    /// <param name="here">Null when the blob has no records here.</param>
    /// <param name="hasContent">Whether a new record can rely on the local content.</param>
    /// <param name="there">The other replica's record.</param>
    public static MergeDecision Merge(in BlobState? here, bool hasContent, in StoreEntry there)
    {
        if (here is not { } state)
        {
            return there.Kind == StoreRecordKind.Delete
                ? MergeDecision.Write(StoreRecordKind.Delete, UnixMillis.Never)
                : MergeDecision.Ignore(PeerError.NotFound);
        }

        if (there.LifeVersion < state.LifeVersion)
        {
            return MergeExpiry(state, hasContent, there) ?? MergeDecision.Ignore(PeerError.LifeVersionConflict);
        }

        bool isNewLife = there.LifeVersion > state.LifeVersion;
        if (state.IsDeleted && !isNewLife)
        {
            return MergeExpiry(state, hasContent, there) ?? MergeDecision.Ignore(PeerError.Deleted);
        }

        if (there.Kind == StoreRecordKind.Delete)
        {
            return MergeDecision.Write(StoreRecordKind.Delete, EncodeLater(state, there));
        }

        long expires = Later(state.ExpiresAtMillis, UnixMillis.From(there.ExpiresAt));
        if (!isNewLife && expires == state.ExpiresAtMillis)
        {
            return MergeDecision.Ignore(PeerError.AlreadyUpdated);
        }

        if (!hasContent)
        {
            return MergeDecision.Ignore(PeerError.NotFound);
        }

        return MergeDecision.Write(
            isNewLife && there.Kind != StoreRecordKind.TtlUpdate ? StoreRecordKind.Undelete : StoreRecordKind.TtlUpdate,
            expires);
    }

    /// <summary>
    /// Takes only the later expiry of a record that is otherwise outdated; null if there is none. A tombstone is
    /// rewritten with its original time, because retention counts from the deletion.
    /// Without content there is nothing to undelete, and replicated content brings its own expiry.
    /// </summary>
    private static MergeDecision? MergeExpiry(in BlobState state, bool hasContent, in StoreEntry there)
    {
        if (!hasContent || ExpiryOf(there) is not { } expires
            || Later(state.ExpiresAtMillis, expires) == state.ExpiresAtMillis)
        {
            return null;
        }

        MergeDecision write = state.IsDeleted
            ? MergeDecision.Write(StoreRecordKind.Delete, EncodeLater(state, there)) with
            {
                DeletedAtMillis = state.Newest.TimeMillis,
            }
            : MergeDecision.Write(StoreRecordKind.TtlUpdate, expires);
        return write with { LifeVersion = state.LifeVersion };
    }

    /// <summary>The expiry that a new DELETE must carry, so that the DELETE it supersedes can be dropped.</summary>
    private static long EncodeLater(in BlobState state, in StoreEntry there)
    {
        long? recorded = ExpiryOf(there);
        if (state.Put is null || state.ExpiresAtMillis is not { } here || (recorded is null && !state.IsDeleted))
        {
            return TombstoneExpiry.Unsaid;
        }

        return TombstoneExpiry.Encode(recorded is { } expires ? Later(here, expires) : here);
    }

    private static long? ExpiryOf(in StoreEntry there)
    {
        long expires = UnixMillis.From(there.ExpiresAt);
        return there.Kind == StoreRecordKind.Delete ? TombstoneExpiry.Decode(expires) : expires;
    }
}

/// <summary>The action for another replica's record.</summary>
/// <param name="Error">None if a record must be written.</param>
/// <param name="Kind">The kind of record to write.</param>
/// <param name="ExpiresAtMillis">For a DELETE in the form of <see cref="TombstoneExpiry"/>.</param>
/// <param name="DeletedAtMillis">The deletion time of a DELETE; null for the remote record's time.</param>
internal readonly record struct MergeDecision(
    PeerError Error, StoreRecordKind Kind, long ExpiresAtMillis, long? DeletedAtMillis = null)
{
    /// <summary>Null for the remote record's life version.</summary>
    public ushort? LifeVersion { get; init; }

    public static MergeDecision Write(StoreRecordKind kind, long expiresAtMillis) =>
        new(PeerError.None, kind, expiresAtMillis);

    public static MergeDecision Ignore(PeerError error) => new(error, default, default);
}
