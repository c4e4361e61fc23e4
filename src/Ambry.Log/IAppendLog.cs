using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// One append-only log: numbered segments in one folder. A record never spans two segments. One append
/// loop writes and syncs for all concurrent appenders. Thread safe.
/// </summary>
/// <remarks>
/// A failed write or sync fails the append and all later ones with the same <see cref="IOException"/>. Only reopening
/// the log determines the state on disk.
/// </remarks>
public interface IAppendLog : IAsyncDisposable
{
    /// <summary>The highest LSN that is durable under the log's mode; 0 in an empty log.</summary>
    long DurableLsn { get; }

    /// <summary>
    /// The highest LSN that survives a power cut in any mode; at most <see cref="DurableLsn"/>. Later records may be
    /// lost and their LSNs assigned again.
    /// </summary>
    long SyncedLsn { get; }

    /// <summary>The oldest LSN still held; <see cref="DurableLsn"/> + 1 when none is.</summary>
    long FirstLsn { get; }

    /// <summary>Bytes of records, headers and wasted segment tails, over all segments.</summary>
    long UsedBytes { get; }

    /// <summary>
    /// The live segments, oldest first, the tail last. Their ranges cover every live record; between and within them
    /// LSNs may be missing where a rewrite dropped records.
    /// </summary>
    IReadOnlyList<LogSegmentState> Segments { get; }

    /// <summary>
    /// Appends a record; completes when it is durable by the log's mode. The queue is bounded: a full one waits.
    /// </summary>
    /// <exception cref="ArgumentException">The record is larger than a segment holds.</exception>
    /// <exception cref="IOException">The disk failed; the outcome is unknown.</exception>
    ValueTask<AppendedRecord> AppendAsync(LogAppend record, CancellationToken token);

    /// <summary>
    /// Completes when all previously submitted records are on disk, also in <see cref="DurabilityMode.Interval"/>. In
    /// the other modes it only waits for pending appends.
    /// </summary>
    /// <exception cref="IOException">The disk failed; it is unknown which records are durable.</exception>
    ValueTask SyncAsync(CancellationToken token);

    /// <summary>Reads and verifies the header at a position.</summary>
    /// <exception cref="CorruptRecordException">No valid record is there.</exception>
    /// <exception cref="SegmentGoneException">The segment has been rewritten or truncated.</exception>
    ValueTask<LogRecordHeader> ReadHeaderAsync(LogPosition position, CancellationToken token);

    /// <summary>
    /// Fills <paramref name="destination"/> from the start of a record in one read. Suits small records and the first
    /// parts of large ones. Reads fewer bytes only at the end of the segment.
    /// </summary>
    /// <param name="destination">At least 64 bytes, the length of a header.</param>
    /// <exception cref="CorruptRecordException">No valid record is there.</exception>
    /// <exception cref="SegmentGoneException">The segment has been rewritten or truncated.</exception>
    ValueTask<LogRecordStart> ReadStartAsync(LogPosition position, Memory<byte> destination, CancellationToken token);

    /// <summary>
    /// Reads one whole part and verifies its CRC-32C. <paramref name="destination"/> is exactly its length.
    /// </summary>
    /// <exception cref="CorruptRecordException">The bytes fail the checksum.</exception>
    ValueTask ReadPartAsync(
        LogPosition position, LogRecordHeader header, int part, Memory<byte> destination, CancellationToken token);

    /// <summary>
    /// Reads a range of a part without verifying it: for an owner that keeps finer checksums. Fills
    /// <paramref name="destination"/>.
    /// </summary>
    ValueTask ReadPartRangeAsync(
        LogPosition position,
        LogRecordHeader header,
        int part,
        int offsetInPart,
        Memory<byte> destination,
        CancellationToken token);

    /// <summary>
    /// Pins the segment of a position while the caller needs its file. Reads through the file are not verified.
    /// </summary>
    /// <exception cref="SegmentGoneException">The segment has been rewritten or truncated.</exception>
    LogHold Hold(LogPosition position);

    SealedHeaders CopySealedHeaders();

    /// <summary>Makes the checks that <see cref="AppendLogOptions.Sealed"/> has deferred, if the segment is live.
    /// </summary>
    /// <exception cref="CorruptRecordException">The file is damaged, or is another segment.</exception>
    ValueTask CheckSealedAsync(uint segment, CancellationToken token);

    /// <summary>
    /// Reads all live records in order, from an LSN up to the current durable LSN. Verifies the parts, and that LSNs
    /// have gaps only where a rewrite dropped records. Returned memory is valid until the next iteration.
    /// </summary>
    /// <exception cref="CorruptRecordException">A record is damaged or missing.</exception>
    IAsyncEnumerable<LogRecord> ReadFromAsync(long lsn, CancellationToken token);

    /// <summary>
    /// Starts a new segment, so that the current tail can be rewritten. May use the headroom kept for deletes and
    /// compaction. Does nothing if the tail is empty. The new segment is as small as the first of a new log.
    /// </summary>
    /// <exception cref="LogFullException">There is no space for a segment; the log is unchanged.</exception>
    ValueTask SealTailAsync(CancellationToken token);

    /// <summary>
    /// Deletes the segments whose records are all below <paramref name="lsn"/>; never the newest one.
    /// </summary>
    ValueTask TruncateBelowAsync(long lsn, CancellationToken token);

    /// <summary>
    /// Starts a rewrite at the live records of a sealed segment. One rewrite runs at a time; appends, rolls and reads
    /// continue concurrently.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another rewrite is running, or the segment is the tail.</exception>
    /// <exception cref="SegmentGoneException">No live segment has this number.</exception>
    ValueTask<ILogRewrite> BeginRewriteAsync(uint segment, CancellationToken token);

    /// <summary>
    /// Overwrites parts 1 to 3 of records in sealed segments with zeros and changes the records' kind. Part 0 is kept.
    /// The erasure is durable on return and atomic across a crash.
    /// </summary>
    /// <exception cref="SegmentGoneException">A record's segment has been rewritten or truncated; nothing was
    /// done.</exception>
    /// <exception cref="CorruptRecordException">A header is damaged; nothing was done.</exception>
    /// <exception cref="InvalidOperationException">A rewrite is running, or a record is in the tail; nothing was
    /// done.</exception>
    /// <exception cref="DiskFullException">Nothing was done; the log stays usable.</exception>
    ValueTask EraseAsync(IReadOnlyList<LogPosition> records, byte erasedKind, CancellationToken token);
}

/// <summary>The LSN and position of a durable record.</summary>
public readonly record struct AppendedRecord(long Lsn, LogPosition Position);

/// <summary>One record with its parts, read back and verified.</summary>
public sealed record LogRecord(
    LogRecordHeader Header,
    LogPosition Position,
    ReadOnlyMemory<byte> Part0,
    ReadOnlyMemory<byte> Part1,
    ReadOnlyMemory<byte> Part2,
    ReadOnlyMemory<byte> Part3);
