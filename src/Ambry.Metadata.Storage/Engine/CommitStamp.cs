using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The number of a shard's last commit, at both ends of its data file. A commit changes the trailer first and the head
/// last. A program that copies the file from front to back thus gets equal numbers only if no commit ran meanwhile.
/// Every page of such a mix passes its checks, and the keys of a split leaf would be missing without an error.
/// Layout: docs/formats.md, "Metadata: leaf document". Immutable.
/// </summary>
/// <param name="Head">Null in a file that only earlier releases have written.</param>
/// <param name="HasTrailer">False also after an earlier release has extended the file, or finished a commit.</param>
internal readonly record struct CommitStamp(long? Head, bool HasTrailer, long? Trailer)
{
    public const int Bytes = 16;

    /// <summary>LiteDB leaves these bytes of its header page unused, between the pragmas and the collections.</summary>
    public const int HeadOffset = 160;

    private const uint Magic = 0x53424D41; // "AMBS"

    /// <summary>Whether the file is proven to be that of one commit.</summary>
    public bool IsWhole => Trailer is not null && Trailer == Head;

    public static async ValueTask<CommitStamp> ReadAsync(IDiskFile data, CancellationToken token)
    {
        long length = data.LengthBytes;
        bool hasTrailer = length % PageFile.PageBytes == Bytes;
        long? head = await ReadAtAsync(data, HeadOffset, token).ConfigureAwait(false);
        long? trailer = hasTrailer ? await ReadAtAsync(data, length - Bytes, token).ConfigureAwait(false) : null;

        // An earlier release applies a journal without its trailer. No copy has a head that is newer than its end.
        return trailer is not null && trailer == head - 1
            ? new CommitStamp(head, HasTrailer: false, Trailer: null)
            : new CommitStamp(head, hasTrailer, trailer);
    }

    /// <summary>The number of the commit in a sealed journal; null if it has none.</summary>
    public static async ValueTask<long?> FindAsync(
        IDiskFile journal, List<JournalSlot> slots, CancellationToken token) =>
        slots.FindIndex(slot => slot.Page == 0) is >= 0 and var first
            ? await ReadAtAsync(journal, DoubleWriteFormat.SlotOffset(first) + HeadOffset, token).ConfigureAwait(false)
            : null;

    /// <summary>Writes the trailer at the present end too, because a copy may have fixed its length already.</summary>
    public static async ValueTask WriteTrailerAsync(IDiskFile data, long number, long pages, CancellationToken token)
    {
        long present = data.LengthBytes / PageFile.PageBytes;
        foreach (long page in pages > present ? [present, pages] : (long[])[present])
        {
            await data.WriteAsync(page * PageFile.PageBytes, [Encode(number)], token).ConfigureAwait(false);
        }
    }

    public static byte[] Encode(long number)
    {
        byte[] bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), number);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), Crc32C.Compute(bytes.AsSpan(0, 12)));
        return bytes;
    }

    /// <summary>Whether a crash can leave the file so, during the commit with this number.</summary>
    public bool Admits(long commit) => (Head is null || Head == commit || Head == commit - 1) && !(Trailer > commit);

    /// <param name="slots">Those of the sealed journal; null without one.</param>
    /// <exception cref="CorruptRecordException">No crash leaves the files so.</exception>
    public async ValueTask RequireOneMomentAsync(IDiskFile journal, List<JournalSlot>? slots, CancellationToken token)
    {
        if (slots is null
            ? HasTrailer && !IsWhole
            : await FindAsync(journal, slots, token).ConfigureAwait(false) is { } commit && !Admits(commit))
        {
            throw new CorruptRecordException("The shard's files were copied while they were written.");
        }
    }

    private static async ValueTask<long?> ReadAtAsync(IDiskFile file, long offset, CancellationToken token)
    {
        byte[] bytes = new byte[Bytes];
        await file.ReadAsync(offset, bytes, token).ConfigureAwait(false);
        long number = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(4));
        return bytes.AsSpan().SequenceEqual(Encode(number)) ? number : null;
    }
}
