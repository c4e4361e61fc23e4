using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>A slot of a LiteDB page. The default is no address, because page 0 is the file's header.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct LiteAddress(uint Page, byte Slot)
{
    public bool IsNone => Page is 0 or uint.MaxValue;

    public static LiteAddress Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt32LittleEndian(bytes), bytes[sizeof(uint)]);
}

/// <summary>
/// Reads documents straight from the pages of LiteDB 5, without its index search, locks and page cache. It trusts
/// nothing: on any surprise or read error it finds nothing, and the caller asks LiteDB, which reports the fault. The
/// caller verifies a payload's checksum and id. One thread uses an instance; it holds one page.
/// </summary>
/// <param name="mayBlock">True on the engine thread only. Other threads read what the kernel has cached.</param>
internal sealed class LitePages(PageFile file, bool mayBlock) : IDisposable
{
    private const int PageBytes = PageFile.PageBytes;
    private const int SlotBytes = 4;
    private const int AddressBytes = 5;
    private const int CollectionsAt = 192;
    private const int IndexesAt = 96;
    private const int PageTypeAt = 4;
    private const int HighestSlotAt = 30;
    private const byte DataPage = 4;

    // An index node: slot, levels, the document, the next index's node, two neighbours for each level, and the key.
    private const int NodeDocumentAt = 2;
    private const int NodeLinksAt = 12;
    private const byte Int32Key = 2;
    private const byte Int64Key = 3;

    // A document's block: a flag, the next block, and a part of the BSON.
    private const int BlockHeaderBytes = 1 + AddressBytes;
    private const byte BsonInt32 = 0x10;

    /// <summary>The BSON before a payload, without the value of the id.</summary>
    private const int BsonHeadBytes = 17;

    /// <summary>A longer document is one large value, beside which a query costs little.</summary>
    private const int DocumentBytesMax = 128 << 10;

    private readonly byte[] _page = ArrayPool<byte>.Shared.Rent(PageBytes);
    private byte[]? _document;
    private long _loaded = -1;

    public bool MayBlock => mayBlock;

    /// <summary>The end of the primary index's entry in a collection's page, before its head and tail.</summary>
    private static ReadOnlySpan<byte> PrimaryIndex => "_id\0$._id\0\u0001"u8;

    /// <summary>Returns the payload of <c>{_id, p}</c>, valid until the next call; empty if there is none.</summary>
    public ReadOnlySpan<byte> ReadPayload(LiteAddress address)
    {
        _document ??= ArrayPool<byte>.Shared.Rent(DocumentBytesMax);
        int length = 0;
        while (!address.IsNone)
        {
            var block = SlotAt(address);
            if (block.Length <= BlockHeaderBytes || !block[BlockHeaderBytes..].TryCopyTo(_document.AsSpan(length)))
            {
                return default;
            }

            length += block.Length - BlockHeaderBytes;
            address = LiteAddress.Read(block[1..]);
        }

        int start = BsonHeadBytes + (_document[sizeof(int)] == BsonInt32 ? sizeof(int) : sizeof(long));
        return length > start ? _document.AsSpan(start, length - start - 1) : default;
    }

    /// <summary>The addresses at which documents begin in a page; none unless it is a data page.</summary>
    public List<LiteAddress> DocumentsOn(uint page)
    {
        int slots = TryLoad(page) && _page[PageTypeAt] == DataPage ? _page[HighestSlotAt] + 1 : 0;
        return
        [
            .. Enumerable.Range(0, slots).Select(slot => new LiteAddress(page, (byte)slot))
                .Where(address => SlotAt(address) is [0, ..]),
        ];
    }

    /// <summary>Visits a collection's documents from the highest id down to a bound. Reads only the index.</summary>
    public void Locate(string collection, long idMin, Action<long, LiteAddress> visit)
    {
        long above = long.MaxValue;
        var node = SlotAt(TailOf(collection));
        while (node.Length >= NodeLinksAt + AddressBytes)
        {
            node = SlotAt(LiteAddress.Read(node[NodeLinksAt..]));
            if (IdOf(node) is not { } id || id >= above || id < idMin)
            {
                return;
            }

            visit(above = id, LiteAddress.Read(node[NodeDocumentAt..]));
        }
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_page);
        if (_document is not null)
        {
            ArrayPool<byte>.Shared.Return(_document);
        }
    }

    private static long? IdOf(ReadOnlySpan<byte> node)
    {
        int keyAt = node.Length > 1 ? NodeLinksAt + (node[1] * 2 * AddressBytes) : node.Length;
        return node[Math.Min(keyAt, node.Length)..] switch
        {
            [Int32Key, .. { Length: >= sizeof(int) } id] => BinaryPrimitives.ReadInt32LittleEndian(id),
            [Int64Key, .. { Length: >= sizeof(long) } id] => BinaryPrimitives.ReadInt64LittleEndian(id),
            _ => null,
        };
    }

    private LiteAddress TailOf(string collection)
    {
        var entry = Behind(0, CollectionsAt, (byte[])[BsonInt32, .. Encoding.ASCII.GetBytes(collection), 0]);
        var ends = entry.Length < sizeof(uint)
            ? default
            : Behind(BinaryPrimitives.ReadUInt32LittleEndian(entry), IndexesAt, PrimaryIndex);
        return ends.Length < 2 * AddressBytes ? default : LiteAddress.Read(ends[AddressBytes..]);
    }

    private ReadOnlySpan<byte> Behind(uint page, int from, ReadOnlySpan<byte> mark) =>
        TryLoad(page) && _page.AsSpan(from..PageBytes).IndexOf(mark) is >= 0 and var found
            ? _page.AsSpan((from + found + mark.Length)..PageBytes)
            : default;

    private ReadOnlySpan<byte> SlotAt(LiteAddress address)
    {
        if (address.IsNone || !TryLoad(address.Page))
        {
            return default;
        }

        var slot = _page.AsSpan(PageBytes - ((address.Slot + 1) * SlotBytes));
        int length = BinaryPrimitives.ReadUInt16LittleEndian(slot);
        int start = BinaryPrimitives.ReadUInt16LittleEndian(slot[sizeof(ushort)..]);
        return start + length <= PageBytes ? _page.AsSpan(start, length) : default;
    }

    private bool TryLoad(uint page)
    {
        if (_loaded != page)
        {
            _loaded = file.TryRead(page, _page, mayBlock) ? page : -1;
        }

        return _loaded == page;
    }
}
