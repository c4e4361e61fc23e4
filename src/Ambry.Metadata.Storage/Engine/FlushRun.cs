using System.Runtime.InteropServices;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The changes of one flush transaction, published to readers together after it.</summary>
internal sealed record FlushStep(LeafDirectory Directory, List<LeafRef> Replaced, List<NewLeaf> Written);

/// <summary>A leaf as written. <paramref name="Replaces"/> is null for the later parts of a split.</summary>
/// <param name="Items">Null if the leaf only gained deltas, and was not read.</param>
internal sealed record NewLeaf(LeafRef Leaf, List<ShardItem>? Items, LeafRef? Replaces);

/// <summary>
/// Merges an immutable memtable into the leaves in key order, one bounded transaction at a time. Between steps the
/// leaves hold part of it. Readers are unaffected, because the memtable shadows the leaves until all of it is durable.
/// In a large shard, the few changes of a leaf go to the <see cref="DeltaLog"/> instead. The flush first shortens that
/// log, by rewriting the leaves of its oldest blocks.
/// Engine thread only. After an exception, reopen the LiteDB file and restart the flush.
/// </summary>
internal sealed class FlushRun(
    LeafStore store, SnapshotPins pins, ShardView view, bool usesDeltas, ShardEngineOptions options)
{
    /// <summary>Unpinned leaves deleted per transaction: a few milliseconds of work.</summary>
    private const int DropsPerTransaction = 64;
    private const int DropsPerFlush = 8192;

    /// <summary>So many deltas take about as long as the rewriting of one leaf.</summary>
    private const int DeltasPerRewrite = 32;

    private readonly List<ShardChange> _group = [];
    private readonly DeltaQuota _quota = usesDeltas ? DeltaQuota.For(view, options) : new DeltaQuota();
    private Memtable.Cursor _changes = view.Immutable.Seek(default);
    private int _dropped;

    public long Index { get; } = view.ImmutableIndex;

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
        while (HasRoom(transaction) && _quota.WantsRetirement(store.Deltas))
        {
            RetireBlock(transaction);
        }

        while (HasRoom(transaction) && !_changes.IsAtEnd)
        {
            FlushLeaf(transaction);
        }

        store.Deltas.WriteChanges();

        var result = new FlushStep(transaction.Editor.Finish(), transaction.Replaced, transaction.Written);
        bool isClean = DropSome();
        if (_changes.IsAtEnd && isClean && !_quota.WantsRetirement(store.Deltas))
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
            if (pins.TryTakeGarbage(out int? id))
            {
                store.DropPinnedLeaf(id.Value);
            }
            else if (!store.Deltas.TryDeleteRetired(pins.FirstBlock))
            {
                return true;
            }

            _dropped++;
        }

        return _dropped >= DropsPerFlush;
    }

    private bool HasRoom(Transaction transaction) =>
        transaction.Work < (long)options.LeavesPerTransaction * DeltasPerRewrite
        && transaction.Bytes < options.BytesPerTransaction;

    /// <summary>Rewrites the leaves that refer to the oldest delta block, and retires it after the last.</summary>
    private void RetireBlock(Transaction transaction)
    {
        var block = store.Deltas.ReadFirst();
        for (int i = 0; i < block.Count; i++)
        {
            // A leaf keeps its keys until it is rewritten, and its first delta is its oldest.
            var place = transaction.Editor.Find(block.KeyAt(i).Span);
            if (transaction.Editor[place] is { Deltas: [var oldest, ..] } leaf
                && oldest.Block == (int)store.Deltas.First)
            {
                if (!HasRoom(transaction))
                {
                    return;
                }

                Rewrite(transaction, place, Load(leaf).With([], out _));
                _quota.Rewrites--;
            }
        }

        _quota.Rows -= store.Deltas.RetireFirst();
        transaction.Work += DeltasPerRewrite;
    }

    private void FlushLeaf(Transaction transaction)
    {
        var editor = transaction.Editor;
        var place = editor.Find(_changes.Current.Key.Span);
        var leaf = editor[place];
        int bytes = TakeGroup(editor.UpperBound(place));
        if (IsScattered(leaf, bytes))
        {
            editor.Replace(place, [transaction.WriteDeltas(leaf, _group)]);
        }
        else if (Load(leaf).With(_group, out bool isChanged) is var merged && isChanged)
        {
            Rewrite(transaction, place, merged);
        }
    }

    /// <summary>Settings never become deltas, because a replaced secret must leave the file with its flush.</summary>
    private bool IsScattered(LeafRef leaf, int bytes) =>
        _quota.LengthMax > 0
        && _group.Count <= LeafLimits.DeltaGroupChangesMax && bytes <= LeafLimits.DeltaGroupBytesMax
        && leaf.Deltas.Length + _group.Count <= DeltasMaxOf(leaf)
        && !_group.Exists(change => change.Key.Span is [StateKeys.SettingTable, ..]);

    /// <summary>
    /// Deltas never remove more than half of a leaf. A queue of large rows would otherwise leave a growing trail of
    /// empty leaves, which keep their space and which every scan reads.
    /// </summary>
    private int DeltasMaxOf(LeafRef leaf) =>
        leaf.Entries is { } entries ? Math.Min(entries / 2, LeafLimits.DeltasMax)
        : _group.Exists(change => change.Value is null) ? 0
        : LeafLimits.DeltasMax;

    private void Rewrite(Transaction transaction, LeafPlace place, List<ShardItem> merged)
    {
        var editor = transaction.Editor;
        var bytes = merged.Sum(Size);
        if (merged.Count < LeafLimits.SmallEntries && bytes < LeafLimits.SmallBytes
            && editor.Previous(place) is { } left && TryJoin(transaction, left, place, merged, bytes))
        {
            return;
        }

        var written = transaction.WriteParts(editor[place], LeafSplit.Parts(merged, bytes));
        editor.Replace(place, written);
    }

    /// <summary>Takes a bounded number of one leaf's changes, and returns their size.</summary>
    private int TakeGroup(ReadOnlyMemory<byte>? upper)
    {
        int bytes = 0;
        _group.Clear();
        while (!_changes.IsAtEnd && _group.Count < LeafLimits.GroupChangesMax && bytes < LeafLimits.GroupBytesMax
            && (upper is not { } end || ByteOrder.Compare(_changes.Current.Key, end) < 0))
        {
            _group.Add(_changes.Current);
            bytes += _changes.Current.Key.Length + (_changes.Current.Value?.Length ?? 0);
            _changes.MoveNext();
        }

        Merged += _group.Count;
        return bytes;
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
    private SortedBlock Load(LeafRef leaf)
    {
        if (leaf.Deltas is [.., var newest] && store.Deltas.IsOpen(newest))
        {
            store.Deltas.WriteChanges();
        }

        return leaf.Cached ?? store.Reader.Load(leaf);
    }

    private static int Size(ShardItem item) => LeafSplit.Size(item);

    private sealed class Transaction(LeafStore store, SnapshotPins pins, LeafDirectory directory, long index)
    {
        public DirectoryEditor Editor { get; } = new(directory, store);

        public List<LeafRef> Replaced { get; } = [];

        public List<NewLeaf> Written { get; } = [];

        public long Bytes { get; private set; }

        /// <summary>Counted in deltas.</summary>
        public int Work { get; set; }

        public LeafRef WriteDeltas(LeafRef leaf, List<ShardChange> changes)
        {
            var next = leaf.With(changes, [.. changes.Select(change => store.Deltas.Append(leaf, change))]);
            var items = leaf.Cached?.With(changes, out _);
            Work += changes.Count + (items is null ? 0 : 2);
            Replaced.Add(leaf);
            Written.Add(new NewLeaf(next, items, leaf));
            return next;
        }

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
                part.Entries = (byte)items.Length;
                part.Filter = LeafFilter.Of(parts[i]);
                part.Fences = FenceKeys.Of(parts[i]);
                part.Address = part.Id == leaf.Id ? leaf.Address : default;
                store.WriteLeaf(part.Id, payload);
                Work += DeltasPerRewrite;
                Bytes += payload.Length;
                Written.Add(new NewLeaf(part, parts[i], i == 0 ? leaf : null));
                leaves.Add(part);
            }

            store.Deltas.Discard(leaf);
            Replaced.Add(leaf);
            return leaves;
        }

        public void Delete(LeafRef leaf)
        {
            if (!TryPin(leaf))
            {
                store.DeleteLeaf(leaf.Id);
            }

            store.Deltas.Discard(leaf);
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
