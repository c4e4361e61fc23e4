using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Owns the flushed leaves of a shard: the LiteDB store over its page file, the leaf cache and the snapshot pins. It
/// keeps the cache and the pins consistent with the store. Only the engine thread calls its methods.
/// </summary>
internal sealed class LeafTree(string name, PageFile pages, LeafStore store, ShardEngineOptions options, ILogger logger)
{
    private readonly LeafCache _cache = new(options.CacheBytes);

    public PageFile Pages { get; } = pages;

    /// <summary>The open store. <see cref="Reopen"/> replaces it.</summary>
    public LeafStore Store { get; private set; } = store;

    public SnapshotPins Pins { get; } = new(store.PinnedAtOpening);

    public long CacheBytes => _cache.Bytes;

    public void SizeCacheFor(LeafDirectory directory) =>
        _cache.BytesMax = options.GrownFor(directory.LeafCount).CacheBytes;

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

    /// <summary>For a look-up; see <see cref="LeafCache.Offer"/>.</summary>
    public SortedBlock FetchOnce(LeafRef leaf)
    {
        var run = leaf.Cached;
        if (run is null)
        {
            _cache.Offer(leaf, run = Load(leaf));
        }

        return run;
    }

    /// <summary>For a search, which leaves nothing in memory.</summary>
    public SortedBlock FetchUncached(LeafRef leaf) => leaf.Cached ?? Read(leaf);

    /// <summary>Replaces the cached leaves that a flush step has rewritten.</summary>
    public void UpdateCache(FlushStep step)
    {
        var wasCached = step.Replaced.Where(_cache.Replace).ToHashSet();
        foreach (var written in step.Written)
        {
            if (written.Replaces is { } old && wasCached.Contains(old))
            {
                _cache.Add(written.Leaf, SortedBlock.Decode(written.Payload, BlockKind.Leaf, written.Leaf.Id));
            }
        }

        if (Pins.HasSnapshots)
        {
            // A snapshot keeps the old references alive, and the cache no longer accounts for their memory.
            step.Replaced.ForEach(leaf => leaf.SetCached(null));
        }
    }

    /// <summary>Discards the staged pages, reopens LiteDB at the last commit and returns its directory.</summary>
    public LeafDirectory Reopen()
    {
        CloseLite();
        _cache.Clear();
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
        return Store.LoadLeaf(leaf.Id);
    }

    private SortedBlock Load(LeafRef leaf)
    {
        var run = Read(leaf);
        leaf.Filter ??= LeafFilter.Of(run);
        leaf.Fences ??= FenceKeys.Of(run);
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
