using System.Diagnostics.CodeAnalysis;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>Gets a leaf's block from the cache only (null on a miss), or from LiteDB on the engine thread.</summary>
internal delegate SortedBlock? LeafSource(LeafRef leaf);

/// <summary>
/// Reads over one view. Pure except for the leaf source; false means that the source lacked a leaf. Absence is written
/// <c>default(ReadOnlyMemory&lt;byte&gt;?)</c>: a bare null in a conditional becomes an empty value by way of byte[].
/// </summary>
internal static class ShardReader
{
    /// <summary>Looks up a key in memory. Returns false with the leaf that has to be read.</summary>
    public static bool TryGet(
        ShardView view,
        ReadOnlyMemory<byte> key,
        out ReadOnlyMemory<byte>? value,
        [NotNullWhen(false)] out LeafRef? leaf)
    {
        leaf = null;
        if (view.Active.TryGet(key, out value) || view.Immutable.TryGet(key, out value))
        {
            return true;
        }

        leaf = view.Directory[view.Directory.Find(key.Span)];
        if (!leaf.MayContain(key.Span))
        {
            return true;
        }

        if (leaf.Cached is not { } run)
        {
            return false;
        }

        value = run.ValueOf(key.Span);
        return true;
    }

    public static bool TryScan(
        ShardView view, ScanRange range, LeafSource source, LeafHints hints, out ScannedPage page)
    {
        page = default;
        List<ShardItem> items = [];
        var active = new MemtableCursor(view.Active, range);
        var immutable = new MemtableCursor(view.Immutable, range);
        if (range.Projection is { } projection)
        {
            source = LeafSummary.Over(source, projection, hints);
        }

        var leaves = new LeafCursor(view.Directory, range, source);
        long bytes = 0;
        bool hasMore = true;
        while (hasMore && items.Count < range.Limit && bytes < range.BytesMax)
        {
            if (!leaves.TryLoad())
            {
                return false;
            }

            int count = items.Count;
            hasMore = Step(ref active, ref immutable, ref leaves, items);
            bytes += items.Count > count ? items[^1].Key.Length + items[^1].Value.Length : 0;
        }

        page = new ScannedPage(items, hasMore);
        return true;
    }

    /// <summary>The first item of a range, from memory alone; its value may be truncated.</summary>
    public static bool TryPeek(ShardView view, ScanRange range, out ShardItem? item)
    {
        item = null;
        if (!TryPeekLeaves(view.Directory, range, out var leaf))
        {
            return false;
        }

        if (!view.Active.MayHaveBetween(range.From.Span, range.To.Span)
            && !view.Immutable.MayHaveBetween(range.From.Span, range.To.Span))
        {
            item = leaf;
            return true;
        }

        var active = new MemtableCursor(view.Active, range);
        var immutable = new MemtableCursor(view.Immutable, range);
        while (Least(Least(active.Key, immutable.Key), leaf?.Key) is { } key)
        {
            var inActive = IsAt(active.Key, key);
            var inImmutable = IsAt(immutable.Key, key);
            var inLeaf = IsAt(leaf?.Key, key);
            var value = inActive ? active.Value : inImmutable ? immutable.Value : leaf?.Value;
            if (value is { } present)
            {
                item = new ShardItem(key, present);
                return true;
            }

            if (inLeaf)
            {
                // The item was removed, and its successor in the leaf is unknown.
                return false;
            }

            active.Advance(inActive);
            immutable.Advance(inImmutable);
        }

        return true;
    }

    private static bool TryPeekLeaves(LeafDirectory directory, ScanRange range, out ShardItem? item)
    {
        item = null;
        for (LeafPlace? at = directory.Find(range.From.Span); at is { } place; at = directory.Next(place))
        {
            var leaf = directory[place];
            if (leaf.LowerBound.Length > 0 && !range.IsBelowEnd(leaf.LowerBound))
            {
                return true;
            }

            if (!TryPeek(leaf, range.From.Span, out item))
            {
                return false;
            }

            if (item is { } found)
            {
                item = range.IsBelowEnd(found.Key) ? found : null;
                return true;
            }
        }

        return true;
    }

