using Ambry.Protocol;

namespace Ambry.Log;

/// <summary>Reads records by position. It takes no lock and never waits for the append loop.</summary>
internal sealed class LogReader(LogSegmentSet segments, SegmentEditor editor)
{
    public async ValueTask<LogRecordHeader> ReadHeaderAsync(LogPosition position, CancellationToken token)
    {
        LogSegment segment = Acquire(position);
        try
        {
            var bytes = new byte[RecordCodec.HeaderBytes];
            await FillAsync(segment, position.Offset, bytes, token);
            return RecordCodec.TryRead(bytes, segment.Identity, position.Offset, out LogRecordHeader header, out _)
                && header.Kind != RecordCodec.MarkKind
                ? header
                : throw segment.Corrupt(position.Offset, "no valid record header");
        }
        finally
        {
            segment.Release();
        }
    }

    public async ValueTask<LogRecordStart> ReadStartAsync(
        LogPosition position, Memory<byte> destination, CancellationToken token)
    {
        LogSegment segment = Acquire(position);
        try
        {
            int count = 0;
            for (int read = 1; read > 0 && count < destination.Length; count += read)
            {
                read = await segment.File.ReadAsync(position.Offset + count, destination[count..], token);
            }

            ReadOnlyMemory<byte> bytes = destination[..count];
            return RecordCodec.TryRead(
                    bytes.Span, segment.Identity, position.Offset, out LogRecordHeader header, out _)
                && header.Kind != RecordCodec.MarkKind
                ? new LogRecordStart(header, position, bytes)
                : throw segment.Corrupt(position.Offset, "no valid record header");
        }
        finally
        {
            segment.Release();
        }
    }

    public async ValueTask ReadPartAsync(
        LogPosition position, LogRecordHeader header, int part, Memory<byte> destination, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(
            destination.Length, RecordCodec.LengthOf(header.Lengths, part), nameof(destination));
        LogSegment segment = Acquire(position);
        try
        {
            await FillAsync(segment, position.Offset + RecordCodec.OffsetOf(header.Lengths, part), destination, token);
            if (Crc32C.Compute(destination.Span) != RecordCodec.ChecksumOf(header.Checksums, part))
            {
                throw segment.Corrupt(position.Offset, $"part {part} of record {header.Lsn} fails its checksum");
            }
        }
        finally
        {
            segment.Release();
        }
    }

    public async ValueTask ReadPartRangeAsync(
        LogPosition position,
        LogRecordHeader header,
        int part,
        int offsetInPart,
        Memory<byte> destination,
        CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offsetInPart);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            (long)offsetInPart + destination.Length, RecordCodec.LengthOf(header.Lengths, part), nameof(destination));
        LogSegment segment = Acquire(position);
        try
        {
            long start = position.Offset + RecordCodec.OffsetOf(header.Lengths, part) + offsetInPart;
            await FillAsync(segment, start, destination, token);
        }
        finally
        {
            segment.Release();
        }
    }

    public LogHold Hold(LogPosition position)
    {
        LogSegment segment = Acquire(position);
        LogHold? hold = null;
        try
        {
            hold = new LogHold(segment);
            return hold;
        }
        finally
        {
            if (hold is null)
            {
                segment.Release();
            }
        }
    }

    public async ValueTask CheckSealedAsync(uint number, CancellationToken token)
    {
        if (Array.Find(segments.Live, one => one.Number == number) is not { } live || !live.Segment.TryAcquire())
        {
            return;
        }

        try
        {
            var bytes = new byte[SegmentHeader.Bytes];
            await FillAsync(live.Segment, 0, bytes, token);
            if (!SegmentHeader.TryRead(bytes, out SegmentHeader header) || header != live.Segment.Header
                || live.Segment.File.LengthBytes < live.EndOffset)
            {
                throw live.Segment.Corrupt(0, "the file is not the segment that was sealed");
            }
        }
        finally
        {
            live.Segment.Release();
        }
    }

    public static async ValueTask FillAsync(
        LogSegment segment, long offset, Memory<byte> destination, CancellationToken token)
    {
        for (int count = 0; count < destination.Length;)
        {
            int read = await segment.File.ReadAsync(offset + count, destination[count..], token);
            if (read == 0)
            {
                throw segment.Corrupt(offset + count, "the file ends within a record");
            }

            count += read;
        }
    }

    private LogSegment Acquire(LogPosition position) =>
        segments.Acquire(position.Segment) ?? throw editor.Absent(position);
}
