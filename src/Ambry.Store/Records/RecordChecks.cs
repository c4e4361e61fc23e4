using System.Buffers;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Records;

/// <summary>Compares log records and requests with index entries. Stateless.</summary>
internal static class RecordChecks
{
    /// <summary>The size of the log's header before the parts of a record.</summary>
    public const int HeaderBytes = 64;

    private const int PartCount = 4;

    public static bool HasSameContent(in IndexEntry put, PutBlobRequest request) =>
        put.SizeBytes == request.Content.Length && put.ContentCrc == Crc32C.Compute(request.Content.Span);

    public static bool IsPutOf(in IndexEntry put, in LogRecordHeader header) =>
        header.Lsn == put.Lsn && header.Kind is (byte)StoreRecordKind.Put or RecordKinds.ErasedPut
        && header.Lengths.Part3 == put.SizeBytes;

    public static CorruptRecordException WrongRecord(in LogRecordHeader found) =>
        new($"Another record, {found.Lsn}, is where the index has this one.");

    /// <summary>Reads and verifies a whole record, and returns the number of bytes read.</summary>
    /// <exception cref="CorruptRecordException">The record fails a checksum or contradicts the index.</exception>
    public static async ValueTask<long> VerifyAsync(IAppendLog log, IndexEntry entry, CancellationToken token)
    {
        LogRecordHeader header = await log.ReadHeaderAsync(entry.Position, token);
        return header.Lsn == entry.Lsn && IsKindOf(header, entry)
            ? HeaderBytes + await VerifyPartsAsync(log, entry, header, token)
            : throw WrongRecord(header);
    }

    private static bool IsKindOf(in LogRecordHeader header, in IndexEntry entry) =>
        header.Kind == (byte)entry.Kind
        || (header.Kind == RecordKinds.ErasedPut && entry.Kind == StoreRecordKind.Put);

    private static async ValueTask<long> VerifyPartsAsync(
        IAppendLog log, IndexEntry entry, LogRecordHeader header, CancellationToken token)
    {
        LogPartLengths lengths = header.Lengths;
        long bytes = 0;
        byte[] buffer = ArrayPool<byte>.Shared.Rent(
            Math.Max(Math.Max(lengths.Part0, lengths.Part1), Math.Max(lengths.Part2, lengths.Part3)));
        try
        {
            for (int part = 0; part < PartCount; part++)
            {
                int length = LengthOf(lengths, part);
                if (length == 0)
                {
                    continue;
                }

                await log.ReadPartAsync(entry.Position, header, part, buffer.AsMemory(0, length), token);
                bytes += length;
                if (part == 0 && !IsHeadOf(entry, buffer.AsSpan(0, length)))
                {
                    throw new CorruptRecordException("The record belongs to another blob than its index entry.");
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        return bytes;
    }

    // Every kind of record has the blob id at byte 4 of its head.
    private static bool IsHeadOf(in IndexEntry entry, ReadOnlySpan<byte> head) =>
        head.Length > 4 && BlobId.TryRead(head[4..], out BlobId id) && id == entry.Id;

    private static int LengthOf(in LogPartLengths lengths, int part) => part switch
    {
        0 => lengths.Part0,
        1 => lengths.Part1,
        2 => lengths.Part2,
        _ => lengths.Part3,
    };
}
