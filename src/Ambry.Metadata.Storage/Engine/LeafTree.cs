using Ambry.Log;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Owns the flushed leaves of a shard: the LiteDB store over its page file, the leaf cache and the snapshot pins. It
/// keeps the cache and the pins consistent with the store. Engine thread only, unless a method says otherwise.
/// </summary>
internal sealed class LeafTree(string name, PageFile pages, LeafStore store, ShardEngineOptions options, ILogger logger)
{
    private readonly LeafCache _cache = new(options.CacheBytes);

    // The lower bounds of the running flush's leaves whose addresses are unknown.
    private readonly List<ReadOnlyMemory<byte>> _unlocated = [];

    public LeafHints Hints { get; } = new(options.HintBytes);

    public PageFile Pages { get; } = pages;

    /// <summary>The open store. <see cref="Reopen"/> replaces it.</summary>
    public LeafStore Store { get; private set; } = store;

    public SnapshotPins Pins { get; } = new(store.PinnedAtOpening);

    public long CacheBytes => _cache.Bytes;

    public void SizeCacheFor(LeafDirectory directory) =>
        _cache.BytesMax = options.CacheBytesFor(directory.LeafCount);

    /// <summary>For a scan, whose next page is likely to begin in a leaf of this one.</summary>
    public SortedBlock Fetch(LeafRef leaf)
    {
        var run = leaf.Cached;
        if (run is null)
        {
            _cache.Add(leaf, run = Load(leaf));
        }

        return run;
    }

    /// <inheritdoc cref="LeafCache.Admits"/>
    public bool Admits(LeafRef leaf) => _cache.Admits(leaf);

    /// <summary>Looks up a key without caching its leaf.</summary>
    public ReadOnlyMemory<byte>? Get(LeafRef leaf, ReadOnlySpan<byte> key)
    {
        options.Metrics.LeafRead();
        Store.Reader.TryGet(leaf, key, mayBlock: true, out var value, out var document);
        if (document is not null && leaf.Filter is null)
        {
            leaf.Filter = LeafFilter.Of(document);
            Hints.Charge(leaf.Filter.MemoryBytes);
        }

        return value;
    }

    /// <summary>
    /// The same on any thread, from the kernel's cache. The value is valid only if the leaf is current afterwards.
    /// </summary>
    public bool TryGetAtOnce(LeafRef leaf, ReadOnlySpan<byte> key, out ReadOnlyMemory<byte>? value)
    {
        try
        {
            if (Store.Reader.TryGet(leaf, key, mayBlock: false, out value, out _))
            {
                options.Metrics.LeafRead();
                return true;
            }
        }
        catch (CorruptRecordException)
        {
            // The leaf may be from a flush that was rolled back. The engine thread decides whether this is damage.
            value = null;
        }

        return false;
    }

    /// <summary>Call it after the commit of a flush.</summary>
    public void FinishCommit(LeafDirectory directory)
    {
        Pages.FinishCommit();
        SizeCacheFor(directory);
        Store.Reader.OnCommitted(_unlocated.Select(bound => directory[directory.Find(bound.Span)])
            .Where(leaf => leaf.Address.IsNone).Distinct().ToDictionary(leaf => leaf.Id));
        _unlocated.Clear();
    }

    /// <summary>For a search, which leaves nothing in memory.</summary>
    public SortedBlock FetchUncached(LeafRef leaf) => leaf.Cached ?? Read(leaf);

    /// <summary>Replaces the cached leaves that a flush step has rewritten.</summary>
    public void UpdateCache(FlushStep step)
    {
        var wasCached = step.Replaced.Where(_cache.Replace).ToHashSet();
        foreach (var written in step.Written)
        {
            if (written is { Replaces: { } old, Items: { } items } && wasCached.Contains(old))
            {
                _cache.Add(written.Leaf, SortedBlock.Of(items));
            }

            if (written.Leaf is { Address.IsNone: true, Deltas: [] })
            {
                _unlocated.Add(written.Leaf.LowerBound);
            }
        }

        Hints.Charge(step.Written.Sum(one => LeafHints.BytesOf(one.Leaf)) - step.Replaced.Sum(LeafHints.BytesOf));
        Hints.Trim(step.Directory);

        if (Pins.HasSnapshots)
        {
            // A snapshot keeps the old references alive, and no budget accounts for their memory.
            foreach (var leaf in step.Replaced)
            {
                leaf.SetCached(null);
                (leaf.Filter, leaf.Fences, leaf.Summary) = (null, null, null);
            }
        }
    }

    /// <summary>Discards the staged pages, reopens LiteDB at the last commit and returns its directory.</summary>
    public LeafDirectory Reopen()
    {
        CloseLite();
        _cache.Clear();
        _unlocated.Clear();
        Pages.Discard();
        Store = LeafStore.Open(Pages, out var directory);
        Pins.Reset(Store.PinnedAtOpening);
        return directory;
    }

    public void Close()
    {
        CloseLite();
        Pages.Dispose();
    }

    private SortedBlock Read(LeafRef leaf)
    {
        options.Metrics.LeafRead();
        return Store.Reader.Load(leaf);
    }

    private SortedBlock Load(LeafRef leaf)
    {
        var run = Read(leaf);
        long before = LeafHints.BytesOf(leaf);
        leaf.Filter ??= LeafFilter.Of(run);
        leaf.Fences ??= FenceKeys.Of(run);
        Hints.Charge(LeafHints.BytesOf(leaf) - before);
        return run;
    }

    private void CloseLite()
    {
        try
        {
            Store.Dispose();
        }
        catch (Exception fault)
        {
            // LiteDB reports earlier faults when it stops. It holds no data that needs saving.
            EngineLog.CloseFault(logger, name, fault);
        }
    }
}
