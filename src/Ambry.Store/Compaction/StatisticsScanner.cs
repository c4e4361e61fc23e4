using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store.Compaction;

/// <summary>
/// Computes the statistics of a store in two passes over the index. The first pass finds the blobs that have records
/// besides their PUT; the second classifies every record and looks up only those blobs. It holds one batch of entries,
/// a Bloom filter of at most 8 MiB, and counters for each segment and container.
/// </summary>
internal sealed class StatisticsScanner(StoreServices services, IndexedLog data, MaintenanceRunner maintenance)
{
    // At 36 bits each, the filter takes 8 MiB. More updated blobs only cause needless look-ups.
    private const int UpdatedBlobsMax = 1_800_000;

    private long _validBytes;
    private long _emptyAtLsn;
    private volatile bool _hasLists;

    /// <summary>The newest record before the last pass that found no valid blob.</summary>
    public long EmptyAtLsn => Volatile.Read(ref _emptyAtLsn);

    /// <summary>Whether the last pass found a list of chunks that is not deleted.</summary>
    public bool HasLists => _hasLists;

    public long ValidBytes
    {
        get => Volatile.Read(ref _validBytes);
        set => Volatile.Write(ref _validBytes, value);
    }

    public ValueTask<StoreStatistics?> CollectStatisticsAsync(CompactionThrottle? throttle, CancellationToken token) =>
        maintenance.RunAsync(stop => CollectAsync(throttle, stop), static _ => (StoreStatistics?)null, token);

    private async ValueTask<StoreStatistics?> CollectAsync(CompactionThrottle? throttle, CancellationToken token)
    {
        long lastLsn = data.LastLsn;
        CompactionRules rules = maintenance.FreezeRules(MaintenanceRunner.NoCycle);
        IReadOnlyList<LogSegmentState> segments = data.Log.Segments;
        var collector = new StatisticsCollector(segments, maintenance.State.Excluded);
        long deleted = services.Deleted.TotalBytes;
        BloomFilter updated = await FindUpdatedAsync(throttle, token);
        var records = new List<IndexEntry>();
        IndexEntry? last = null;
        await ForEachEntryAsync(
            async entry =>
            {
                if (last is { } before)
                {
                    await CountAsync(before, entry.Position, updated, records, rules, collector, token);
                }

                last = entry;
            },
            throttle,
            token);
        if (last is { } newest)
        {
            await CountAsync(newest, next: null, updated, records, rules, collector, token);
        }

        StoreStatistics statistics = collector.Finish(
            rules.ReferenceMillis, services.Options.CapacityBytes, services.Options.SegmentBytes, data.UsedBytes);
        statistics = statistics with { TargetsAreWhole = services.Options.ReserveSpace };
        ValidBytes = statistics.Segments.Sum(s => s.ValidBytes);
        _hasLists = collector.HasLists;
        services.Deleted.OnScanned(deleted, collector.DeletedBytes);
        services.Deleted.SlackBytes = statistics.Segments.Where(s => s.CanBeCompacted)
            .Select(s => s.SizeBytes - s.UsedBytes).Where(slack => slack >= statistics.SegmentBytes / 8).Sum();
        Volatile.Write(ref _emptyAtLsn, statistics.Containers.All(container => container.Blobs == 0) ? lastLsn : 0);
        return statistics;
    }

    private async ValueTask<BloomFilter> FindUpdatedAsync(CompactionThrottle? throttle, CancellationToken token)
    {
        int blocks = BloomFilter.BlocksFor((int)Math.Clamp(data.LastLsn - data.PutCount, 1, UpdatedBlobsMax));
        var updated = new BloomFilter(new byte[blocks * BloomFilter.BlockBytes], 0, blocks);
        await ForEachEntryAsync(
            entry =>
            {
                if (entry.Kind != StoreRecordKind.Put)
                {
                    updated.Add(KeyOf(entry));
                }

                return ValueTask.CompletedTask;
            },
            throttle,
            token);
        return updated;
    }

    private static BloomKey KeyOf(in IndexEntry entry) => BloomKey.Of(IndexKey.Of(entry.Id));

    private async ValueTask ForEachEntryAsync(
        Func<IndexEntry, ValueTask> visit, CompactionThrottle? throttle, CancellationToken token)
    {
        var batch = new List<IndexEntry>();
        long end = data.LastLsn;
        for (long next = 0; next < end;)
        {
            batch.Clear();
            long covered = await data.Index.CollectSinceAsync(next, MaintenanceRunner.EntriesPerBatch, batch, token);
            foreach (IndexEntry entry in batch)
            {
                token.ThrowIfCancellationRequested();
                await visit(entry);
            }

            await MaintenanceRunner.SpendAsync(throttle, (long)batch.Count * IndexEntry.EncodedLength, token);
            if (covered <= next)
            {
                // The index does not have the newest records yet.
                return;
            }

            next = covered;
        }
    }

    private async ValueTask CountAsync(
        IndexEntry entry,
        LogPosition? next,
        BloomFilter updated,
        List<IndexEntry> records,
        CompactionRules rules,
        StatisticsCollector collector,
        CancellationToken token)
    {
        records.Clear();
        if (entry.Kind != StoreRecordKind.Put || updated.MayContain(KeyOf(entry)))
        {
            await data.Index.FindAllAsync(entry.Id, records, token);
        }
        else
        {
            records.Add(entry);
        }

        collector.DeletedBytes += records[0].Kind == StoreRecordKind.Delete ? entry.SizeBytes : 0;
        collector.HasLists |= entry.Id.IsList && records[0].Kind != StoreRecordKind.Delete;
        bool isValid = CompactionFilter.Decide(entry, records, rules) == CompactionDecision.Keep;
        long bytes = next is { } position && position.Segment == entry.Position.Segment
            ? position.Offset - entry.Position.Offset
            : await ReadSizeAsync(entry, token);

        // A record that is kept although it is due does not become garbage by time alone.
        long? garbageAt = isValid ? CompactionFilter.MaturityOf(records, rules) : null;
        collector.Add(entry, bytes, isValid, garbageAt < rules.ReferenceMillis ? null : garbageAt);
    }

    /// <summary>Reads the size of a segment's last record, padded to 8 bytes. No next offset gives that size.</summary>
    private async ValueTask<long> ReadSizeAsync(IndexEntry entry, CancellationToken token)
    {
        try
        {
            LogRecordHeader header = await data.Log.ReadHeaderAsync(entry.Position, token);
            LogPartLengths lengths = header.Lengths;
            long bytes = RecordChecks.HeaderBytes + (long)lengths.Part0 + lengths.Part1 + lengths.Part2 + lengths.Part3;
            return (bytes + 7) & ~7L;
        }
        catch (CorruptRecordException)
        {
            // The scrubber and compaction report the damage. An estimate is enough here.
            return entry.SizeBytes + MaintenanceRunner.RecordOverheadBytes;
        }
    }
}
