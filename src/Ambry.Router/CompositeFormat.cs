using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The content of a metadata blob: the parts in order, with their sizes. A part is a chunk, a simple blob or another
/// list. A composite may list composites of chunks and shared parts; a shared part may list composites of chunks.
/// Layout: docs/formats.md, "Composite blob". Pure.
/// </summary>
internal static class CompositeFormat
{
    public const int HeaderLength = 24;
    public const int EntryLength = 8 + BlobId.EncodedLength;

    private const uint Magic = 0x4D434241; // "ABCM"
    private const uint Version = 1;

    public static int EncodedLength(int partCount) => HeaderLength + (partCount * EntryLength);

    /// <summary>The most parts whose list fits into one blob of this size.</summary>
    public static int MaxParts(int blobSizeBytes) => (blobSizeBytes - HeaderLength) / EntryLength;

    /// <summary>Writes exactly <see cref="EncodedLength"/> bytes.</summary>
    public static void Write(IReadOnlyList<BlobPart> parts, Span<byte> destination)
    {
        long totalBytes = 0;
        for (int i = 0; i < parts.Count; i++)
        {
            Span<byte> entry = destination.Slice(EncodedLength(i), EntryLength);
            BinaryPrimitives.WriteInt64LittleEndian(entry, parts[i].SizeBytes);
            parts[i].Id.Write(entry[8..]);
            totalBytes = checked(totalBytes + parts[i].SizeBytes);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(destination, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[4..], Version);
        BinaryPrimitives.WriteInt64LittleEndian(destination[8..], totalBytes);
        BinaryPrimitives.WriteInt32LittleEndian(destination[16..], parts.Count);
        BinaryPrimitives.WriteInt32LittleEndian(destination[20..], 0);
    }

    /// <summary>
    /// Reads the total size from the first <see cref="HeaderLength"/> bytes; false when they are not a header.
    /// </summary>
    public static bool TryReadHeader(ReadOnlySpan<byte> source, out long totalBytes, out int partCount)
    {
        totalBytes = 0;
        partCount = 0;
        if (source.Length < HeaderLength
            || BinaryPrimitives.ReadUInt32LittleEndian(source) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(source[4..]) != Version
            || BinaryPrimitives.ReadInt32LittleEndian(source[20..]) != 0)
        {
            return false;
        }

        totalBytes = BinaryPrimitives.ReadInt64LittleEndian(source[8..]);
        partCount = BinaryPrimitives.ReadInt32LittleEndian(source[16..]);
        return totalBytes >= 0 && partCount >= 1 && partCount <= MaxParts(BlobLimits.MaxContentBytes);
    }

    /// <summary>Reads the whole list; false when the bytes are not exactly one, or the sizes do not add up.</summary>
    /// <param name="listsBelow">See <see cref="ListsBelow"/>.</param>
    public static bool TryRead(ReadOnlySpan<byte> source, int listsBelow, out BlobPart[] parts) =>
        TryRead(source, listsBelow, (0, long.MaxValue), out parts, out _);

    /// <summary>Checks all sizes, but decodes only the parts that overlap or border a range of the content.</summary>
    /// <param name="skippedBytes">The content before the first part that is returned.</param>
    public static bool TryRead(
        ReadOnlySpan<byte> source,
        int listsBelow,
        (long Start, long End) range,
        out BlobPart[] parts,
        out long skippedBytes)
    {
        (parts, skippedBytes) = ([], 0);
        if (!TryReadHeader(source, out long totalBytes, out int partCount) || source.Length != EncodedLength(partCount))
        {
            return false;
        }

        (int first, int count, long sum) = (0, 0, 0);
        for (int i = 0; i < partCount; i++)
        {
            long sizeBytes = BinaryPrimitives.ReadInt64LittleEndian(source[EncodedLength(i)..]);
            if (sizeBytes < 0 || sizeBytes > totalBytes - sum)
            {
                return false;
            }

            if (sum + sizeBytes < range.Start)
            {
                (first, skippedBytes) = (i + 1, sum + sizeBytes);
            }
            else if (sum <= range.End)
            {
                count++;
            }

            sum += sizeBytes;
        }

        parts = new BlobPart[count];
        return sum == totalBytes && TryReadEntries(source[EncodedLength(first)..], listsBelow, parts);
    }

    /// <summary>How many levels of lists may be nested below a list of this kind.</summary>
    /// <param name="isNested">Whether the list is itself a part of another list.</param>
    public static int ListsBelow(BlobKind list, bool isNested) => list == BlobKind.Loan ? 1 : isNested ? 0 : 2;

    /// <summary>Whether a blob of this kind and size may be a part.</summary>
    public static bool IsPart(BlobKind kind, long sizeBytes, int listsBelow) => sizeBytes >= 0 && kind switch
    {
        BlobKind.Composite => listsBelow >= 1,
        BlobKind.Loan => listsBelow >= 2,
        _ => sizeBytes <= BlobLimits.MaxContentBytes,
    };

    private static bool TryReadEntries(ReadOnlySpan<byte> entries, int listsBelow, Span<BlobPart> parts)
    {
        for (int i = 0; i < parts.Length; i++)
        {
            ReadOnlySpan<byte> entry = entries.Slice(i * EntryLength, EntryLength);
            long sizeBytes = BinaryPrimitives.ReadInt64LittleEndian(entry);
            if (!BlobId.TryRead(entry[8..], out BlobId id) || !IsPart(id.Kind, sizeBytes, listsBelow))
            {
                return false;
            }

            parts[i] = new BlobPart(id, sizeBytes);
        }

        return true;
    }
}
