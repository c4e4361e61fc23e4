using System.Runtime.InteropServices;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The changes of one flush transaction, published to readers together after it.</summary>
internal sealed record FlushStep(LeafDirectory Directory, List<LeafRef> Replaced, List<NewLeaf> Written);

/// <summary>A leaf as written. <paramref name="Replaces"/> is null for the later parts of a split.</summary>
internal sealed record NewLeaf(LeafRef Leaf, byte[] Payload, LeafRef? Replaces);

/// <summary>
/// Merges an immutable memtable into the leaves in key order, one bounded transaction at a time. Between steps the
/// leaves hold part of it. Readers are unaffected, because the memtable shadows the leaves until all of it is durable.
/// Engine thread only. After an exception, reopen the LiteDB file and restart the flush.
/// </summary>
internal sealed class FlushRun(
    LeafStore store, SnapshotPins pins, Memtable generation, long index, ShardEngineOptions options)
{
    /// <summary>Unpinned leaves deleted per transaction: a few milliseconds of work.</summary>
    private const int DropsPerTransaction = 64;
    private const int DropsPerFlush = 8192;

    private Memtable.Cursor _changes = generation.Seek(default);
    private int _dropped;

    public long Index { get; } = index;

    /// <summary>When it began, for the metrics.</summary>
    public long BegunAt { get; } = options.Metrics.Now;

    /// <summary>Changes that are in leaves, though not durable yet.</summary>
    public int Merged { get; private set; }

    /// <summary>All changes and the root are in LiteDB, though not durable yet.</summary>
    public bool IsMerged { get; private set; }

    public FlushStep Step(LeafDirectory directory)
    {
        var transaction = new Transaction(store, pins, directory, Index);
        store.Begin();
        while (!_changes.IsAtEnd && transaction.Written.Count < options.LeavesPerTransaction
            && transaction.Bytes < options.BytesPerTransaction)
        {
            FlushLeaf(transaction);
        }

        var result = new FlushStep(transaction.Editor.Finish(), transaction.Replaced, transaction.Written);
        bool isClean = DropSome();
        if (_changes.IsAtEnd && isClean)
        {
            store.WriteRoot(Index);
            IsMerged = true;
        }

        store.Commit();
        return result;
    }

    /// <summary>Returns whether there is nothing left to drop in this flush.</summary>
    private bool DropSome()
    {
        for (int i = 0; i < DropsPerTransaction && _dropped < DropsPerFlush; i++)
        {
            if (!pins.TryTakeGarbage(out int? id))
            {
                return true;
            }

            store.DropPinnedLeaf(id.Value);
            _dropped++;
        }

        return _dropped >= DropsPerFlush || pins.GarbageCount == 0;
    }

    private void FlushLeaf(Transaction transaction)
    {
        var editor = transaction.Editor;
        var place = editor.Find(_changes.Current.Key.Span);
        var leaf = editor[place];
        var old = Load(leaf);
        var merged = Merge(old, editor.UpperBound(place), out var changed);
        if (!changed)
        {
            return;
        }

        var bytes = merged.Sum(Size);
        if (merged.Count < LeafLimits.SmallEntries && bytes < LeafLimits.SmallBytes
            && editor.Previous(place) is { } left && TryJoin(transaction, left, place, merged, bytes))
        {
            return;
        }

        var written = transaction.WriteParts(leaf, LeafSplit.Parts(merged, bytes));
        editor.Replace(place, written);
    }

    /// <summary>Merges a bounded number of the leaf's changes into its entries.</summary>
    private List<ShardItem> Merge(SortedBlock old, ReadOnlyMemory<byte>? upper, out bool changed)
    {
        var merged = new List<ShardItem>(old.Count + 16);
        var position = 0;
        var taken = 0;
        var takenBytes = 0;
        changed = false;
        while (!_changes.IsAtEnd && taken < LeafLimits.GroupChangesMax && takenBytes < LeafLimits.GroupBytesMax
            && (upper is not { } end || ByteOrder.Compare(_changes.Current.Key, end) < 0))
        {
            var change = _changes.Current;
            _changes.MoveNext();
            Merged++;
            taken++;
            takenBytes += change.Key.Length + (change.Value?.Length ?? 0);
            var found = old.Find(change.Key.Span);
            for (var stop = found < 0 ? ~found : found; position < stop; position++)
            {
                merged.Add(old[position]);
            }

            position += found < 0 ? 0 : 1;
            changed |= found >= 0 || change.Value is not null;
            if (change.Value is { } value)
            {
                merged.Add(new ShardItem(change.Key, value));
            }
        }

        for (; position < old.Count; position++)
        {
            merged.Add(old[position]);
        }

        return merged;
    }

    /// <summary>Merges a small leaf into its left neighbour, which takes over its range.</summary>
    private bool TryJoin(Transaction transaction, LeafPlace left, LeafPlace place, List<ShardItem> items, int bytes)
    {
        var editor = transaction.Editor;
        var neighbour = editor[left];
        if (items.Count > 0)
        {
            var run = Load(neighbour);
            var joined = new List<ShardItem>(run.Count + items.Count);
            for (var i = 0; i < run.Count; i++)
            {
                joined.Add(run[i]);
            }

            if (run.Count + items.Count > LeafLimits.SplitEntries || joined.Sum(Size) + bytes > LeafLimits.SplitBytes)
            {
                return false;
            }

            joined.AddRange(items);
            var written = transaction.WriteParts(neighbour, [joined]);
            editor.Replace(left, written);
        }

        transaction.Delete(editor[place]);
        editor.Replace(place, []);
        return true;
    }

    /// <summary>A leaf written earlier in this transaction is not cached; LiteDB returns its new content.</summary>
    private SortedBlock Load(LeafRef leaf) => leaf.Cached ?? store.LoadLeaf(leaf.Id);

    private static int Size(ShardItem item) => LeafSplit.Size(item);

    private sealed class Transaction(LeafStore store, SnapshotPins pins, LeafDirectory directory, long index)
    {
        public DirectoryEditor Editor { get; } = new(directory, store);

        public List<LeafRef> Replaced { get; } = [];

        public List<NewLeaf> Written { get; } = [];

        public long Bytes { get; private set; }

        /// <summary>
        /// The first part keeps the leaf's lower bound, and its id unless a snapshot pins it; the others are new leaves
        /// after it.
        /// </summary>
        public List<LeafRef> WriteParts(LeafRef leaf, List<List<ShardItem>> parts)
        {
            int firstId = TryPin(leaf) ? store.TakeLeafId() : leaf.Id;
            var leaves = new List<LeafRef>(parts.Count);
            for (var i = 0; i < parts.Count; i++)
            {
                var part = i == 0
                    ? new LeafRef(firstId, leaf.LowerBound) { WrittenAt = index }
                    : new LeafRef(store.TakeLeafId(), ByteOrder.Separator(parts[i - 1][^1].Key, parts[i][0].Key))
                    {
                        WrittenAt = index,
                    };
                var items = CollectionsMarshal.AsSpan(parts[i]);
                var payload = SortedBlockWriter.Encode(BlockKind.Leaf, part.Id, items);
                part.Filter = LeafFilter.Of(parts[i]);
                part.Fences = FenceKeys.Of(parts[i]);
                store.WriteLeaf(part.Id, payload);
                Bytes += payload.Length;
                Written.Add(new NewLeaf(part, payload, i == 0 ? leaf : null));
                leaves.Add(part);
            }

            Replaced.Add(leaf);
            return leaves;
        }

        public void Delete(LeafRef leaf)
        {
            if (!TryPin(leaf))
            {
                store.DeleteLeaf(leaf.Id);
            }

            Replaced.Add(leaf);
        }

        private bool TryPin(LeafRef leaf)
        {
            if (!pins.Needs(leaf))
            {
                return false;
            }

            store.PinLeaf(leaf.Id);
            pins.Retain(leaf, index);
            return true;
        }
    }
}
