using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The scattered changes that flushes have stored without rewriting their leaves: a queue of numbered blocks in the
/// shard's LiteDB file (ADR 118). Beside each block, a small index names the leaf of each change, and the leaves that
/// were rewritten meanwhile; opening reads only these. The oldest block is <i>retired</i> once no leaf refers to it,
/// and deleted once no snapshot does. Engine thread only, except for <see cref="TryRead"/>.
/// </summary>
internal sealed class DeltaLog(LeafStore store)
{
    public const int RootBytes = 3 * sizeof(long);

    private const string Blocks = "delta";
    private const string Indexes = "delta_index";

    /// <summary>A block fits one LiteDB page.</summary>
    private const int BlockBytesMax = 8000;

    /// <summary>The entry number of an index row that discards all earlier deltas of its leaf.</summary>
    private const byte Rewritten = byte.MaxValue;
    private const int RowBytes = sizeof(int) + 2;

    /// <summary>A block counts as so many rows, which bounds the number of tiny ones.</summary>
    private const int RowsPerBlock = 8;

    // Only committed blocks, which never change.
    private readonly ConcurrentDictionary<int, LiteAddress> _addresses = new(concurrencyLevel: 1, capacity: 0);
    private readonly Queue<int> _lengths = [];

    // The open block, whose number is _next.
    private readonly List<ShardItem> _entries = [];
    private readonly List<byte> _rows = [];
    private int _entryBytes;

    private long _firstStored;
    private long _next;
    private long _firstUnlocated;

    /// <summary>The oldest block that is not retired.</summary>
    public long First { get; private set; }

    /// <summary>The rows of the blocks that are not retired.</summary>
    public long Length { get; private set; }

    /// <summary>The blocks that are retired and still stored, mostly for a snapshot.</summary>
    public long RetiredBlocks => First - _firstStored;

    /// <summary>Whether the file has no block, and so has the format that every release reads.</summary>
    public bool IsAbsent => _firstStored == _next;

    /// <summary>Returns the deltas that still apply to each leaf.</summary>
    /// <param name="indexes">The rows of each block's index, oldest block first.</param>
    public static Dictionary<int, List<LeafDelta>> Collect(IEnumerable<(int Block, ReadOnlyMemory<byte> Rows)> indexes)
    {
        var deltas = new Dictionary<int, List<LeafDelta>>();
        foreach (var (block, rows) in indexes)
        {
            for (var row = rows.Span; !row.IsEmpty; row = row[RowBytes..])
            {
                int id = BinaryPrimitives.ReadInt32LittleEndian(row);
                var list = CollectionsMarshal.GetValueRefOrAddDefault(deltas, id, out _) ??= [];
                list.Add(new LeafDelta(block, row[4], row[5]));
                if (list[^1].Entry == Rewritten)
                {
                    list.Clear();
                }
            }
        }

        return deltas;
    }

    /// <summary>Reads the indexes, and gives each leaf its deltas.</summary>
    public void Load(ReadOnlySpan<byte> root, Dictionary<int, LeafRef> leaves)
    {
        _firstStored = BinaryPrimitives.ReadInt64LittleEndian(root);
        _next = First = BinaryPrimitives.ReadInt64LittleEndian(root[8..]);
        var deltas = Collect(store.ReadAll(Indexes).Select(payload =>
        {
            int number = (int)_next;
            var rows = SortedBlock.Decode(payload, BlockKind.DeltaIndex, number).ValueAt(0);
            Enqueue(rows.Length);
            return (number, rows);
        }));
        LeafStore.Require(_next == BinaryPrimitives.ReadInt64LittleEndian(root[16..]), "A delta index is missing.");
        foreach (var (id, list) in deltas.Where(one => one.Value.Count > 0))
        {
            LeafStore.Require(leaves.ContainsKey(id), "The directory lacks a leaf that has deltas.");
            leaves[id].Deltas = [.. list];
        }
    }

    /// <summary>Writes the open block, and the log's part of the root.</summary>
    public void WriteRoot(Span<byte> root)
    {
        if (_rows.Count > 0)
        {
            WriteBlock();
        }

        BinaryPrimitives.WriteInt64LittleEndian(root, _firstStored);
        BinaryPrimitives.WriteInt64LittleEndian(root[8..], First);
        BinaryPrimitives.WriteInt64LittleEndian(root[16..], _next);
    }

    /// <summary>Finds the blocks that were committed since the last call.</summary>
    public void Locate(LitePages pages)
    {
        if (_firstUnlocated < _next)
        {
            pages.Locate(Blocks, _firstUnlocated, (number, address) => _addresses[(int)number] = address);
            _firstUnlocated = _next;
        }
    }

