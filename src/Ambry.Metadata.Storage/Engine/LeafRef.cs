namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// One version of one leaf in the directory: a document and the deltas over it. Each change makes a new reference, so
/// a reader that holds an old directory never sees newer content under it. The cached block includes the deltas; it is
/// set and cleared by the engine thread, read by any.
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

    /// <summary>The index of the flush that wrote its document; 0 for one that existed at opening.</summary>
    public long WrittenAt { get; init; }

    /// <summary>Oldest first. Set before the reference is published.</summary>
    public LeafDelta[] Deltas { get; set; } = [];

    /// <summary>The number of entries in the document, once it has been read or written. Racy.</summary>
    public byte? Entries { get; set; }

    /// <summary>Where the document begins, if that is known. Racy on purpose: readers verify what they find.</summary>
    public LiteAddress Address { get; set; }

    /// <summary>
    /// Whether the leaf was read since the last cache sweep. Racy on purpose: a lost mark costs a fetch.
    /// </summary>
    public bool Touched { get; set; }

    /// <summary>The position in the cache's ring. Engine thread only.</summary>
    public int CacheSlot { get; set; } = -1;

    /// <summary>The cache's count of refusals when it last refused this leaf; 0 for never. Racy.</summary>
    public int RefusedAt { get; set; }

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

    /// <summary>Covers the keys without a delta. It outlives the cached block: see <see cref="LeafHints"/>.</summary>
    public LeafFilter? Filter
    {
        get => Volatile.Read(ref _filter);
        set => Volatile.Write(ref _filter, value);
    }

    /// <summary>Outlives the cached block.</summary>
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

    /// <summary>False means that the key is not in the leaf.</summary>
    public bool MayContain(ReadOnlySpan<byte> key)
    {
        if (Filter is not { } filter || filter.MayContain(key))
        {
            return true;
        }

        byte fingerprint = LeafDelta.FingerprintOf(key);
        foreach (var delta in Deltas)
        {
            if (delta.Fingerprint == fingerprint)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the next version, with the same document. Fences stay unless they speak of a changed key.
    /// </summary>
    public LeafRef With(List<ShardChange> changes, LeafDelta[] added) => new(Id, LowerBound)
    {
        WrittenAt = WrittenAt,
        Address = Address,
        Entries = Entries,
        Deltas = [.. Deltas, .. added],
        Filter = Filter,
        Fences = Fences is { } fences && !changes.Exists(one => fences.TryFind(one.Key.Span, out _)) ? fences : null,
    };
}
