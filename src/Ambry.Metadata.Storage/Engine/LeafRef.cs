namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// One version of one leaf in the directory. Rewriting a leaf makes a new reference with the same id, so a reader that
/// holds an old directory never sees newer content under it. The cached block is set and cleared by the engine thread,
/// read by any.
/// </summary>
internal sealed class LeafRef(int id, ReadOnlyMemory<byte> lowerBound)
{
    private SortedBlock? _cached;
    private LeafFilter? _filter;
    private FenceKeys? _fences;
    private LeafSummary? _summary;

    public int Id { get; } = id;

    /// <summary>Every key of the leaf is at or above it; empty for the first leaf.</summary>
    public ReadOnlyMemory<byte> LowerBound { get; } = lowerBound;

    /// <summary>The index of the flush that wrote it; 0 for one that existed at opening.</summary>
    public long WrittenAt { get; init; }

    /// <summary>
    /// Whether the leaf was read since the last cache sweep. Racy on purpose: a lost mark costs a fetch.
    /// </summary>
    public bool Touched { get; set; }

    /// <summary>The position in the cache's ring. Engine thread only.</summary>
    public int CacheSlot { get; set; } = -1;

    /// <summary>The cache's count of refusals when it last refused this leaf. Engine thread only.</summary>
    public long? RefusedAt { get; set; }

    public SortedBlock? Cached
    {
        get
        {
            var run = Volatile.Read(ref _cached);
            if (run is not null && !Touched)
            {
                Touched = true;
            }

            return run;
        }
    }

    /// <summary>Known once the leaf has been read or written; outlives the cached block.</summary>
    public LeafFilter? Filter
    {
        get => Volatile.Read(ref _filter);
        set => Volatile.Write(ref _filter, value);
    }

    /// <summary>As <see cref="Filter"/>.</summary>
    public FenceKeys? Fences
    {
        get => Volatile.Read(ref _fences);
        set => Volatile.Write(ref _fences, value);
    }

    /// <summary>Set by scans on any thread; outlives the cached block.</summary>
    public LeafSummary? Summary
    {
        get => Volatile.Read(ref _summary);
        set => Volatile.Write(ref _summary, value);
    }

    public void SetCached(SortedBlock? run) => Volatile.Write(ref _cached, run);
}
