using System.Runtime.CompilerServices;

namespace Ambry.Log;

/// <summary>Reads and verifies durable records in LSN order. It never waits for the append loop.</summary>
internal sealed class LogScanner(LogSegmentSet segments, AppendLoop loop, SegmentEditor editor)
{
    private const int ReadAheadBytes = 1024 * 1024;
    private const int SkipBlockBytes = 64 * 1024;

    public async IAsyncEnumerable<LogRecord> ReadFromAsync(
        long lsn, [EnumeratorCancellation] CancellationToken token)
    {
        long last = loop.DurableLsn;
        ThrowIfTruncated(lsn, editor.TruncatedBelow);
        for (long next = lsn; next <= last;)
        {
            ThrowIfTruncated(next, editor.TruncatedBelow);
            LiveSegment live = segments.AcquireFor(next) ?? throw new ObjectDisposedException(nameof(AppendLog));
            try
            {
                long end = Math.Min(last, live.LastLsn);
                SegmentCursor cursor = await FindAsync(live, Math.Max(next, live.FirstLsn), token);
                using var reader = new SegmentReader(live.Segment.File, ReadAheadBytes);
                // A scan of a whole segment runs to its very end, because only the end reveals missing records.
                while (!IsAtEnd(live, cursor) && (cursor.Lsn <= end || end == live.LastLsn))
                {
                    LogRecord record = await ReadRecordAsync(reader, live, cursor, token);
                    if (record.Header.Lsn > end)
                    {
                        break;
                    }

                    live.Segment.Mark(cursor with { Lsn = record.Header.Lsn });
                    cursor = cursor.After(record.Header);
                    yield return record;
                }

                next = live.IsTail ? last + 1 : live.LastLsn + 1;
            }
            finally
            {
                live.Segment.Release();
            }
        }
    }

    private static void ThrowIfTruncated(long lsn, long floor)
    {
        if (lsn < floor)
        {
            throw new ArgumentOutOfRangeException(nameof(lsn), lsn, $"The log starts at {floor}.");
        }
    }

    /// <summary>Finds the first record at or above an LSN by following the headers from the nearest mark.</summary>
    private async ValueTask<SegmentCursor> FindAsync(LiveSegment live, long lsn, CancellationToken token)
    {
        SegmentCursor cursor = live.Segment.Nearest(lsn);
        using var reader = new SegmentReader(live.Segment.File, SkipBlockBytes);
        while (cursor.Lsn < lsn && !IsAtEnd(live, cursor))
        {
            LogRecordHeader header = await ReadHeaderAsync(reader, live, cursor, token);
            if (header.Lsn >= lsn)
            {
                break;
            }

            live.Segment.Mark(cursor with { Lsn = header.Lsn });
            cursor = cursor.After(header);
        }

        return cursor;
    }

    /// <summary>Returns whether no live record follows. A compacted segment's record count must then match.</summary>
    private static bool IsAtEnd(LiveSegment live, SegmentCursor cursor)
    {
        if (!live.IsCompacted)
        {
            return cursor.Lsn > live.LastLsn;
        }

        return cursor.Offset >= live.EndOffset
            && (cursor.Offset == live.EndOffset && cursor.Ordinal == live.Records
                ? true
                : throw live.Segment.Corrupt(cursor.Offset, $"{cursor.Ordinal} records instead of {live.Records}"));
    }

    private async ValueTask<LogRecordHeader> ReadHeaderAsync(
        SegmentReader reader, LiveSegment live, SegmentCursor cursor, CancellationToken token)
    {
        if (await TryReadHeaderAsync(reader, live, cursor, token) is { } header)
        {
            return header;
        }

        await PrepareRetryAsync(reader);
        return await TryReadHeaderAsync(reader, live, cursor, token)
            ?? throw live.Segment.Corrupt(cursor.Offset, $"record {cursor.Lsn} is missing or its header is damaged");
    }

    private static async ValueTask<LogRecordHeader?> TryReadHeaderAsync(
        SegmentReader reader, LiveSegment live, SegmentCursor cursor, CancellationToken token)
    {
        ReadOnlyMemory<byte> bytes = await reader.ReadAsync(cursor.Offset, RecordCodec.HeaderBytes, token);
        return RecordCodec.TryRead(
                bytes.Span, live.Segment.Identity, cursor.Offset, out LogRecordHeader header, out _)
            && (live.IsCompacted
                ? header.Lsn >= cursor.Lsn && header.Lsn <= live.LastLsn
                : header.Lsn == cursor.Lsn)
            && header.Kind != RecordCodec.MarkKind
            && cursor.Offset + RecordCodec.SizeOf(header.Lengths) <= live.LimitOffset
            ? header
            : null;
    }

    private async ValueTask<LogRecord> ReadRecordAsync(
        SegmentReader reader, LiveSegment live, SegmentCursor cursor, CancellationToken token)
    {
        LogRecordHeader header = await ReadHeaderAsync(reader, live, cursor, token);
        if (await TryReadPartsAsync(reader, live, cursor, header, token) is { } record)
        {
            return record;
        }

        await PrepareRetryAsync(reader);
        header = await ReadHeaderAsync(reader, live, cursor, token);
        return await TryReadPartsAsync(reader, live, cursor, header, token)
            ?? throw live.Segment.Corrupt(cursor.Offset, $"record {header.Lsn} fails its checksum");
    }

    private static async ValueTask<LogRecord?> TryReadPartsAsync(
        SegmentReader reader, LiveSegment live, SegmentCursor cursor, LogRecordHeader header, CancellationToken token)
    {
        int size = (int)RecordCodec.SizeOf(header.Lengths);
        ReadOnlyMemory<byte> bytes = await reader.ReadAsync(cursor.Offset, size, token);
        if (bytes.Length < size || !RecordCodec.PartsAreIntact(header, bytes.Span))
        {
            return null;
        }

        ReadOnlyMemory<byte> Part(int part) => bytes.Slice(
            (int)RecordCodec.OffsetOf(header.Lengths, part), RecordCodec.LengthOf(header.Lengths, part));
        return new LogRecord(
            header, new LogPosition(live.Number, cursor.Offset), Part(0), Part(1), Part(2), Part(3));
    }

    /// <summary>A record that looks damaged may be half erased. Waits for the erasure and drops the buffer.</summary>
    private async ValueTask PrepareRetryAsync(SegmentReader reader)
    {
        await editor.WaitForIdleAsync();
        reader.Forget();
    }
}
