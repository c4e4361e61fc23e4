using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store;

/// <summary>The state that results from all records of one blob. Immutable.</summary>
/// <param name="Newest">Determines whether the blob is deleted, and its life version.</param>
/// <param name="Put">The newest PUT; null if this store lacks the content.</param>
/// <param name="ExpiresAtMillis">The expiry of the newest non-DELETE record, or a later expiry carried by a newer
/// DELETE; null if there is no such record.</param>
internal readonly record struct BlobState(IndexEntry Newest, IndexEntry? Put, long? ExpiresAtMillis)
{
    public bool IsDeleted => Newest.Kind == StoreRecordKind.Delete;

    public ushort LifeVersion => Newest.LifeVersion;

    /// <summary>Null when there are no records.</summary>
    /// <param name="records">All records of the blob, newest first.</param>
    public static BlobState? Of(IReadOnlyList<IndexEntry> records)
    {
        if (records.Count == 0)
        {
            return null;
        }

        IndexEntry? put = null;
        foreach (IndexEntry record in records)
        {
            put ??= record.Kind == StoreRecordKind.Put ? record : null;
        }

        return new BlobState(records[0], put, ExpiryOf(records));
    }

    /// <summary>
    /// Returns the blob's expiry. A DELETE carries one only if a later expiry was replicated after the deletion.
    /// </summary>
    /// <param name="records">All records of the blob, newest first.</param>
    public static long? ExpiryOf(IReadOnlyList<IndexEntry> records)
    {
        long? recorded = null;
        foreach (IndexEntry record in records)
        {
            if (record.Kind != StoreRecordKind.Delete)
            {
                return recorded is { } late ? LifetimeRules.Later(
                    record.ExpiresAtMillis, late) : record.ExpiresAtMillis;
            }

            if (TombstoneExpiry.Decode(record.ExpiresAtMillis) is { } more)
            {
                recorded = LifetimeRules.Later(recorded, more);
            }
        }

        return null;
    }
}
