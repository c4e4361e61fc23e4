using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Listings;

/// <summary>
/// The rows of several shards in key order. Each shard is asked for its likely share of the page, all at once; one that
/// turns out to hold more is asked for its next share while the current one is consumed, so at most one page a shard is
/// on its way. Used by one listing; disposing gives up what is on its way.
/// </summary>
internal sealed class RowMerge : IDisposable
{
    private readonly RowSource[] _sources;
    private readonly bool _isRolledUp;
    private int _wanted;

    public RowMerge(IReadOnlyList<IShard> shards, KeysQuery query)
    {
        _wanted = query.Limit;
        _isRolledUp = !query.Delimiter.IsEmpty;
        _sources = [.. shards.Select(shard => new RowSource(shard, query))];
    }

    /// <summary>Why the rows ended early; None when they did not.</summary>
    public MetadataError Error { get; private set; }

    /// <summary>Null at the end, or after an error. A common prefix comes once from each shard that has it.</summary>
    public async ValueTask<ShardRow?> NextAsync(CancellationToken token)
    {
        // A page may be empty and yet not the last: what it looked at was all hidden.
        while (AnyNeedsPage())
        {
            await FillAsync(token);
        }

        RowSource? smallest = null;
        foreach (var source in _sources)
        {
            if (source.Error != MetadataError.None)
            {
                Error = source.Error;
                return null;
            }

            if (source.HasRow
                && (smallest is null || source.Row.Key.Span.SequenceCompareTo(smallest.Row.Key.Span) < 0))
            {
                smallest = source;
            }
        }

        return smallest is null ? null : Take(smallest, token);
    }

    public void Dispose() => Array.ForEach(_sources, source => source.Dispose());

    private ShardRow Take(RowSource source, CancellationToken token)
    {
        var row = source.Take();
        _wanted = Math.Max(1, _wanted - (_isRolledUp ? 0 : 1));
        if (source.RowsLeft < Expected())
        {
            source.ReadAhead(Share(), token);
        }

        return row;
    }

    private bool AnyNeedsPage()
    {
        foreach (var source in _sources)
        {
            if (source.NeedsPage)
            {
                return true;
            }
        }

        return false;
    }

    private Task FillAsync(CancellationToken token)
    {
        int share = Share();
        return Task.WhenAll(
            _sources.Where(source => source.NeedsPage).Select(source => source.FillAsync(share, token)));
    }

    /// <summary>How many of the rows still wanted a shard should hold; common prefixes tend to be in all of them.
    /// </summary>
    private int Expected() => _isRolledUp ? _wanted : (_wanted + _sources.Length - 1) / _sources.Length;

    /// <summary>
    /// Names are dealt to shards as by dice: three standard deviations above the expected, so that a second page is
    /// rare.
    /// </summary>
    private int Share()
    {
        int expected = Expected();
        return Math.Min(_wanted, expected + (int)(3 * Math.Sqrt(expected)) + 2);
    }
}
