namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Caches decoded leaves, bounded in bytes, with second-chance eviction. Engine thread only; readers use
/// <see cref="LeafRef.Cached"/> without a lock.
/// </summary>
internal sealed class LeafCache(long bytesMax)
{
    /// <summary>A refused leaf must be asked for again within this fraction of the cache's size.</summary>
    private const int WindowsPerCache = 8;

    /// <summary>A leaf that is asked for more rarely saves less than its caching costs.</summary>
    private const int WindowMax = 128;

    /// <summary>One in this many is taken anyway, so that a long cycle of leaves gets in too.</summary>
    private const int RefusalsPerException = 32;

    private readonly List<Entry> _ring = [];
    private long _bytes;
    private int _refusals;
    private int _hand;

    /// <summary>Any thread may read this.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>A lower bound takes effect when the next leaf is added.</summary>
    public long BytesMax { get; set; } = bytesMax;

    public void Add(LeafRef leaf, SortedBlock run)
    {
        if (leaf.CacheSlot >= 0)
        {
            return;
        }

        leaf.CacheSlot = _ring.Count;
        _ring.Add(new Entry(leaf, run.MemoryBytes));
        _bytes += run.MemoryBytes;
        leaf.Touched = true;
        leaf.SetCached(run);
        while (_bytes > BytesMax && _ring.Count > 1)
        {
            EvictOne();
        }
    }

    /// <summary>
    /// Whether to add the leaf of a look-up: if there is room, or if it was refused shortly before. Random look-ups in
    /// a large bucket would otherwise evict hot leaves, and fill the heap's oldest generation with leaves that are
    /// read once. Any thread may ask; a race only changes the choice.
    /// </summary>
    public bool Admits(LeafRef leaf)
    {
        int count = _ring.Count;
        int window = Math.Min(count / WindowsPerCache, WindowMax);
        if (Bytes + (Bytes / Math.Max(1, count)) <= BytesMax
            || (leaf.RefusedAt != 0 && (uint)(_refusals - leaf.RefusedAt) <= window)
            || ++_refusals % RefusalsPerException == 0)
        {
            return true;
        }

        leaf.RefusedAt = _refusals;
        return false;
    }

    /// <summary>
    /// Stops counting a leaf that was replaced. Readers of older directories may keep using its block.
    /// </summary>
    /// <returns>Whether the leaf was cached, in which case its successor should be too.</returns>
    public bool Replace(LeafRef leaf)
    {
        if (leaf.CacheSlot < 0)
        {
            return false;
        }

        RemoveAt(leaf.CacheSlot);
        return true;
    }

    public void Clear()
    {
        foreach (var entry in _ring)
        {
            entry.Leaf.CacheSlot = -1;
        }

        _ring.Clear();
        _bytes = 0;
    }

    private void EvictOne()
    {
        while (true)
        {
            if (_hand >= _ring.Count)
            {
                _hand = 0;
            }

            var leaf = _ring[_hand].Leaf;
            if (!leaf.Touched)
            {
                leaf.SetCached(null);
                RemoveAt(_hand);
                return;
            }

            leaf.Touched = false;
            _hand++;
        }
    }

    private void RemoveAt(int slot)
    {
        _bytes -= _ring[slot].Bytes;
        _ring[slot].Leaf.CacheSlot = -1;
        var last = _ring[^1];
        _ring.RemoveAt(_ring.Count - 1);
        if (slot < _ring.Count)
        {
            _ring[slot] = last;
            last.Leaf.CacheSlot = slot;
        }
    }

    private readonly record struct Entry(LeafRef Leaf, int Bytes);
}
