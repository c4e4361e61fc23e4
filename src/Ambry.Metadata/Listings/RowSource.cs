using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>The rows of one shard, a page at a time, the next page possibly on its way. Used by one listing.</summary>
internal sealed class RowSource(IShard shard, KeysQuery query) : IDisposable
{
    private ShardPage _page = new(MetadataError.None, [], IsTruncated: true, query.From);
    private Task<ShardPage>? _ahead;
    private CancellationTokenSource? _aheadStop;
    private ReadOnlyMemory<byte> _from = query.From;
    private int _at;

    public bool NeedsPage => !HasRow && _page is { IsTruncated: true, Error: MetadataError.None };

    public bool HasRow => _at < _page.Rows.Count;

    public int RowsLeft => _page.Rows.Count - _at;

    public ShardRow Row => _page.Rows[_at];

    public MetadataError Error => _page.Error;

    public ShardRow Take() => _page.Rows[_at++];

    /// <summary>Asks for the page behind the current one, when there may be one and it was not asked for yet.</summary>
    public void ReadAhead(int rows, CancellationToken token)
    {
        if (_ahead is null && _page.IsTruncated && Behind() is { } from)
        {
            _from = from;
            _aheadStop = CancellationTokenSource.CreateLinkedTokenSource(token);
            _ahead = shard.ReadAsync(query with { From = from, Limit = rows }, _aheadStop.Token).AsTask();
        }
    }

    /// <summary>Goes on to the next page.</summary>
    public async Task FillAsync(int rows, CancellationToken token)
    {
        ReadAhead(rows, token);
        _page = _ahead is null ? new ShardPage(MetadataError.None, [], IsTruncated: false) : await _ahead;
        _at = 0;
        _ahead = null;
        _aheadStop?.Dispose();
        _aheadStop = null;
    }

    public void Dispose()
    {
        if (_ahead is null)
        {
            return;
        }

        _aheadStop?.Cancel();
        // Nobody waits for it any more; what becomes of it is of no interest, so its fault counts as seen.
        _ = _ahead.ContinueWith(
            static (ahead, stop) =>
            {
                _ = ahead.Exception;
                ((CancellationTokenSource?)stop)?.Dispose();
            },
            _aheadStop,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>Where the walk goes on; null when nothing can follow.</summary>
    private ReadOnlyMemory<byte>? Behind()
    {
        if (_page.Next is { } next)
        {
            return next;
        }

        if (_page.Rows.Count == 0)
        {
            // An empty page that does not say how far it came: from its own beginning once more.
            return _from;
        }

        var last = _page.Rows[^1];
        if (last.Value is { } value)
        {
            return query.WithVersions ? VersionWalk.Behind(last.Key, value) : [.. last.Key.Span, 0];
        }

        return StateKeys.TryReadName(last.Key.Span, out byte[] prefix, out _)
            && StateKeys.Successor(prefix) is { } successor
            ? StateKeys.Name(query.Table, query.Owner, successor)
            : default(ReadOnlyMemory<byte>?);
    }
}
