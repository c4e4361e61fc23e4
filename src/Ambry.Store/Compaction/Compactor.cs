using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Compaction;

/// <summary>
/// Compacts a store while reads and changes continue. A cycle copies the live records of adjacent sealed segments into
/// one new segment, so it needs one segment of free space.
/// </summary>
/// <remarks>
/// Durability order: the new segment, its index files, a sync of the log, and then the log's manifest, which is the
/// commit. After that the index switches, and the old segments and index files are deleted. A cycle that stops or
/// crashes before the commit has no effect.
/// </remarks>
internal sealed class Compactor(
    StoreServices services, IndexedLog data, MaintenanceRunner maintenance, PendingTable blobLocks, StoreSeal seal)
{
    // 1 while the disk has no room for a target segment, so that only the first such cycle is logged.
    private int _noRoomToCompact;

    public ValueTask<CompactionResult> CompactAsync(
        CompactionRange range, CompactionThrottle? throttle, CancellationToken token) =>
        maintenance.RunAsync(
            stop => CompactOneCycleAsync(range, throttle, stop), static error => new CompactionResult(error), token);

    public ValueTask<bool> TrySealTailAsync(StoreStatistics statistics, CancellationToken token)
    {
        SegmentUse tail = statistics.Segments[^1];
        return tail.UsedBytes - tail.ValidBytes < services.Options.SegmentBytes / 8
            ? ValueTask.FromResult(false)
            : maintenance.RunAsync(data.TrySealTailAsync, static _ => false, token);
    }

    public ValueTask<bool> TryShrinkTailAsync(StoreStatistics statistics, CancellationToken token)
    {
        (SegmentUse tail, long fileBytes) = (statistics.Segments[^1], data.Log.Segments[^1].SizeBytes);
        bool isSparse = tail.ValidBytes <= Math.Max(fileBytes / 16, tail.UsedBytes / 2);
        return isSparse && fileBytes >= 2 * BlobLimits.SmallestSegmentBytes && !statistics.TargetsAreWhole
            ? maintenance.RunAsync(data.TrySealTailAsync, static _ => false, token)
            : ValueTask.FromResult(false);
    }

    private async ValueTask<CompactionResult> CompactOneCycleAsync(
        CompactionRange range, CompactionThrottle? throttle, CancellationToken token)
    {
        if (FindSources(range) is not { } sources)
        {
            return new CompactionResult(PeerError.None, range.LastLsn);
        }

        try
        {
            long started = services.Time.GetTimestamp();
            long usedBefore = UsedBytesUpTo(sources.LastLsn);
            CompactionResult result = await RunCycleAsync(sources.First, sources.LastLsn, throttle, token);
            return result.Error == PeerError.None
                ? OnCompacted(
                    result, usedBefore - UsedBytesUpTo(sources.LastLsn), services.Time.GetElapsedTime(started))
                : result;
        }
        catch (IOException fault) when (fault is DiskFullException or LogFullException)
        {
            if (Interlocked.Exchange(ref _noRoomToCompact, 1) == 0)
            {
                Log.NoRoomToCompact(services.Logger, services.Name, fault);
            }

            return new CompactionResult(PeerError.Full);
        }
    }

    private async ValueTask<CompactionResult> RunCycleAsync(
        uint firstSegment, long lastLsn, CompactionThrottle? throttle, CancellationToken token)
    {
        await using ILogRewrite rewrite = await data.Log.BeginRewriteAsync(firstSegment, token);
        await using IndexReplacement replacement = data.Index.BeginReplacement(rewrite.FirstLsn);
        var cycle = new CompactionCycle(rewrite, replacement, maintenance.FreezeRules(rewrite.FirstLsn), lastLsn);
        if (!await CopyAsync(cycle, throttle, token))
        {
            return new CompactionResult(PeerError.Corrupt);
        }

        await rewrite.SealAsync(token);
        await replacement.CompleteAsync(cycle.CompactedThrough, token);
        // In interval mode a power cut could still lose a delete whose blob this cycle has dropped.
        await data.SyncLogAsync(token);
        token.ThrowIfCancellationRequested();
        await SwitchAsync(cycle);
        services.Deleted.OnDropped(cycle.BytesDropped);
        return cycle.ToResult();
    }

    /// <summary>Commits the cycle. After a fault here, only the next opening shows which state is durable.</summary>
    private async ValueTask SwitchAsync(CompactionCycle cycle)
    {
        // A full disk refuses the commit without any effect, and the caller handles that.
        try
        {
            await cycle.Rewrite.CommitAsync(cycle.CompactedThrough, CancellationToken.None);
        }
        catch (IOException fault) when (fault is not DiskFullException)
        {
            throw Uncommitted(fault);
        }

        try
        {
            cycle.Replacement.Commit();
            await cycle.Rewrite.ReleaseSourcesAsync(CancellationToken.None);
            await cycle.Replacement.DropReplacedAsync(CancellationToken.None);
        }
        catch (IOException fault)
        {
            throw Uncommitted(fault);
        }
    }

    // Wraps the fault, so that a full disk also fails the store.
    private static IOException Uncommitted(IOException fault) =>
        new($"A compaction could not be completed: {fault.Message}", fault);

    /// <summary>
    /// Finds the first sealed segment of a range and the last LSN that can be compacted with it. The run stops at the
    /// range's end, an excluded segment or the tail. Returns null if the run is empty.
    /// </summary>
    private (uint First, long LastLsn)? FindSources(CompactionRange range)
    {
        IReadOnlySet<uint> excluded = maintenance.State.Excluded;
        uint? first = null;
        long lastLsn = 0;
        foreach (LogSegmentState segment in data.Log.Segments)
        {
            if (segment.LastLsn < segment.FirstLsn)
            {
                // The segment has no records.
                continue;
            }

            bool isIn = segment.LastLsn >= range.FirstLsn && segment.FirstLsn <= range.LastLsn;
            if (!isIn && first is null)
            {
                continue;
            }

            if (!isIn || segment.IsTail || excluded.Contains(segment.Number))
            {
                break;
            }

            first ??= segment.Number;
            lastLsn = Math.Min(segment.LastLsn, range.LastLsn);
        }

        return first is { } number ? (number, lastLsn) : null;
    }

    /// <summary>
    /// Copies records until the range ends or the target is full. At a damaged header it excludes the segment and
    /// returns false.
    /// </summary>
    private async ValueTask<bool> CopyAsync(
        CompactionCycle cycle, CompactionThrottle? throttle, CancellationToken token)
    {
        while (cycle.CompactedThrough < cycle.LastLsn)
        {
            cycle.Batch.Clear();
            long covered = await data.Index.CollectSinceAsync(
                cycle.CompactedThrough, MaintenanceRunner.EntriesPerBatch, cycle.Batch, token);
            Invariant.Check(covered > cycle.CompactedThrough);
            foreach (IndexEntry entry in cycle.Batch)
            {
                token.ThrowIfCancellationRequested();
                if (entry.Lsn > cycle.LastLsn)
                {
                    break;
                }

                CopyOutcome outcome = await CopyOneAsync(cycle, entry, throttle, token);
                if (outcome != CopyOutcome.Done)
                {
                    return outcome == CopyOutcome.TargetFull;
                }

                cycle.CompactedThrough = entry.Lsn;
            }

            cycle.CompactedThrough = Math.Min(covered, cycle.LastLsn);
        }

        return true;
    }

    private async ValueTask<CopyOutcome> CopyOneAsync(
        CompactionCycle cycle, IndexEntry entry, CompactionThrottle? throttle, CancellationToken token)
    {
        if (await DecideAsync(cycle, entry, token) != CompactionDecision.Keep)
        {
            cycle.Dropped++;
            cycle.BytesDropped += entry.SizeBytes;
            await MaintenanceRunner.SpendAsync(throttle, IndexEntry.EncodedLength, token);
            return CopyOutcome.Done;
        }

        RewrittenRecord? copied;
        try
        {
            copied = await cycle.Rewrite.TryCopyAsync(entry.Position, token);
        }
        catch (CorruptRecordException damage)
        {
            Exclude(entry, damage.Message);
            return CopyOutcome.Damaged;
        }

        if (copied is not { } record)
        {
            return OnTargetFull(cycle, entry);
        }

        if (record.IsDamaged)
        {
            cycle.Damaged++;
            maintenance.ReportDamage(entry, "a part of the record fails its checksum");
        }

        await cycle.Replacement.AddAsync(entry with { Position = record.Position }, token);
        long bytes = entry.SizeBytes + MaintenanceRunner.RecordOverheadBytes;
        cycle.Kept++;
        cycle.BytesCopied += bytes;
        services.Metrics.Copied(services.Disk, bytes);
        await MaintenanceRunner.SpendAsync(throttle, bytes, token);
        return CopyOutcome.Done;
    }

    private CopyOutcome OnTargetFull(CompactionCycle cycle, in IndexEntry entry)
    {
        if (cycle.Kept == 0)
        {
            // The record was written when segments were larger.
            Exclude(entry, "a record does not fit a segment of the present size");
            return CopyOutcome.Damaged;
        }

        cycle.CompactedThrough = entry.Lsn - 1;
        return CopyOutcome.TargetFull;
    }

    /// <summary>
    /// Decides whether to keep a record. Dropping content is confirmed under the blob's lock: an undelete is either
    /// visible here, or runs later and finds the retention expired by the same clock.
    /// </summary>
    private async ValueTask<CompactionDecision> DecideAsync(
        CompactionCycle cycle, IndexEntry entry, CancellationToken token)
    {
        CompactionDecision result = await ApplyFilterAsync(cycle, entry, token);
        if (result == CompactionDecision.Keep || entry.Kind != StoreRecordKind.Put)
        {
            return result;
        }

        await blobLocks.EnterAsync(entry.Id);
        try
        {
            return await ApplyFilterAsync(cycle, entry, token);
        }
        finally
        {
            blobLocks.Exit(entry.Id);
        }
    }

    private async ValueTask<CompactionDecision> ApplyFilterAsync(
        CompactionCycle cycle, IndexEntry entry, CancellationToken token)
    {
        cycle.Records.Clear();
        await data.Index.FindAllAsync(entry.Id, cycle.Records, token);
        Invariant.Check(cycle.Records.Count > 0);
        return CompactionFilter.Decide(entry, cycle.Records, cycle.Rules);
    }

    private void Exclude(in IndexEntry entry, string reason)
    {
        if (maintenance.State.Exclude(entry.Position.Segment, data.Log.Segments.Select(s => s.Number)))
        {
            maintenance.ReportDamage(entry, reason);
            Log.SegmentExcluded(services.Logger, services.Name, entry.Position.Segment, entry.Lsn, reason);
        }
    }

    /// <summary>Sums the sealed segments up to an LSN, so concurrent appends do not count.</summary>
    private long UsedBytesUpTo(long lsn) =>
        data.Log.Segments.Where(s => s.FirstLsn <= lsn && !s.IsTail).Sum(s => s.UsedBytes);

    private CompactionResult OnCompacted(CompactionResult result, long freed, TimeSpan duration)
    {
        Volatile.Write(ref _noRoomToCompact, 0);
        maintenance.State.Compacted(services.Time.GetUtcNow());
        services.Metrics.Reclaimed(services.Disk, Math.Max(0, freed));
        services.Metrics.Compacted(services.Disk, duration);
        Log.Compacted(
            services.Logger, services.Name, result.CompactedThrough, result.RecordsKept, result.RecordsDropped, freed);
        seal.Refresh();
        return result with { BytesFreed = freed };
    }

    private enum CopyOutcome
    {
        Done,
        TargetFull,
        Damaged,
    }

    /// <summary>The progress of one cycle. Not thread safe.</summary>
    private sealed class CompactionCycle(
        ILogRewrite rewrite, IndexReplacement replacement, CompactionRules rules, long lastLsn)
    {
        public ILogRewrite Rewrite => rewrite;

        public IndexReplacement Replacement => replacement;

        public CompactionRules Rules => rules;

        /// <summary>The end of the range to compact.</summary>
        public long LastLsn => lastLsn;

        public List<IndexEntry> Batch { get; } = [];

        public List<IndexEntry> Records { get; } = [];

        public long CompactedThrough { get; set; } = rewrite.FirstLsn - 1;

        public long Kept { get; set; }

        public long Dropped { get; set; }

        public long Damaged { get; set; }

        public long BytesCopied { get; set; }

        public long BytesDropped { get; set; }

        public CompactionResult ToResult() => new(
            PeerError.None, CompactedThrough, CompactedThrough >= lastLsn, Kept, Dropped, BytesCopied, 0, Damaged);
    }
}
