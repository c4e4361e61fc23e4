namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// One version of a leaf under a projection, kept when it is tiny: the leaf holds little but delete markers, older
/// versions or lists of parts. Later scans read the summary, also after the cache has dropped the leaf. A changed leaf
/// is a new <see cref="LeafRef"/>, so a summary is never stale. Immutable.
/// </summary>
internal sealed record LeafSummary(IScanProjection Projection, SortedBlock Run)
{
    /// <summary>Each summary stays near the size of a leaf's other hints, whose budget it shares.</summary>
    private const int BytesMax = 1024;

    private static readonly SortedBlock Empty = SortedBlock.Of([]);

    public int MemoryBytes => 32 + (Run == Empty ? 0 : Run.MemoryBytes);

    /// <summary>
    /// Reads summaries where they exist and makes the missing ones. The first scan gets the whole leaf, which counts
    /// against the bounds of its page: no single scan loads a long run of leaves.
    /// </summary>
    public static LeafSource Over(LeafSource source, IScanProjection projection, LeafHints hints) => leaf =>
    {
        if (leaf.Summary is { } known && known.Projection == projection)
        {
            return known.Run;
        }

        var run = source(leaf);
        if (run is not null && Summarize(run, projection) is { } summary)
        {
            hints.Add(leaf, new LeafSummary(projection, summary));
        }

        return run;
    };

    private static SortedBlock? Summarize(SortedBlock run, IScanProjection projection)
    {
        var kept = new List<ShardItem>();
        int bytes = 0;
        for (int i = 0; i < run.Count && bytes <= BytesMax; i++)
        {
            if (projection.Project(run[i]) is { } item)
            {
                kept.Add(item);
                bytes += item.Key.Length + item.Value.Length;
            }
        }

        return bytes > BytesMax ? null : kept.Count == 0 ? Empty : SortedBlock.Of(kept);
    }
}
