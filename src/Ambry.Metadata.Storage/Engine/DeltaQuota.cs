namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// How much of the <see cref="DeltaLog"/> one flush may still retire: twice what steady changes need. When the log
/// first reaches its length, every delta of its oldest blocks asks for a rewrite. The quota spreads these over many
/// flushes, while the log grows by up to a half. A new instance allows nothing. Engine thread only.
/// </summary>
internal sealed class DeltaQuota
{
    private const int RewritesMin = 16;
    private const int RowsMin = 256;

    private bool _isOver;

    /// <summary>0 if the flush adds no deltas.</summary>
    public long LengthMax { get; private init; }

    public int Rewrites { get; set; }

    public int Rows { get; set; }

    public static DeltaQuota For(ShardView view, ShardEngineOptions options)
    {
        int leaves = view.Directory.LeafCount;
        int perLeaf = options.DeltasPerLeaf(leaves);
        return new DeltaQuota
        {
            LengthMax = leaves < options.DeltaLeavesMin ? 0 : (long)leaves * perLeaf,
            Rewrites = RewritesMin + (2 * view.Immutable.Count / perLeaf),

            // The largest changes take five rows each, with their share of a block.
            Rows = RowsMin + (10 * view.Immutable.Count),
        };
    }

    /// <summary>Once false, it stays so: a flush retires before it adds, and so reuses the freed pages.</summary>
    public bool WantsRetirement(DeltaLog log)
    {
        _isOver |= log.Length <= LengthMax || Rewrites <= 0 || Rows <= 0;
        return !_isOver;
    }
}
