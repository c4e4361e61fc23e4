using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>Reads the rows of one shard page by page, with read-ahead. Used by one listing.</summary>
internal sealed class RowSource(IShard shard, KeysQuery query) : IDisposable
{
    private ShardPage _page = new(MetadataError.None, [], IsTruncated: true, query.From);
    private Task<ShardPage>? _ahead;
    private CancellationTokenSource? _aheadStop;
    private ReadOnlyMemory<byte> _from = query.From;
    private ShardRow _row;

    public bool NeedsPage => !HasRow && _page is { IsTruncated: true, Error: MetadataError.None };

    public bool HasRow => RowsLeft > 0;

    public int RowsLeft { get; private set; }

    /// <summary>The key of the next row. The merge compares it once for every row of every shard.</summary>
    public ReadOnlyMemory<byte> Key => _row.Key;

    public MetadataError Error => _page.Error;

    public ShardRow Take()
    {
        ShardRow row = _row;
        MoveTo(RowsLeft - 1);
        return row;
    }

    /// <summary>Requests the next page, if there may be one and it is not already in flight.</summary>
    public void ReadAhead(int rows, CancellationToken token)
    {
        if (_ahead is null && _page.IsTruncated && Behind() is { } from)
        {
            _from = from;
            _aheadStop = CancellationTokenSource.CreateLinkedTokenSource(token);
            _ahead = shard.ReadAsync(query with { From = from, Limit = rows }, _aheadStop.Token).AsTask();
        }
    }

    /// <summary>Advances to the next page.</summary>
    public async Task FillAsync(int rows, CancellationToken token)
    {
        ReadAhead(rows, token);
        _page = _ahead is null ? new ShardPage(MetadataError.None, [], IsTruncated: false) : await _ahead;
        MoveTo(_page.Rows.Count);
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
        // The read is abandoned, so mark any fault as observed.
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

    private void MoveTo(int rowsLeft)
    {
        RowsLeft = rowsLeft;
        _row = rowsLeft > 0 ? _page.Rows[^rowsLeft] : default;
    }

    /// <summary>The position at which the scan resumes; null if nothing can follow.</summary>
    private ReadOnlyMemory<byte>? Behind()
    {
        if (_page.Next is { } next)
        {
            return next;
        }

        if (_page.Rows.Count == 0)
        {
            // An empty page without a cursor: retry from its start.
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
