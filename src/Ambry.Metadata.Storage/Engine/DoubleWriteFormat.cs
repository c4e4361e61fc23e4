using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The page number and checksum of a staged page.</summary>
internal readonly record struct JournalSlot(long Page, uint Checksum);

/// <summary>
/// The layout of the double-write journal: header, slots, table. See docs/formats.md, "Metadata: leaf document".
/// </summary>
internal static class DoubleWriteFormat
{
    public const int PageBytes = 8192;

    private const ulong Magic = 0x314F444552424D41; // "AMBREDO1"
    private const int HeaderBytes = 24;
    private const int TableRowBytes = 12;
    private const int RewritePages = 128;

    public static long SlotOffset(int slot) => (slot + 1L) * PageBytes;

    /// <summary>
    /// Makes the table and slots durable, reserves space for the header, and returns the header that covers both.
    /// </summary>
    public static async ValueTask<byte[]> WriteTableAsync(
        IDiskFile journal, List<JournalSlot> slots, CancellationToken token)
    {
        var table = Table(slots);
        await journal.WriteAsync(SlotOffset(slots.Count), [table], token).ConfigureAwait(false);
        await journal.WriteAsync(0, [new byte[HeaderBytes]], token).ConfigureAwait(false);
        await journal.SyncAsync(token).ConfigureAwait(false);
        return Header(slots.Count, table);
    }

    /// <summary>Writes the header. This is the journal's commit point.</summary>
    public static async ValueTask SealAsync(IDiskFile journal, byte[] header, CancellationToken token)
    {
        await journal.WriteAsync(0, [header], token).ConfigureAwait(false);
        await journal.SyncAsync(token).ConfigureAwait(false);
    }

    /// <summary>
    /// Rewrites a sealed journal in place and syncs it. A failed sync can leave pages that are readable and marked
    /// clean but not on disk.
    /// </summary>
    public static async ValueTask RewriteAsync(IDiskFile journal, List<JournalSlot> slots, CancellationToken token)
    {
        var buffer = new byte[Math.Min(slots.Count, RewritePages) * PageBytes];
        for (var done = 0; done < slots.Count; done += RewritePages)
        {
            var run = buffer.AsMemory(0, Math.Min(slots.Count - done, RewritePages) * PageBytes);
            for (var i = 0; i < run.Length / PageBytes; i++)
            {
                var page = run.Slice(i * PageBytes, PageBytes);
                await ReadSlotAsync(journal, done + i, slots[done + i], page, token).ConfigureAwait(false);
            }

            await journal.WriteAsync(SlotOffset(done), [run], token).ConfigureAwait(false);
        }

        var table = Table(slots);
        await journal.WriteAsync(SlotOffset(slots.Count), [table], token).ConfigureAwait(false);
        await SealAsync(journal, Header(slots.Count, table), token).ConfigureAwait(false);
    }

    public static async ValueTask EraseHeaderAsync(IDiskFile journal, CancellationToken token)
    {
        await journal.WriteAsync(0, [new byte[HeaderBytes]], token).ConfigureAwait(false);
        await journal.SyncAsync(token).ConfigureAwait(false);
    }

    /// <summary>Returns the verified slots of a sealed journal; null if it has no complete header.</summary>
    /// <exception cref="CorruptRecordException">The header exists, but the data it covers is damaged.</exception>
    public static async ValueTask<List<JournalSlot>?> ReadSealedAsync(IDiskFile journal, CancellationToken token)
    {
        var header = new byte[HeaderBytes];
        var read = await journal.ReadAsync(0, header, token).ConfigureAwait(false);
        if (read < HeaderBytes || BinaryPrimitives.ReadUInt64LittleEndian(header) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(20)) != Crc32C.Compute(header.AsSpan(0, 20)))
        {
            return null;
        }

        var count = BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(8));
        if (count is < 0 or > int.MaxValue / TableRowBytes)
        {
            throw new CorruptRecordException($"The double-write journal claims {count} pages.");
        }

        var tableChecksum = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(16));
        var slots = await ReadTableAsync(journal, (int)count, tableChecksum, token).ConfigureAwait(false);
        var page = new byte[PageBytes];
        for (var i = 0; i < slots.Count; i++)
        {
            await ReadSlotAsync(journal, i, slots[i], page, token).ConfigureAwait(false);
        }

        return slots;
    }

    public static async ValueTask ReadSlotAsync(
        IDiskFile journal, int slot, JournalSlot expected, Memory<byte> destination, CancellationToken token)
    {
        var read = await journal.ReadAsync(SlotOffset(slot), destination, token).ConfigureAwait(false);
        if (read != PageBytes || ChecksumOf(expected.Page, destination.Span) != expected.Checksum)
        {
            throw new CorruptRecordException($"Slot {slot} of the double-write journal fails its checksum.");
        }
    }

    /// <summary>Covers the page number as well as the content, to detect misplaced pages.</summary>
    public static uint ChecksumOf(long page, ReadOnlySpan<byte> content)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, page);
        return Crc32C.Append(Crc32C.Compute(number), content);
    }

    private static byte[] Table(List<JournalSlot> slots)
    {
        var table = new byte[slots.Count * TableRowBytes];
        for (var i = 0; i < slots.Count; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(table.AsSpan(i * TableRowBytes), slots[i].Page);
            BinaryPrimitives.WriteUInt32LittleEndian(table.AsSpan((i * TableRowBytes) + 8), slots[i].Checksum);
        }

        return table;
    }

    private static byte[] Header(int slots, byte[] table)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(8), slots);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(16), Crc32C.Compute(table));
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(20), Crc32C.Compute(header.AsSpan(0, 20)));
        return header;
    }

    private static async ValueTask<List<JournalSlot>> ReadTableAsync(
        IDiskFile journal, int count, uint checksum, CancellationToken token)
    {
        var table = new byte[count * TableRowBytes];
        var read = await journal.ReadAsync(SlotOffset(count), table, token).ConfigureAwait(false);
        if (read != table.Length || Crc32C.Compute(table) != checksum)
        {
            throw new CorruptRecordException("The table of the double-write journal fails its checksum.");
        }

        var slots = new List<JournalSlot>(count);
        for (var i = 0; i < count; i++)
        {
            var row = table.AsSpan(i * TableRowBytes);
            slots.Add(new JournalSlot(
                BinaryPrimitives.ReadInt64LittleEndian(row), BinaryPrimitives.ReadUInt32LittleEndian(row[8..])));
        }

        return slots;
    }
}
