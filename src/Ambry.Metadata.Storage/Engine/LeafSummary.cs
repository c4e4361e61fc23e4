namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// One version of a leaf under a projection, kept when it is tiny: the leaf holds little but delete markers, older
/// versions or lists of parts. Later scans read the summary, also after the cache has dropped the leaf. A changed leaf
/// is a new <see cref="LeafRef"/>, so a summary is never stale. Immutable.
/// </summary>
internal sealed record LeafSummary(IScanProjection Projection, SortedBlock Run)
{
    /// <summary>
    /// Summaries are outside the cache's budget, so each stays near the size of a leaf's other metadata.
    /// </summary>
    private const int BytesMax = 1024;

    private static readonly SortedBlock Empty = Pack([]);

    /// <summary>
    /// Reads summaries where they exist and makes the missing ones. The first scan gets the whole leaf, which counts
    /// against the bounds of its page: no single scan loads a long run of leaves.
    /// </summary>
    public static LeafSource Over(LeafSource source, IScanProjection projection) => leaf =>
    {
        if (leaf.Summary is { } known && known.Projection == projection)
        {
            return known.Run;
        }

        var run = source(leaf);
        if (run is not null && Summarize(run, projection) is { } summary)
        {
            leaf.Summary = new LeafSummary(projection, summary);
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

        return bytes > BytesMax ? null : kept.Count == 0 ? Empty : Pack([.. kept]);
    }

    private static SortedBlock Pack(ReadOnlySpan<ShardItem> items) =>
        SortedBlock.Decode(SortedBlockWriter.Encode(BlockKind.Leaf, id: 0, items), BlockKind.Leaf, id: 0);
}
