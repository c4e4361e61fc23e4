using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Log;

/// <summary>Where a scan starts: a record that is there or the log's end.</summary>
internal readonly record struct TailStart(long Lsn, long Offset);

/// <param name="ProvenLsn">The newest record that was durable for sure.</param>
internal readonly record struct TailScan(long End, long LastLsn, long ProvenLsn);

/// <summary>
/// Makes it safe to append behind the last record of a log that was found: cuts what a crash left behind it, and writes
/// what is not proven durable once more. It may be run again after a full disk. One user at a time.
/// </summary>
internal sealed class LogTailRepair(
    IDisk disk,
    string folder,
    AppendLogOptions options,
    ILogger logger,
    LogSegment tail,
    TailStart start,
    TailScan scan)
{
    private const int BlockBytes = 1024 * 1024;

    public long End => scan.End;

    public long LastLsn => scan.LastLsn;

    /// <summary>The newest record that is on the disk for sure, also before this has run.</summary>
    public long ProvenLsn => scan.ProvenLsn;

    /// <summary>What follows is no part of the log.</summary>
    public required long Keep { get; init; }

    /// <summary>From here on there are zeros alone.</summary>
    public required long ZerosFrom { get; init; }

    /// <summary>All records are known to be durable.</summary>
    public required bool IsProven { get; init; }

    /// <exception cref="DiskFullException">There is no room. All records stay readable.</exception>
    public async ValueTask RunAsync(CancellationToken token)
    {
        Reserve();
        if (ZerosFrom > Keep && tail.File.LengthBytes > Keep)
        {
            // Records of the lost tail must not come back to life behind the records that take its place.
            logger.TailCut(tail.Path, End, ZerosFrom - End, LastLsn);
            tail.File.Truncate(Keep);
            Reserve();
        }

        if (!IsProven)
        {
            await RewriteAsync(token);
        }

        // A killed process synced nothing of what it wrote last; from here on it counts as durable.
        await tail.File.SyncAsync(token);
        await disk.SyncDirectoryAsync(folder, token);
    }

    public static async ValueTask<TailScan> ScanAsync(LogSegment tail, TailStart start, CancellationToken token)
    {
        (long lsn, long offset) = (start.Lsn, start.Offset);
        long proven = lsn - 1;
        using var reader = new SegmentReader(tail.File, BlockBytes);
        while (true)
        {
            (long size, long durable) = await MeasureAsync(reader, tail, offset, lsn, token);
            if (size == 0)
            {
                return new TailScan(offset, lsn - 1, proven);
            }

            proven = Math.Max(proven, durable);
            tail.Mark(new SegmentCursor(lsn, (uint)offset, (uint)(lsn - tail.FirstLsn)));
            offset += size;
            lsn++;
        }
    }

    /// <summary>
    /// The size of the intact record of this LSN at this offset, or 0; and the newest LSN that was durable before it.
    /// </summary>
    private static async ValueTask<(long Size, long DurableLsn)> MeasureAsync(
        SegmentReader reader, LogSegment tail, long offset, long lsn, CancellationToken token)
    {
        if (offset + RecordCodec.HeaderBytes > tail.SizeBytes)
        {
            return default;
        }

        ReadOnlyMemory<byte> framed = await reader.ReadAsync(offset, RecordCodec.HeaderBytes, token);
        if (!RecordCodec.TryRead(
                framed.Span, tail.Identity, (uint)offset, out LogRecordHeader header, out long durable)
            || header.Lsn != lsn || header.Kind == RecordCodec.MarkKind)
        {
            return default;
        }

        long size = RecordCodec.SizeOf(header.Lengths);
        if (offset + size > tail.SizeBytes)
        {
            return default;
        }

        ReadOnlyMemory<byte> record = await reader.ReadAsync(offset, (int)size, token);
        return record.Length == size && RecordCodec.PartsAreIntact(header, record.Span) ? (size, durable) : default;
    }

    /// <summary>
    /// A copy of the folder may have lost the reservation, or share its blocks with the original. The space is a
    /// comfort, not a promise: without it appends may meet the full disk themselves.
    /// </summary>
    private void Reserve()
    {
        // Some file systems take all there is before they find that to be too little.
        if (!options.Preallocate || disk.FreeBytes < tail.SizeBytes)
        {
            return;
        }

        try
        {
            tail.File.Preallocate(tail.SizeBytes);
        }
        catch (DiskFullException full)
        {
            logger.NotReserved(full, tail.Path);
        }
    }

    /// <summary>
    /// Writes what is not proven durable over itself: the segment's header and the records from the first unproven one
    /// on, or from a few before it.
    /// </summary>
    private async ValueTask RewriteAsync(CancellationToken token)
    {
        await CopyInPlaceAsync(0, SegmentHeader.Bytes, token);
        SegmentCursor near = tail.Nearest(scan.ProvenLsn + 1);
        TailStart from = near.Lsn > start.Lsn ? new TailStart(near.Lsn, near.Offset) : start;
        await CopyInPlaceAsync(from.Offset, scan.End, token);

        // The system may have dropped a record from its cache after the scan; then the disk's bytes were copied. What
        // has been written now stays until the sync.
        TailScan again = await ScanAsync(tail, from, token);
        if (again.End != scan.End || again.LastLsn != scan.LastLsn)
        {
            throw new IOException(
                $"Segment {tail.Path} changed while it was read: record {again.LastLsn + 1} is not on the disk.");
        }
    }

    private async ValueTask CopyInPlaceAsync(long from, long to, CancellationToken token)
    {
        using var reader = new SegmentReader(tail.File, BlockBytes);
        while (from < to)
        {
            ReadOnlyMemory<byte> block = await reader.ReadAsync(from, (int)Math.Min(BlockBytes, to - from), token);
            if (block.IsEmpty)
            {
                throw tail.Corrupt(from, "the file ended while it was read");
            }

            await tail.File.WriteAsync(from, [block], token);
            from += block.Length;
        }
    }
}
