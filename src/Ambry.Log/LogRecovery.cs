using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Log;

/// <summary>The result of recovery: the live segments, of which the last is the tail.</summary>
/// <param name="NextCompacted">The number of the next segment a rewrite makes.</param>
/// <param name="SyncedLsn">The newest record known to be on disk.</param>
/// <param name="Repair">A repair deferred by a full disk. It must run before the first append.</param>
internal sealed record RecoveredLog(
    Guid LogId,
    LiveSegment[] Segments,
    LogManifest? Manifest,
    uint NextCompacted,
    SegmentPool Pool,
    long TailOffset,
    long LastLsn,
    long SyncedLsn,
    LogTailRepair? Repair)
{
    public LogSegment Tail => Segments[^1].Segment;
}

/// <summary>
/// Finds the end of a log from its content and makes it safe to append there. Only the newest segment can have an
/// unsynced tail, since each is synced before the next is created. A bad record there is a torn write or damage. A
/// later record, written after the bad one became durable, proves damage. Without that proof no record from the bad one
/// on was acknowledged as durable, and the tail is truncated.
/// </summary>
/// <remarks>
/// A readable record may not be on disk, even after another sync: a failed sync leaves its pages cached and marked
/// clean. Recovery therefore rewrites all data that no record, mark or hint proves durable. If the disk is too full for
/// that, the log opens read-only and finishes the repair later.
/// </remarks>
internal sealed class LogRecovery(
    IDisk disk, string folder, AppendLogOptions options, LogRecoveryHint? hint, ILogger logger)
{
    private const int BlockBytes = 1024 * 1024;

    public async ValueTask<RecoveredLog> RunAsync(CancellationToken token)
    {
        var segments = new SegmentRecovery(disk, folder, options.IsNeverTruncated, logger)
        {
            // An interrupted erasure is about to write into sealed segments.
            Known = disk.FileExists($"{folder}/{EraseJournal.FileName}") ? SealedHeaders.None : options.Sealed,
        };
        bool done = false;
        try
        {
            LogManifest? manifest = await segments.RunAsync(token);
            bool isNew = segments.Count == 0;
            if (isNew)
            {
                segments.Add(await StartAsync(token));
            }

            LiveSegment[] live = segments.Live();
            CheckSealed(live[^1].Segment, segments.NextCompacted);
            if (await new RecordEraser(disk, folder).ReplayAsync(live, token) is var erased and > 0)
            {
                logger.ErasedAgain(folder, erased);
            }

            LogTailRepair tail = await ExamineTailAsync(live[^1].Segment, isNew, token);
            bool isWritable = await TryRepairAsync(tail, token);
            var pool = new SegmentPool(disk, folder, options);
            await pool.FillAsync(live);
            done = true;
            logger.Opened(folder, live.Length, live[0].FirstLsn, tail.LastLsn);
            return new RecoveredLog(
                live[^1].Segment.LogId,
                live,
                manifest,
                segments.NextCompacted,
                pool,
                tail.End,
                tail.LastLsn,
                isWritable ? tail.LastLsn : tail.ProvenLsn,
                isWritable ? null : tail);
        }
        finally
        {
            if (!done)
            {
                segments.ReleaseAll();
            }
        }
    }

    /// <summary>A log that was rolled back would give the numbers of copied headers to other segments.</summary>
    private void CheckSealed(LogSegment tail, uint nextCompacted)
    {
        if (options.Sealed.Numbers.Any(
            number => number >= (number < LogSegmentState.FirstCompactedNumber ? tail.Number : nextCompacted)))
        {
            throw tail.Corrupt(0, "the log is older than the copies of its headers");
        }
    }

    private async ValueTask<LogSegment> StartAsync(CancellationToken token)
    {
        disk.CreateDirectory(folder);
        // The folder's directory entry is durable once its parents are synced.
        for (int cut = folder.LastIndexOf('/'); cut > 0; cut = folder.LastIndexOf('/', cut - 1))
        {
            await disk.SyncDirectoryAsync(folder[..cut], token);
        }

        await disk.SyncDirectoryAsync("", token);
        SegmentHeader header = new(options.Ids.NextId(), 0, options.FirstSegmentBytesOn(disk), options.FirstLsn);
        return await SegmentFiles.CreateAsync(disk, folder, header, options.Preallocate, null, token);
    }

    /// <summary>Finds the end without writing, so that a damaged log stays unchanged for repair.</summary>
    private async ValueTask<LogTailRepair> ExamineTailAsync(LogSegment tail, bool isNew, CancellationToken token)
    {
        TailStart start = StartOf(tail);
        TailScan scan = await LogTailRepair.ScanAsync(tail, start, token);
        (long end, long last) = (scan.End, scan.LastLsn);
        CheckHint(tail, end, last);
        long zerosFrom = await CheckForDamageAsync(tail, end, last + 1, token);
        bool marked = await IsMarkedAsync(tail, end, last + 1, token);
        return new LogTailRepair(disk, folder, options, logger, tail, start, scan)
        {
            Keep = marked ? end + RecordCodec.HeaderBytes : end,
            ZerosFrom = zerosFrom,
            IsProven = marked || isNew,
        };
    }

    /// <summary>Returns false if the disk is full; the repair then stays pending.</summary>
    private async ValueTask<bool> TryRepairAsync(LogTailRepair tail, CancellationToken token)
    {
        try
        {
            await tail.RunAsync(token);
            return true;
        }
        catch (DiskFullException full) when (!full.IsOfSync)
        {
            logger.OpenedForReading(full, folder);
            return false;
        }
    }

    private TailStart StartOf(LogSegment tail) =>
        hint is { } known && known.Position.Segment == tail.Number
            ? new TailStart(known.Lsn, known.Position.Offset)
            : new TailStart(tail.FirstLsn, SegmentHeader.Bytes);

    private static async ValueTask<bool> IsMarkedAsync(LogSegment tail, long end, long lsn, CancellationToken token)
    {
        var bytes = new byte[RecordCodec.HeaderBytes];
        int read = await SegmentRecovery.ReadFullyAsync(tail.File, end, bytes, token);
        return RecordCodec.TryRead(bytes.AsSpan(0, read), tail.Identity, (uint)end, out LogRecordHeader header, out _)
            && header.Kind == RecordCodec.MarkKind && header.Lsn == lsn;
    }

    /// <summary>
    /// Searches past the end for a record that was written after the missing record became durable. Returns the offset
    /// of the file's trailing zeros.
    /// </summary>
    private static async ValueTask<long> CheckForDamageAsync(
        LogSegment tail, long end, long lsn, CancellationToken token)
    {
        long zerosFrom = end;
        using var reader = new SegmentReader(tail.File, BlockBytes);
        for (long offset = end; ; offset += RecordCodec.Alignment)
        {
            ReadOnlyMemory<byte> framed = await reader.ReadAsync(offset, RecordCodec.HeaderBytes, token);
            bool isLast = framed.Length < RecordCodec.HeaderBytes;
            int taken = isLast ? framed.Length : RecordCodec.Alignment;
            if (framed.Span[..taken].ContainsAnyExcept((byte)0))
            {
                zerosFrom = offset + taken;
            }

            if (isLast)
            {
                return zerosFrom;
            }

            if (RecordCodec.TryRead(
                    framed.Span, tail.Identity, (uint)offset, out LogRecordHeader found, out long durable)
                && durable >= lsn)
            {
                throw tail.Corrupt(
                    end, $"record {lsn} is damaged, record {found.Lsn} at {offset} was written after it");
            }
        }
    }

    /// <summary>A record in a compacted segment precedes the tail, so its position does not bound the end.</summary>
    private void CheckHint(LogSegment tail, long end, long last)
    {
        if (hint is { } known
            && (last < known.Lsn
                || (known.Position.Segment < LogSegmentState.FirstCompactedNumber
                    && known.Position.CompareTo(new LogPosition(tail.Number, (uint)end)) > 0)))
        {
            throw tail.Corrupt(end, $"the log ends at record {last}, but {known.Lsn} was durable");
        }
    }
}
