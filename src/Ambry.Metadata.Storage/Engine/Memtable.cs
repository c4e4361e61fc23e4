using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Applied changes that are not in leaves yet, in key order, as of one log entry. A null value is a tombstone that
/// shadows the leaves. Immutable for its readers, who need no lock. Only the newest memtable may be extended, by one
/// thread at a time.
/// </summary>
/// <remarks>
/// A memtable shares its <see cref="SkipList"/> with those that extend it. A key's word leads to its values, newest
/// first. Each value has the number of the memtable that added it, and earlier memtables skip it. Replaced values
/// therefore take memory until the flush, within a bound.
/// </remarks>
internal sealed class Memtable
{
    /// <summary>A flush usually comes long before replaced values take this much, but a full disk has none.</summary>
    public const long ReplacedBytesMax = 32 << 20;

    // A value's fields: the memtable's number, the address of the older value, the length, and the bytes or the number
    // of their own array.
    private const int OlderOffset = sizeof(int);
    private const int LengthOffset = 2 * sizeof(int);
    private const int BytesOffset = 3 * sizeof(int);
    private const int Tombstone = -1;

    /// <summary>The average size of a key's node and hash slots, without the key.</summary>
    private const int NodeBytes = 40;

    public static readonly Memtable Empty = new(null, 0, 0, 0);

    private readonly Shared? _shared;
    private readonly int _number;

    private Memtable(Shared? shared, int number, int count, long bytes) =>
        (_shared, _number, Count, MemoryBytes) = (shared, number, count, bytes);

    /// <summary>The number of changed keys.</summary>
    public int Count { get; }

    public long MemoryBytes { get; }

    /// <summary>Returns a memtable with the changes applied. Copies keys and values.</summary>
    public Memtable With(IReadOnlyList<ShardChange> changes)
    {
        Shared shared = _shared ?? new Shared();
        Invariant.Check(shared.NewestNumber == _number);

        // Counted first, so that no later memtable can show the values of a call that failed half-way.
        shared.NewestNumber++;
        if (shared.ReplacedBytes > Math.Max(ReplacedBytesMax, MemoryBytes / 2))
        {
            return CopyNewestValues().With(changes);
        }

        long bytes = MemoryBytes;
        for (int i = 0; i < changes.Count; i++)
        {
            var (key, value) = changes[i];
            shared.NoteFirstByte(key.Span);
            ref int newest = ref shared.Keys.WordOf(shared.Keys.FindOrAdd(key.Span));
            bytes += (newest == 0 ? NodeBytes + key.Length : 0) + BytesOffset + (value?.Length ?? 0);
            shared.ReplacedBytes += newest == 0 ? 0 : BytesOffset + (shared.ValueAt(newest)?.Length ?? 0);
            Volatile.Write(ref newest, shared.AddValue(newest, value));
        }

        return new Memtable(shared, shared.NewestNumber, shared.Keys.Count, bytes);
    }

    public bool TryGet(ReadOnlyMemory<byte> key, out ReadOnlyMemory<byte>? value)
    {
        value = null;
        return MayHaveBetween(key.Span, key.Span)
            && _shared!.Keys.Find(key.Span) is var node and not SkipList.None
            && TryGetValue(node, out value);
    }

    /// <summary>Returns a cursor on the first change at or above the key.</summary>
    public Cursor Seek(ReadOnlyMemory<byte> key) => new(this, _shared?.Keys.Seek(key.Span) ?? SkipList.None);

    /// <summary>Returns false only if no change lies in [from, to]. An empty end is no bound.</summary>
    public bool MayHaveBetween(ReadOnlySpan<byte> from, ReadOnlySpan<byte> to) =>
        _shared is not null && (from.IsEmpty || to.IsEmpty || from[0] != to[0] || _shared.HasFirstByte[from[0]]);

    private Memtable CopyNewestValues()
    {
        var changes = new List<ShardChange>(Count);
        for (Cursor cursor = Seek(default); !cursor.IsAtEnd; cursor.MoveNext())
        {
            changes.Add(cursor.Current);
        }

        return Empty.With(changes);
    }

    /// <summary>Returns false if only later memtables have the key.</summary>
    private bool TryGetValue(int node, out ReadOnlyMemory<byte>? value)
    {
        Arena arena = _shared!.Arena;
        int address = Volatile.Read(ref _shared.Keys.WordOf(node));
        while (address != 0 && arena.Word(address) > _number)
        {
            address = arena.Word(address + OlderOffset);
        }

        value = address == 0 ? null : _shared.ValueAt(address);
        return address != 0;
    }

    /// <summary>Walks the changes in key order. Not thread safe.</summary>
    public struct Cursor
    {
        private readonly Memtable _memtable;
        private int _node;

        public Cursor(Memtable memtable, int node)
        {
            _memtable = memtable;
            MoveTo(node);
        }

        public readonly bool IsAtEnd => _node == SkipList.None;

        /// <summary>Undefined at the end.</summary>
        public ShardChange Current { get; private set; }

        public void MoveNext() => MoveTo(_memtable._shared!.Keys.Next(_node));

        private void MoveTo(int node)
        {
            for (_node = node; !IsAtEnd; _node = _memtable._shared!.Keys.Next(_node))
            {
                if (_memtable.TryGetValue(_node, out var value))
                {
                    Current = new ShardChange(_memtable._shared!.Keys.KeyOf(_node), value);
                    return;
                }
            }
        }
    }

    private sealed class Shared
    {
        private readonly ArrayTable _longValues = new();

        public Shared() => Keys = new SkipList(Arena);

        public Arena Arena { get; } = new();

        public SkipList Keys { get; }

        /// <summary>The first byte of a key names its table, and most tables have no changes.</summary>
        public bool[] HasFirstByte { get; } = new bool[byte.MaxValue + 1];

        public int NewestNumber { get; set; }

        public long ReplacedBytes { get; set; }

        public void NoteFirstByte(ReadOnlySpan<byte> key)
        {
            if (!key.IsEmpty && !HasFirstByte[key[0]])
            {
                HasFirstByte[key[0]] = true;
            }
        }

        /// <summary>Returns the address of a new value of the newest memtable.</summary>
        public int AddValue(int older, ReadOnlyMemory<byte>? value)
        {
            ReadOnlySpan<byte> bytes = value.GetValueOrDefault().Span;
            bool isLong = bytes.Length > IShardState.PackedBytesMax;
            int address = Arena.Allocate(BytesOffset + (isLong ? sizeof(int) : bytes.Length));
            Arena.Word(address) = NewestNumber;
            Arena.Word(address + OlderOffset) = older;
            Arena.Word(address + LengthOffset) = value is null ? Tombstone : bytes.Length;
            if (isLong)
            {
                Arena.Word(address + BytesOffset) = _longValues.Add(bytes.ToArray());
            }
            else
            {
                bytes.CopyTo(Arena.Span(address + BytesOffset, bytes.Length));
            }

            return address;
        }

        public ReadOnlyMemory<byte>? ValueAt(int address) => Arena.Word(address + LengthOffset) switch
        {
            Tombstone => default(ReadOnlyMemory<byte>?),
            > IShardState.PackedBytesMax => _longValues[Arena.Word(address + BytesOffset)],
            int length => Arena.Memory(address + BytesOffset, length),
        };
    }
}
