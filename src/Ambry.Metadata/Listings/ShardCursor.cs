using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Listings;

/// <summary>Walks the range of a query in one shard's state in order, a small page at a time. Used by one listing.
/// </summary>
internal sealed class ShardCursor(IShardState state, KeysQuery query, int firstPage)
{
    private const int MaxPage = 512;

    private IReadOnlyList<ShardItem> _page = [];
    private int _at;
    private int _pageSize = Math.Clamp(firstPage, 1, MaxPage);
    private ReadOnlyMemory<byte> _next = query.From;
    private bool _isEnded;
    private bool _isBehindSeek;

    public bool HasCurrent => _at < _page.Count;

    public ShardItem Current => _page[_at];

    /// <summary>False when the value may be truncated: see <see cref="ReadWholeAsync"/>.</summary>
    public bool IsWhole { get; private set; } = true;

    /// <summary>Whether the next page must be read before the cursor can advance.</summary>
    public bool NeedsFill => !HasCurrent && !_isEnded;

    /// <summary>With a delimiter, one seek is usually followed by another, so a seek reads only one item.</summary>
    public Task FillAsync(CancellationToken token) =>
        _isBehindSeek && !query.Delimiter.IsEmpty ? PeekAsync(token) : FillPageAsync(token);

    /// <summary>Rereads the current item with its full value, and the items after it.</summary>
    public Task ReadWholeAsync(CancellationToken token)
    {
        _next = Current.Key;
        return FillPageAsync(token);
    }

    public void Advance() => _at++;

    /// <summary>Skips all items below a key without fetching them.</summary>
    public void Seek(ReadOnlyMemory<byte> key)
    {
        while (HasCurrent && Current.Key.Span.SequenceCompareTo(key.Span) < 0)
        {
            _at++;
        }

        if (!HasCurrent && _next.Span.SequenceCompareTo(key.Span) < 0)
        {
            _next = key;
            _isBehindSeek = true;
            _pageSize = Math.Clamp(firstPage, 1, MaxPage);
            _isEnded |= key.Span.SequenceCompareTo(query.To.Span) >= 0;
        }
    }

    private async Task PeekAsync(CancellationToken token)
    {
        var first = await state.PeekAsync(_next, query.To, token);
        _page = first is { } item ? [item] : [];
        _at = 0;
        IsWhole = false;
        _isBehindSeek = false;
        _isEnded = first is null;
        _next = first is { } found ? Behind(found.Key) : _next;
    }

    private async Task FillPageAsync(CancellationToken token)
    {
        IsWhole = true;
        _isBehindSeek = false;
        var scan = new PageScan(_next, query.To, _pageSize, ListingProjection.Of(query));
        var page = query.WithVersions
            ? await VersionWalk.ReadAsync(state, scan, token)
            : await state.ScanPageAsync(scan, token);
        _page = page.Items;
        _at = 0;
        _isEnded = !page.IsTruncated;
        _pageSize = Math.Min(_pageSize * 2, MaxPage);
        if (_page.Count > 0)
        {
            var last = _page[^1];
            _next = query.WithVersions ? VersionWalk.Behind(last.Key, last.Value) : Behind(last.Key);
        }
    }

    private static byte[] Behind(ReadOnlyMemory<byte> key)
    {
        byte[] next = new byte[key.Length + 1];
        key.CopyTo(next);
        return next;
    }
}