    private static bool TryPeek(LeafRef leaf, ReadOnlySpan<byte> from, out ShardItem? item)
    {
        item = null;
        if (leaf.Cached is not { } run)
        {
            return leaf.Fences is { } fences && fences.TryFind(from, out item);
        }

        var found = run.Find(from);
        var index = found < 0 ? ~found : found;
        item = index < run.Count ? run[index] : null;
        return true;
    }

    /// <summary>Emits the least key of the three; the newest source wins a tie and the others pass over it.</summary>
    private static bool Step(
        ref MemtableCursor active, ref MemtableCursor immutable, ref LeafCursor leaves, List<ShardItem> items)
    {
        var least = Least(Least(active.Key, immutable.Key), leaves.Key);
        if (least is not { } key)
        {
            return false;
        }

        var inActive = IsAt(active.Key, key);
        var inImmutable = IsAt(immutable.Key, key);
        var inLeaf = IsAt(leaves.Key, key);
        var value = inActive ? active.Value : inImmutable ? immutable.Value : leaves.Value;
        if (value is { } present)
        {
            items.Add(new ShardItem(key, present));
        }

        active.Advance(inActive);
        immutable.Advance(inImmutable);
        leaves.Advance(inLeaf);
        return true;
    }

    private static ReadOnlyMemory<byte>? Least(ReadOnlyMemory<byte>? left, ReadOnlyMemory<byte>? right) =>
        left is not { } l ? right : right is not { } r ? left : ByteOrder.Compare(l, r) <= 0 ? left : right;

    private static bool IsAt(ReadOnlyMemory<byte>? cursor, ReadOnlyMemory<byte> key) =>
        cursor is { } present && present.Span.SequenceEqual(key.Span);

    private struct MemtableCursor
    {
        private readonly ScanRange _range;
        private Memtable.Cursor _changes;

        public MemtableCursor(Memtable memtable, ScanRange range)
        {
            _range = range;
            _changes = memtable.Seek(range.From);
            Load();
        }

        public ReadOnlyMemory<byte>? Key { get; private set; }

        public readonly ReadOnlyMemory<byte>? Value => _changes.Current.Value;

        public void Advance(bool move)
        {
            if (move)
            {
                _changes.MoveNext();
                Load();
            }
        }

        private void Load() => Key = !_changes.IsAtEnd && _range.IsBelowEnd(_changes.Current.Key)
            ? _changes.Current.Key
            : default(ReadOnlyMemory<byte>?);
    }

    private struct LeafCursor(LeafDirectory directory, ScanRange range, LeafSource source)
    {
        private LeafPlace? _next = directory.Find(range.From.Span);
        private SortedBlock? _run;
        private int _index;

        public readonly ReadOnlyMemory<byte>? Key =>
            _run is not null && range.IsBelowEnd(_run.KeyAt(_index))
                ? _run.KeyAt(_index)
                : default(ReadOnlyMemory<byte>?);

        public readonly ReadOnlyMemory<byte>? Value => _run?.ValueAt(_index);

        /// <summary>Positions the cursor on an entry, or past the last leaf of the range.</summary>
        public bool TryLoad()
        {
            while ((_run is null || _index >= _run.Count) && _next is { } place)
            {
                var leaf = directory[place];
                if (leaf.LowerBound.Length > 0 && !range.IsBelowEnd(leaf.LowerBound))
                {
                    _next = null;
                    break;
                }

                if (source(leaf) is not { } run)
                {
                    return false;
                }

                // Only the first leaf of a scan can hold keys below its start.
                var found = _run is null ? run.Find(range.From.Span) : 0;
                _index = found < 0 ? ~found : found;
                _run = run;
                _next = directory.Next(place);
            }

            if (_run is not null && _index >= _run.Count)
            {
                _run = null;
            }

            return true;
        }

        public void Advance(bool move) => _index += move ? 1 : 0;
    }
}

/// <summary>From ≤ key &lt; To, at most Limit; an empty To is no bound.</summary>
internal readonly record struct ScanRange(
    ReadOnlyMemory<byte> From,
    ReadOnlyMemory<byte> To,
    int Limit,
    long BytesMax = long.MaxValue,
    IScanProjection? Projection = null,
    bool BypassesCache = false)
{
    public bool IsBelowEnd(ReadOnlyMemory<byte> key) => To.IsEmpty || ByteOrder.Compare(key, To) < 0;
}
