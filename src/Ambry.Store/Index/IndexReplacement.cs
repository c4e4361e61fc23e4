using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <summary>
/// Writes the index files of one compaction cycle beside the old ones, then swaps them in atomically. Order: add,
/// complete, (the log commits,) commit, (the log releases its sources,) drop. A crash leaves stale files, of the target
/// before the log's commit and of the sources after it; the next start drops them. Disposing without a commit deletes
/// the new files. Used by one task.
/// </summary>
internal sealed class IndexReplacement : IAsyncDisposable
{
    private readonly BlobIndex _index;
    private readonly IndexServices _services;
    private readonly IndexRangeWriter _writer;
    private IndexFile? _remainder;
    private long _lastLsn;
    private bool _holdsIndex;
    private bool _committed;
    private bool _ended;
    private IReadOnlyList<IndexFile> _replaced = [];

    internal IndexReplacement(BlobIndex index, IndexServices services, long firstLsn)
    {
        _index = index;
        _services = services;
        _writer = new IndexRangeWriter(services.Folder, services.Limits, firstLsn);
        FirstLsn = firstLsn;
    }

    /// <summary>The replacement covers the log from here on.</summary>
    public long FirstLsn { get; }

    /// <summary>
    /// Takes the entry of a record with its new position; in LSN order. Writes a file whenever one is full.
    /// </summary>
    public ValueTask AddAsync(IndexEntry moved, CancellationToken token)
    {
        Invariant.Check(!_holdsIndex && !_committed && moved.Lsn >= FirstLsn);
        return _writer.AddAsync(moved, token);
    }

    /// <summary>
    /// Ends the range at <paramref name="lastLsn"/>. Writes the remaining entries, and rewrites the rest of an old file
    /// that extends past the range. Other index writes are blocked until <see cref="Commit"/> or disposal, so keep that
    /// interval short. The copies need not be durable yet; the log's commit ensures that.
    /// </summary>
    public async ValueTask CompleteAsync(long lastLsn, CancellationToken token)
    {
        Invariant.Check(!_holdsIndex && !_committed && lastLsn >= FirstLsn);
        _lastLsn = lastLsn;
        await _writer.CompleteAsync(lastLsn, logSegment: null, token);
        await _index.HoldForReplacementAsync(lastLsn, token);
        _holdsIndex = true;
        if (await _index.ReadRemainderAsync(lastLsn, token) is var (range, entries))
        {
            _remainder = await _services.Folder.WriteAndOpenAsync(range, entries, token);
        }
    }

    /// <summary>Atomically switches look-ups to the new entries, in memory. Call it after the log's commit.</summary>
    public void Commit()
    {
        Invariant.Check(_holdsIndex && !_committed);
        _replaced = _index.Switch(FirstLsn, _lastLsn, Made());
        _committed = true;
        Release();
    }

    /// <summary>Deletes the replaced files. Call it after the log has released its sources.</summary>
    public async ValueTask DropReplacedAsync(CancellationToken token)
    {
        Invariant.Check(_committed);
        foreach (IndexFile file in _replaced)
        {
            _services.Folder.Drop(file.Name);
        }

        await _services.Folder.SyncDropsAsync(token);
    }

    public ValueTask DisposeAsync()
    {
        if (_ended)
        {
            return default;
        }

        _ended = true;
        if (!_committed)
        {
            Abandon();
        }

        Release();
        _index.EndReplacement();
        return default;
    }

    private List<IndexFile> Made() => _remainder is null ? [.. _writer.Files] : [.. _writer.Files, _remainder];

    private void Abandon()
    {
        foreach (IndexFile file in Made())
        {
            file.Dispose();
            try
            {
                _services.Folder.Drop(file.Name);
            }
            catch (IOException fault)
            {
                Log.IndexFileLeft(_services.Logger, _services.Store, file.Name.ToString(), fault);
            }
        }
    }

    private void Release()
    {
        if (_holdsIndex)
        {
            _holdsIndex = false;
            _index.Release();
        }
    }
}
