using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Listings;

/// <summary>
/// Merges the rows of several shards in key order. Requests each shard's expected share of the page concurrently. If a
/// shard has more, its next share is prefetched, with at most one page in flight per shard. Used by one listing;
/// disposing abandons the reads in flight.
/// </summary>
internal sealed class RowMerge : IDisposable
{
    private readonly RowSource[] _sources;
    private readonly int _readAheadRowsMax;
    private ReadOnlyMemory<byte> _lastPrefix;
    private int _wanted;

    // The rows taken, and how many of them repeated a common prefix from another shard.
    private int _taken;
    private int _repeated;

    public RowMerge(IReadOnlyList<IShard> shards, KeysQuery query)
    {
        _wanted = query.Limit;
        _sources = [.. shards.Select(shard => new RowSource(shard, query))];

        // The first rows are too few to show how often common prefixes repeat.
        _readAheadRowsMax = query.Delimiter.IsEmpty ? int.MaxValue : (Share() + 1) / 2;
    }

    /// <summary>Why the rows ended early; None when they did not.</summary>
    public MetadataError Error { get; private set; }

    /// <summary>Whether a shard's next page must be read before another row can be taken.</summary>
    public bool NeedsFill => Error == MetadataError.None && Array.Exists(_sources, source => source.NeedsPage);

    /// <summary>The rows that have been read and not yet taken.</summary>
    public int RowsReady => _sources.Sum(source => source.RowsLeft);

    public async ValueTask FillAsync(CancellationToken token)
    {
        // An empty page need not be the last: all the rows it examined may be hidden.
        while (NeedsFill)
        {
            int share = Share();
            await Task.WhenAll(
                _sources.Where(source => source.NeedsPage).Select(source => source.FillAsync(share, token)));
            Error = Array.Find(_sources, source => source.Error != MetadataError.None)?.Error ?? MetadataError.None;
        }
    }

    /// <summary>
    /// False at the end, after an error, and when a fill is needed. A common prefix comes once from each shard that has
    /// it.
    /// </summary>
    public bool TryTake(out ShardRow row, CancellationToken token)
    {
        row = default;
        RowSource? smallest = null;
        ReadOnlySpan<byte> smallestKey = default;
        foreach (var source in _sources)
        {
            if (source.HasRow)
            {
                ReadOnlySpan<byte> key = source.Key.Span;
                if (smallest is null || key.SequenceCompareTo(smallestKey) < 0)
                {
                    smallest = source;
                    smallestKey = key;
                }
            }
            else if (source.NeedsPage)
            {
                return false;
            }
        }

        if (smallest is null || Error != MetadataError.None)
        {
            return false;
        }

        row = Take(smallest, token);
        return true;
    }

    public void Dispose() => Array.ForEach(_sources, source => source.Dispose());

    private ShardRow Take(RowSource source, CancellationToken token)
    {
        var row = source.Take();
        bool isRepeated = row.Value is null && row.Key.Span.SequenceEqual(_lastPrefix.Span);
        _lastPrefix = row.Value is null ? row.Key : default;
        _taken++;
        _repeated += isRepeated ? 1 : 0;
        _wanted = Math.Max(1, _wanted - (isRepeated ? 0 : 1));
        if (source.RowsLeft < Math.Min(Expected(), _readAheadRowsMax))
        {
            source.ReadAhead(Share(), token);
        }

        return row;
    }

    /// <summary>
    /// How many of the rows still wanted a shard should hold. A key is in one shard and a common prefix in up to all,
    /// so the rows taken so far give the estimate.
    /// </summary>
    private int Expected()
    {
        long rows = _repeated == 0 ? _wanted : (long)_wanted * _taken / (_taken - _repeated);
        return (int)((rows + _sources.Length - 1) / _sources.Length);
    }

    /// <summary>
    /// Keys are spread randomly over shards. Three standard deviations above the mean make a second page rare.
    /// </summary>
    private int Share()
    {
        int expected = Expected();
        return Math.Min(_wanted, expected + (int)(3 * Math.Sqrt(expected)) + 2);
    }
}
