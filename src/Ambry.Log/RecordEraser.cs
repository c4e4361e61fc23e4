using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Log;

/// <summary>
/// Overwrites records in place, protected by an erase journal, and replays an interrupted erasure at opening. Order:
/// stage, publish, erase, remove. Not thread safe.
/// </summary>
internal sealed class RecordEraser(IDisk disk, string folder)
{
    private static readonly byte[] Zeros = new byte[1024 * 1024];

    private readonly string _path = $"{folder}/{EraseJournal.FileName}";
    private readonly string _staged = $"{folder}/{EraseJournal.FileName}{DiskExtensions.TemporarySuffix}";

    /// <summary>The header of a record when its parts 1 to 3 are zeros.</summary>
    public static LogRecordHeader Erased(LogRecordHeader header, byte kind) => header with
    {
        Kind = kind,
        Checksums = new LogPartChecksums(
            header.Checksums.Part0,
            ChecksumOfZeros(header.Lengths.Part1),
            ChecksumOfZeros(header.Lengths.Part2),
            ChecksumOfZeros(header.Lengths.Part3)),
    };

    public async ValueTask StageAsync(Guid logId, IReadOnlyList<ErasedRecord> records)
    {
        using IDiskFile file = disk.Open(_staged, create: true);
        file.Truncate(0);
        await file.WriteAsync(0, [EraseJournal.Encode(logId, records)], CancellationToken.None);
        await file.SyncAsync(CancellationToken.None);
    }

    public async ValueTask PublishAsync()
    {
        disk.Rename(_staged, _path);
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
    }

    /// <summary>Overwrites and syncs. Skips records whose segment is not given, as it has left the log.</summary>
    public async ValueTask EraseAsync(
        IReadOnlyList<ErasedRecord> records, IReadOnlyDictionary<uint, LogSegment> segments)
    {
        HashSet<LogSegment> touched = [];
        foreach (ErasedRecord record in records)
        {
            if (segments.TryGetValue(record.Position.Segment, out LogSegment? segment))
            {
                touched.Add(segment);
                await EraseAsync(segment, record);
            }
        }

        foreach (LogSegment segment in touched)
        {
            await segment.File.SyncAsync(CancellationToken.None);
        }
    }

    public async ValueTask RemoveJournalAsync()
    {
        disk.Delete(_path);
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
    }

    /// <summary>
    /// Finishes an interrupted erasure before any read or write. A segment that is no longer live has been rewritten
    /// since; its number is never reused.
    /// </summary>
    /// <exception cref="CorruptRecordException">The erase journal is damaged, so the partly erased records are
    /// unknown.</exception>
    public async ValueTask<int> ReplayAsync(IReadOnlyList<LiveSegment> live, CancellationToken token)
    {
        byte[]? bytes;
        try
        {
            bytes = await disk.TryReadAllAsync(_path, EraseJournal.MaxBytes, token);
        }
        catch (InvalidDataException large)
        {
            throw new CorruptRecordException(large.Message);
        }

        if (bytes is null)
        {
            return 0;
        }

        if (!EraseJournal.TryDecode(bytes, live[^1].Segment.LogId, out List<ErasedRecord> records))
        {
            throw new CorruptRecordException($"{_path} is not the erase journal of this log, or damaged.");
        }

        // A killed process may have left the erase journal's directory entry unsynced, and overwriting starts next.
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
        await EraseAsync(records, live.ToDictionary(one => one.Number, one => one.Segment));
        await RemoveJournalAsync();
        return records.Count;
    }

    private static async ValueTask EraseAsync(LogSegment segment, ErasedRecord record)
    {
        (LogPosition position, LogRecordHeader header, long durable) = record;
        var framed = new byte[RecordCodec.HeaderBytes];
        RecordCodec.Write(framed, header, durable, segment.Identity, position.Offset);
        await segment.File.WriteAsync(position.Offset, [framed], CancellationToken.None);
        long from = position.Offset + RecordCodec.OffsetOf(header.Lengths, 1);
        long to = position.Offset + RecordCodec.HeaderBytes + RecordCodec.BytesOf(header.Lengths);
        while (from < to)
        {
            int count = (int)Math.Min(Zeros.Length, to - from);
            await segment.File.WriteAsync(from, [Zeros.AsMemory(0, count)], CancellationToken.None);
            from += count;
        }
    }

    private static uint ChecksumOfZeros(int length)
    {
        uint checksum = Crc32C.Compute([]);
        while (length > 0)
        {
            int count = Math.Min(Zeros.Length, length);
            checksum = Crc32C.Append(checksum, Zeros.AsSpan(0, count));
            length -= count;
        }

        return checksum;
    }
}
