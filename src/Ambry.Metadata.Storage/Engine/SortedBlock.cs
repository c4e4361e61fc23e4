using System.Buffers.Binary;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The content type of a sorted block.</summary>
internal enum BlockKind : byte
{
    Leaf = 1,
    Directory = 2,
    Root = 3,
    Deltas = 4,
    DeltaIndex = 5,
}

/// <summary>
/// The sorted keys and values decoded from one document: a leaf's entries, or a directory page's lower bounds and leaf
/// ids. Immutable, so any thread may read it. Layout in docs/formats.md, "Metadata: leaf document"; written by
/// <see cref="SortedBlockWriter"/>.
/// </summary>
internal sealed class SortedBlock
{
    public const byte FormatVersion = 1;
    public const int HeaderBytes = 16;

    private readonly byte[] _payload;
    private readonly byte[] _keys;
    private readonly Slot[] _slots;

    private SortedBlock(byte[] payload, byte[] keys, Slot[] slots)
    {
        _payload = payload;
        _keys = keys;
        _slots = slots;
    }

    public int Count => _slots.Length;

    /// <summary>The memory charged to the cache.</summary>
    public int MemoryBytes => _payload.Length + _keys.Length + (_slots.Length * 16) + 160;

    public ShardItem this[int index] => new(KeyAt(index), ValueAt(index));

    public ReadOnlyMemory<byte> KeyAt(int index) =>
        _keys.AsMemory(_slots[index].KeyStart, _slots[index].KeyLength);

    public ReadOnlyMemory<byte> ValueAt(int index) =>
        _payload.AsMemory(_slots[index].ValueStart, _slots[index].ValueLength);

    public ReadOnlyMemory<byte>? ValueOf(ReadOnlySpan<byte> key) =>
        Find(key) is >= 0 and var index ? ValueAt(index) : default(ReadOnlyMemory<byte>?);

    /// <summary>The index of the key, or the complement of the first greater one's.</summary>
    public int Find(ReadOnlySpan<byte> key)
    {
        var low = 0;
        var high = _slots.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            var order = KeyAt(middle).Span.SequenceCompareTo(key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    public static int CountOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadUInt16LittleEndian(payload[6..]);

    /// <summary>Whether the checksum, version, kind and id are right.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> payload, BlockKind kind, int id) =>
        payload.Length >= HeaderBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(payload) == Crc32C.Compute(payload[4..])
        && payload[4] == FormatVersion && payload[5] == (byte)kind
        && BinaryPrimitives.ReadInt32LittleEndian(payload[8..]) == id;

    /// <summary>Returns this block's items after the changes, whose keys rise.</summary>
    public List<ShardItem> With(List<ShardChange> changes, out bool isChanged)
    {
        var merged = new List<ShardItem>(Count + changes.Count);
        int position = 0;
        isChanged = false;
        foreach (var change in changes)
        {
            int found = Find(change.Key.Span);
            for (int stop = found < 0 ? ~found : found; position < stop; position++)
            {
                merged.Add(this[position]);
            }

            position += found < 0 ? 0 : 1;
            isChanged |= found >= 0 || change.Value is not null;
            if (change.Value is { } value)
            {
                merged.Add(new ShardItem(change.Key, value));
            }
        }

        for (; position < Count; position++)
        {
            merged.Add(this[position]);
        }

        return merged;
    }

    /// <summary>Copies items, whose keys rise, into a block that is only kept in memory.</summary>
    public static SortedBlock Of(List<ShardItem> items)
    {
        byte[] keys = new byte[items.Sum(item => item.Key.Length)];
        byte[] values = GC.AllocateUninitializedArray<byte>(items.Sum(item => item.Value.Length));
        var slots = new Slot[items.Count];
        for (int i = 0, keyAt = 0, valueAt = 0; i < slots.Length; i++)
        {
            var (key, value) = items[i];
            key.Span.CopyTo(keys.AsSpan(keyAt));
            value.Span.CopyTo(values.AsSpan(valueAt));
            slots[i] = new Slot(keyAt, key.Length, valueAt, value.Length);
            (keyAt, valueAt) = (keyAt + key.Length, valueAt + value.Length);
        }

        return new SortedBlock(values, keys, slots);
    }

    /// <summary>Decodes and verifies; takes ownership of the array.</summary>
    /// <exception cref="CorruptRecordException">The block is damaged, or has another kind or id.</exception>
    public static SortedBlock Decode(byte[] payload, BlockKind kind, int id)
    {
        Require(IsIntact(payload, kind, id), kind, id);
        var header = payload.AsSpan(0, HeaderBytes);
        var count = CountOf(header);
        var keyBytes = BinaryPrimitives.ReadInt32LittleEndian(header[12..]);
        Require(keyBytes >= 0 && count <= payload.Length, kind, id);
        return DecodeEntries(payload, kind, id, new Slot[count], new byte[keyBytes]);
    }

    private static SortedBlock DecodeEntries(byte[] payload, BlockKind kind, int id, Slot[] slots, byte[] keys)
    {
        var reader = new VarintReader(payload, HeaderBytes);
        var end = 0;
        var previous = default(Slot);
        for (var i = 0; i < slots.Length; i++)
        {
            var shared = reader.ReadLength();
            var suffix = reader.ReadLength();
            var value = reader.ReadLength();
            var length = shared + suffix;
            Require(shared <= previous.KeyLength && length <= keys.Length - end
                && suffix <= reader.Remaining && value <= reader.Remaining - suffix, kind, id);

            keys.AsSpan(previous.KeyStart, shared).CopyTo(keys.AsSpan(end));
            payload.AsSpan(reader.Position, suffix).CopyTo(keys.AsSpan(end + shared));
            reader.Position += suffix;
            var slot = new Slot(end, length, reader.Position, value);
            Require(i == 0 || KeyOf(keys, previous).SequenceCompareTo(KeyOf(keys, slot)) < 0, kind, id);
            slots[i] = slot;
            reader.Position += value;
            end += length;
            previous = slot;
        }

        Require(end == keys.Length && reader.Remaining == 0, kind, id);
        return new SortedBlock(payload, keys, slots);
    }

    private static ReadOnlySpan<byte> KeyOf(byte[] keys, Slot slot) => keys.AsSpan(slot.KeyStart, slot.KeyLength);

    private static void Require(bool condition, BlockKind kind, int id)
    {
        if (!condition)
        {
            throw new CorruptRecordException($"{kind} document {id} fails its checksum or its layout.");
        }
    }

    private readonly record struct Slot(int KeyStart, int KeyLength, int ValueStart, int ValueLength);
}
