using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store.Compaction;

/// <summary>
/// Overwrites the user metadata and content of deleted blobs with zeros, in place, once their retention has expired. It
/// works only on sealed segments. Compaction removes the rest of each record later.
/// </summary>
internal sealed class HardDeleter(
    StoreServices services, IndexedLog data, MaintenanceRunner maintenance, PendingTable blobLocks)
{
    // A read that began before the delete may still be under way; the disk answers it within 30 s or not at all.
    public const long EraseGraceMillis = 60_000;

    // The records of one erase journal, which is synced before the first byte is overwritten.
    private const int ErasedRecordsMax = 256;

    public ValueTask<EraseStep> EraseDeletedAsync(long afterLsn, long maxBytes, bool sealsTail, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterLsn);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1);
        return maintenance.RunAsync(
            stop => EraseStepAsync(afterLsn, maxBytes, sealsTail, stop), static error => new EraseStep(error), token);
    }

    private async ValueTask<EraseStep> EraseStepAsync(
        long afterLsn, long maxBytes, bool sealsTail, CancellationToken token)
    {
        CompactionRules rules = maintenance.FreezeRules(MaintenanceRunner.NoCycle);
        rules = rules with { RetentionMillis = rules.RetentionMillis + EraseGraceMillis };
        var erasure = new Erasure(rules, SealedSegments()) { SealsTail = sealsTail };
        var batch = new List<IndexEntry>();
        long covered = await data.Index.CollectSinceAsync(afterLsn, MaintenanceRunner.EntriesPerBatch, batch, token);
        foreach (IndexEntry entry in batch)
        {
            token.ThrowIfCancellationRequested();
            if (erasure.Bytes >= maxBytes || erasure.Due.Count >= ErasedRecordsMax)
            {
                covered = entry.Lsn - 1;
                break;
            }

            if (entry.Kind == StoreRecordKind.Delete && !erasure.Rules.IsRetained(entry))
            {
                await CollectDueAsync(entry.Id, erasure, token);
            }
        }

        if (erasure.Due.Any(put => !erasure.Sealed.Contains(put.Segment)) && !await data.TrySealTailAsync(token))
        {
            return new EraseStep(PeerError.Full);
        }

        if (erasure.Due.Count > 0)
        {
            // In interval mode a power cut could still lose the delete, and the blob would return without content.
            await data.SyncLogAsync(token);
            await data.Log.EraseAsync([.. erasure.Due], RecordKinds.ErasedPut, token);
            Log.Erased(services.Logger, services.Name, erasure.Due.Count, erasure.Bytes);
        }

        bool isDone = covered <= afterLsn || covered >= data.LastLsn;
        return new EraseStep(PeerError.None, covered, erasure.Due.Count, erasure.Bytes, isDone);
    }

    private HashSet<uint> SealedSegments() =>
        [.. data.Log.Segments.Where(s => !s.IsTail).Select(s => s.Number)];

    /// <summary>
    /// Adds the PUTs of a deleted blob that are not erased yet. The look-up holds the blob's lock, and a later undelete
    /// finds the retention expired by the same clock.
    /// </summary>
    private async ValueTask CollectDueAsync(BlobId id, Erasure erasure, CancellationToken token)
    {
        erasure.Records.Clear();
        await blobLocks.EnterAsync(id);
        try
        {
            await data.Index.FindAllAsync(id, erasure.Records, token);
        }
        finally
        {
            blobLocks.Exit(id);
        }

        if (erasure.Records is not [{ Kind: StoreRecordKind.Delete } newest, ..]
            || erasure.Rules.IsRetained(newest))
        {
            return;
        }

        foreach (IndexEntry put in erasure.Records.Where(r => r.Kind == StoreRecordKind.Put))
        {
            if ((erasure.SealsTail || erasure.Sealed.Contains(put.Position.Segment))
                && await HoldsContentAsync(put, token) && erasure.Due.Add(put.Position))
            {
                erasure.Bytes += put.SizeBytes + MaintenanceRunner.RecordOverheadBytes;
            }
        }
    }

    private async ValueTask<bool> HoldsContentAsync(IndexEntry put, CancellationToken token)
    {
        try
        {
            return (await data.Log.ReadHeaderAsync(put.Position, token)).Kind == (byte)StoreRecordKind.Put;
        }
        catch (CorruptRecordException damage)
        {
            maintenance.ReportDamage(put, damage.Message);
            return false;
        }
    }

    /// <summary>The batch being collected. Not thread safe.</summary>
    private sealed class Erasure(CompactionRules rules, IReadOnlySet<uint> sealedSegments)
    {
        public CompactionRules Rules => rules;

        public IReadOnlySet<uint> Sealed => sealedSegments;

        public bool SealsTail { get; init; }

        public HashSet<LogPosition> Due { get; } = [];

        public List<IndexEntry> Records { get; } = [];

        public long Bytes { get; set; }
    }
}
