using System.Runtime.CompilerServices;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>An intact record of a segment's file.</summary>
internal readonly record struct FoundRecord(uint Segment, uint Offset, LogRecordHeader Header)
{
    /// <summary>Equal for a record and its copy in a compacted segment, even if only one of them is erased.</summary>
    public (long Lsn, uint Checksum) Identity => (Header.Lsn, Header.Checksums.Part0);

    public int SizeBytes => (int)RecordCodec.SizeOf(Header.Lengths);
}

/// <summary>
/// Describes the intact records in one segment's file. It trusts no manifest, index or file length. Immutable.
/// </summary>
/// <param name="Header">Null if it is damaged or belongs elsewhere.</param>
/// <param name="IsClean">The records follow the header without a hole, in the order that the log requires.</param>
internal sealed record SegmentSurvey(
    uint Number, SegmentHeader? Header, long FirstLsn, long LastLsn, uint Records, uint EndOffset, bool IsClean)
{
    private const int BlockBytes = 1024 * 1024;

    public bool IsCompacted => Number >= LogSegmentState.FirstCompactedNumber;

    /// <summary>The first LSN of the segment that follows an ordinary one.</summary>
    public long NextLsn => Records > 0 ? LastLsn + 1 : Header?.FirstLsn ?? 1;

    public static string PathOf(string folder, uint number) => $"{folder}/{LogSegment.FileName(number)}";

    /// <summary>Reads the headers that are intact and have their file's number.</summary>
    public static async ValueTask<Dictionary<uint, SegmentHeader>> ReadHeadersAsync(
        IDisk disk, string folder, CancellationToken token)
    {
        Dictionary<uint, SegmentHeader> headers = [];
        byte[] bytes = new byte[SegmentHeader.Bytes];
        foreach (uint number in SegmentRecovery.SegmentNumbers(disk, folder))
        {
            using IDiskFile file = disk.Open(PathOf(folder, number), create: false);
            int read = await SegmentRecovery.ReadFullyAsync(file, 0, bytes, token);
            if (SegmentHeader.TryRead(bytes.AsSpan(0, read), out SegmentHeader header) && header.Number == number)
            {
                headers[number] = header;
            }
        }

        return headers;
    }

    /// <summary>The log that most segments belong to; null without an intact header.</summary>
    public static Guid? FindLogId(IEnumerable<SegmentHeader> headers) =>
        headers.GroupBy(header => header.LogId).MaxBy(log => log.Count())?.Key;

    public static async ValueTask<SegmentSurvey> RunAsync(
        IDisk disk, string folder, Guid logId, uint number, SegmentHeader? header, CancellationToken token)
    {
        header = header?.LogId == logId ? header : null;
        var survey = new SegmentSurvey(number, header, long.MaxValue, 0, 0, SegmentHeader.Bytes, header is not null);
        await foreach (var (record, bytes) in ScanAsync(disk, folder, logId, number, token))
        {
            survey = bytes.IsEmpty ? survey with { IsClean = false } : survey.With(record);
        }

        return survey;
    }

    /// <summary>
    /// Returns each record whose header is intact, with its bytes until the next step. They are empty if a part is
    /// damaged. The search then goes on inside that record, because a second writer may have overwritten it.
    /// </summary>
    public static async IAsyncEnumerable<(FoundRecord Record, ReadOnlyMemory<byte> Bytes)> ScanAsync(
        IDisk disk, string folder, Guid logId, uint number, [EnumeratorCancellation] CancellationToken token)
    {
        using IDiskFile file = disk.Open(PathOf(folder, number), create: false);
        using var reader = new SegmentReader(file, BlockBytes);
        uint identity = RecordCodec.SegmentIdentity(logId, number);
        long end = Math.Min(file.LengthBytes, AppendLogOptions.MaxSegmentBytes);
        for (long offset = SegmentHeader.Bytes; offset + RecordCodec.HeaderBytes <= end;)
        {
            token.ThrowIfCancellationRequested();
            ReadOnlyMemory<byte> bytes = await reader.ReadAsync(offset, RecordCodec.HeaderBytes, token);
            if (RecordCodec.TryRead(bytes.Span, identity, (uint)offset, out LogRecordHeader header, out _)
                && header.Kind != RecordCodec.MarkKind)
            {
                long size = RecordCodec.SizeOf(header.Lengths);
                bytes = offset + size <= end ? await reader.ReadAsync(offset, (int)size, token) : default;
                bool isIntact = bytes.Length == size && RecordCodec.PartsAreIntact(header, bytes.Span);
                yield return (new FoundRecord(number, (uint)offset, header), isIntact ? bytes : default);
                offset += isIntact ? size : RecordCodec.Alignment;
            }
            else
            {
                offset += RecordCodec.Alignment;
                offset += DistanceToMagic((await reader.ReadAsync(offset, BlockBytes / 16, token)).Span);
            }
        }
    }

    private static int DistanceToMagic(ReadOnlySpan<byte> bytes) =>
        (bytes.IndexOf("ALRC"u8) is >= 0 and var found ? found : bytes.Length) & -RecordCodec.Alignment;

    private SegmentSurvey With(FoundRecord record)
    {
        long lsn = record.Header.Lsn;
        uint end = record.Offset + (uint)record.SizeBytes;
        bool follows = record.Offset == EndOffset && end <= Header?.SizeBytes
            && (IsCompacted ? lsn >= NextLsn : lsn == NextLsn);
        return new(
            Number, Header, Math.Min(FirstLsn, lsn), Math.Max(LastLsn, lsn), Records + 1, end, IsClean && follows);
    }
}