    /// <summary>Adds a change to the open block. Keys must rise until <see cref="WriteChanges"/>.</summary>
    public LeafDelta Append(LeafRef leaf, ShardChange change)
    {
        var entry = new ShardItem(change.Key, change.Value is { } value ? (byte[])[1, .. value.Span] : []);
        int shared = _entries.Count == 0 ? 0 : _entries[^1].Key.Span.CommonPrefixLength(entry.Key.Span);
        if (_entries.Count == Rewritten || _entryBytes + LeafSplit.Size(entry) - shared > BlockBytesMax)
        {
            WriteBlock();
            shared = 0;
        }

        var delta = new LeafDelta((int)_next, (byte)_entries.Count, LeafDelta.FingerprintOf(change.Key.Span));
        _entries.Add(entry);
        _entryBytes += LeafSplit.Size(entry) - shared;
        AddRow(leaf, delta.Entry, delta.Fingerprint);
        return delta;
    }

    /// <summary>Records that a leaf was rewritten or deleted, so that its deltas no longer apply.</summary>
    public void Discard(LeafRef leaf)
    {
        if (leaf.Deltas.Length > 0)
        {
            AddRow(leaf, Rewritten, 0);
        }
    }

    public bool IsOpen(LeafDelta delta) => delta.Block == (int)_next;

    /// <summary>Makes the appended changes readable.</summary>
    public void WriteChanges()
    {
        if (_entries.Count > 0)
        {
            WriteBlock();
        }
    }

    /// <summary>Returns the oldest block, whose keys lead to all the leaves that refer to it.</summary>
    public SortedBlock ReadFirst() => SortedBlock.Decode(store.Read(Blocks, First), BlockKind.Deltas, (int)First);

    /// <summary>Retires the oldest block, to which no current leaf may refer. Returns its length.</summary>
    public int RetireFirst()
    {
        Invariant.Check(First < _next);
        store.Delete(Indexes, First++);
        Length -= _lengths.Peek();
        return _lengths.Dequeue();
    }

    /// <summary>Deletes the oldest retired block, if it is below those that snapshots need.</summary>
    public bool TryDeleteRetired(long firstPinned)
    {
        if (_firstStored >= Math.Min(First, firstPinned))
        {
            return false;
        }

        _addresses.TryRemove((int)_firstStored, out _);
        store.Delete(Blocks, _firstStored++);
        return true;
    }

    /// <summary>Returns false only if the pages may not block.</summary>
    /// <exception cref="CorruptRecordException">The block is missing or damaged.</exception>
    public bool TryRead(LeafDelta delta, LitePages pages, out ShardChange change)
    {
        change = default;
        var block = pages.ReadPayload(_addresses.GetValueOrDefault(delta.Block));
        if (!SortedBlock.IsIntact(block, BlockKind.Deltas, delta.Block))
        {
            if (!pages.MayBlock)
            {
                return false;
            }

            block = store.Read(Blocks, _next + (delta.Block - (int)_next));
            LeafStore.Require(SortedBlock.IsIntact(block, BlockKind.Deltas, delta.Block), "A delta block is damaged.");
        }

        var cursor = new BlockCursor(block, stackalloc byte[LeafLimits.KeyBytesMax]);
        for (int i = 0; i <= delta.Entry; i++)
        {
            LeafStore.Require(cursor.MoveNext(), "A delta block is shorter than its index.");
        }

        LeafStore.Require(LeafDelta.FingerprintOf(cursor.Key) == delta.Fingerprint, "A delta has another key.");
        change = new ShardChange(
            cursor.Key.ToArray(), cursor.Value.IsEmpty ? default(ReadOnlyMemory<byte>?) : cursor.Value[1..].ToArray());
        return true;
    }

    private void AddRow(LeafRef leaf, byte entry, byte fingerprint)
    {
        Span<byte> row = [0, 0, 0, 0, entry, fingerprint];
        BinaryPrimitives.WriteInt32LittleEndian(row, leaf.Id);
        _rows.AddRange(row);
    }

    private void WriteBlock()
    {
        int id = (int)_next;
        var rows = new ShardItem(default, _rows.ToArray());
        store.Write(Blocks, _next, SortedBlockWriter.Encode(BlockKind.Deltas, id, CollectionsMarshal.AsSpan(_entries)));
        store.Write(Indexes, _next, SortedBlockWriter.Encode(BlockKind.DeltaIndex, id, [rows]));
        Enqueue(_rows.Count);
        _entries.Clear();
        _rows.Clear();
        _entryBytes = 0;
    }

    private void Enqueue(int indexBytes)
    {
        int length = (indexBytes / RowBytes) + RowsPerBlock;
        _lengths.Enqueue(length);
        Length += length;
        _next++;
    }
}
