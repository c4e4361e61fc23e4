using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Log;

/// <summary>The start of a scan: an existing record or the log's end.</summary>
internal readonly record struct TailStart(long Lsn, long Offset);

/// <param name="ProvenLsn">The newest record proven durable.</param>
internal readonly record struct TailScan(long End, long LastLsn, long ProvenLsn);

/// <summary>
/// Makes it safe to append after the last record of a recovered log: truncates the torn tail and rewrites data not
/// proven durable. Can be retried after a full disk. Not thread safe.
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

    /// <summary>The newest record known to be on disk, even before the repair.</summary>
    public long ProvenLsn => scan.ProvenLsn;

    /// <summary>Bytes past this offset do not belong to the log.</summary>
    public required long Keep { get; init; }

    /// <summary>The offset of the file's trailing zeros.</summary>
    public required long ZerosFrom { get; init; }

    /// <summary>All records are known to be durable.</summary>
    public required bool IsProven { get; init; }

    /// <exception cref="DiskFullException">There is no room. All records stay readable.</exception>
    public async ValueTask RunAsync(CancellationToken token)
    {
        Reserve();
        if (ZerosFrom > Keep && tail.File.LengthBytes > Keep)
        {
            // Records of the lost tail must not reappear after the records that replace it.
            logger.TailCut(tail.Path, End, ZerosFrom - End, LastLsn);
            tail.File.Truncate(Keep);
            Reserve();
        }

        if (!IsProven)
        {
            await RewriteAsync(token);
        }

        // A killed process may have left its last writes unsynced, and from now on they count as durable.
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
    /// Returns the size of the intact record with this LSN at this offset, or 0, and the durable LSN when it was
    /// written.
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
    /// A copied folder may have lost the reservation or share blocks with the original. Reserving is best effort:
    /// without it, appends may hit a full disk.
    /// </summary>
    private void Reserve()
    {
        // Some file systems consume all free space before the allocation fails.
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
    /// Rewrites in place the data not proven durable: the segment header and the records from the first unproven one,
    /// or from slightly before it.
    /// </summary>
    private async ValueTask RewriteAsync(CancellationToken token)
    {
        await CopyInPlaceAsync(0, SegmentHeader.Bytes, token);
        SegmentCursor near = tail.Nearest(scan.ProvenLsn + 1);
        TailStart from = near.Lsn > start.Lsn ? new TailStart(near.Lsn, near.Offset) : start;
        await CopyInPlaceAsync(from.Offset, scan.End, token);

        // If the kernel evicted a record after the scan, the rewrite copied the bytes on disk instead. The pages just
        // written stay cached until the sync.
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
