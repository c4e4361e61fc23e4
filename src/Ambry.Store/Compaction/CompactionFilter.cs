using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Compaction;

/// <summary>
/// Decides whether compaction keeps a record, given all index entries of its blob. Pure and conservative: it never
/// drops a record if an older one could then take effect again.
/// </summary>
/// <remarks>
/// A blob's newest record determines its state. A DELETE carries no expiry, unless a later expiry arrived after an
/// older DELETE. The newest TTL update or undelete before it is therefore kept while the blob can be undeleted.
/// </remarks>
internal static class CompactionFilter
{
    /// <param name="entry">The record in question, one of <paramref name="records"/>.</param>
    /// <param name="records">All records of the blob, newest first.</param>
    /// <param name="rules">The cycle's rules.</param>
    public static CompactionDecision Decide(
        in IndexEntry entry, IReadOnlyList<IndexEntry> records, in CompactionRules rules)
    {
        BlobRecords blob = BlobRecords.Of(records, rules.FirstLsn);
        return entry.Kind switch
        {
            StoreRecordKind.Put => DecidePut(entry, blob, rules),
            StoreRecordKind.Delete => DecideDelete(entry, blob, rules),
            _ => DecideUpdate(entry, blob, rules),
        };
    }

    /// <summary>Returns when a retained blob becomes garbage without any further change; null if never.</summary>
    public static long? MaturityOf(IReadOnlyList<IndexEntry> records, in CompactionRules rules)
    {
        BlobRecords blob = BlobRecords.Of(records, rules.FirstLsn);
        long? deleted = blob.Newest.Kind != StoreRecordKind.Delete ? null
            : blob.Put is null ? rules.MaturityOfDelete(blob.Newest)
            : rules.MaturityOfContent(blob.Newest);
        long? expired = blob.ExpiresAtMillis == Records.UnixMillis.Never || blob.Put is null
            ? null
            : blob.ExpiresAtMillis + CompactionRules.ExpiryGraceMillis;
        return deleted is null || expired < deleted ? expired : deleted;
    }

    private static CompactionDecision DecidePut(in IndexEntry entry, in BlobRecords blob, in CompactionRules rules) =>
        blob.Put is { } put && put.Lsn == entry.Lsn ? FateOfPut(blob, rules) : CompactionDecision.Superseded;

    private static CompactionDecision FateOfPut(in BlobRecords blob, in CompactionRules rules)
    {
        if (blob.Newest.Kind == StoreRecordKind.Delete && rules.MaturityOfContent(blob.Newest) < rules.ReferenceMillis)
        {
            return CompactionDecision.Deleted;
        }

        // Without a tombstone, an older PUT outside this cycle would become the newest record.
        return rules.IsLongExpired(blob.ExpiresAtMillis) && !blob.HasPutBelow
            ? CompactionDecision.Expired
            : CompactionDecision.Keep;
    }

    private static CompactionDecision DecideDelete(
        in IndexEntry entry, in BlobRecords blob, in CompactionRules rules)
    {
        if (blob.Newest.Lsn != entry.Lsn)
        {
            return CompactionDecision.Superseded;
        }

        // An older undelete outside this cycle would become the newest record.
        return !blob.HasRecordBelow
            && !PutRemains(blob, rules)
            && entry.Lsn <= rules.TombstoneFloorLsn
            && !rules.IsRetained(entry)
            ? CompactionDecision.Orphaned
            : CompactionDecision.Keep;
    }

    private static CompactionDecision DecideUpdate(
        in IndexEntry entry, in BlobRecords blob, in CompactionRules rules)
    {
        if (!PutRemains(blob, rules))
        {
            return CompactionDecision.Orphaned;
        }

        return blob.State.Lsn == entry.Lsn ? CompactionDecision.Keep : CompactionDecision.Superseded;
    }

    private static bool PutRemains(in BlobRecords blob, in CompactionRules rules) =>
        blob.HasPutBelow || (blob.Put is not null && FateOfPut(blob, rules) == CompactionDecision.Keep);

    /// <summary>The relevant records of a blob.</summary>
    /// <param name="Put">The newest PUT; null when there is none.</param>
    /// <param name="State">The newest non-DELETE record.</param>
    /// <param name="ExpiresAtMillis">That record's expiry, or a later one carried by a newer DELETE.</param>
    /// <param name="HasPutBelow">Whether a PUT lies below the cycle's range.</param>
    /// <param name="HasRecordBelow">Whether any record lies below the cycle's range.</param>
    private readonly record struct BlobRecords(
        IndexEntry Newest,
        IndexEntry? Put,
        IndexEntry State,
        long ExpiresAtMillis,
        bool HasPutBelow,
        bool HasRecordBelow)
    {
        public static BlobRecords Of(IReadOnlyList<IndexEntry> records, long firstLsn)
        {
            IndexEntry? put = null;
            IndexEntry? state = null;
            bool below = false;
            foreach (IndexEntry record in records)
            {
                state ??= record.Kind == StoreRecordKind.Delete ? null : record;
                if (record.Kind == StoreRecordKind.Put)
                {
                    put ??= record;
                    below |= record.Lsn < firstLsn;
                }
            }

            long expires = BlobState.ExpiryOf(records) ?? Records.UnixMillis.Never;
            return new BlobRecords(records[0], put, state ?? records[0], expires, below, records[^1].Lsn < firstLsn);
        }
    }
}
