using System.Runtime.InteropServices;
using Ambry.Disks;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Builds a folder for <see cref="ShardEngine"/> from items in key order. Writes full leaves with ascending ids in
/// transactions of a few MiB and commits periodically, so neither memory nor the double-write journal grows with the
/// shard. A marker flags the folder until it is complete and durable. One caller at a time.
/// </summary>
internal sealed class ShardImport : IShardImport
{
    /// <summary>Leaves of one LiteDB transaction.</summary>
    private const long BytesPerTransaction = 2 << 20;

    /// <summary>Staged bytes per commit: a few seconds of work. The double-write journal grows to this size.</summary>
    private const long BytesPerCommit = 32 << 20;

    /// <summary>The id of a new store's initial leaf and directory page.</summary>
    private const int FirstId = 1;

    /// <summary>Leaves room for leaf splits, like a page that was just split.</summary>
    private const int LeavesPerDirectoryPage = LeafLimits.DirectoryEntriesMax * 3 / 4;

    private readonly ShardFiles _files;
    private readonly ShardEngineOptions _options;
    private readonly ILogger _logger;
    private readonly EngineThread _thread;
    private readonly PageFile _pages;
    private readonly LeafStore _store;
    private readonly List<ReadyLeaf> _ready = [];
    private readonly List<LeafRef> _directoryPage = [];
    private List<ShardItem> _leaf = [];
    private long _leafBytes;
    private long _readyBytes;
    private byte[] _last = [];
    private ReadOnlyMemory<byte> _lastOfPrevious;
    private int _pagesWritten;
    private bool _isFirst = true;
    private bool _isClosed;
    private bool _isComplete;

    private ShardImport(
        ShardFiles files,
        ShardEngineOptions options,
        ILogger logger,
        EngineThread thread,
        PageFile pages,
        LeafStore store)
    {
        _files = files;
        _options = options;
        _logger = logger;
        _thread = thread;
        _pages = pages;
        _store = store;
    }

    public long Items { get; private set; }

    /// <summary>Starts a shard in a folder, after removing any unfinished import.</summary>
    /// <exception cref="InvalidOperationException">There is a shard in the folder.</exception>
    public static async ValueTask<ShardImport> BeginAsync(
        IDisk disk, string folder, ShardEngineOptions options, ILogger logger, CancellationToken token)
    {
        var files = new ShardFiles(disk, folder, options.JournalPreallocateBytes);
        if (files.Exists && !files.IsHalfMade)
        {
            throw new InvalidOperationException($"There is a shard in {folder}.");
        }

        if (files.IsHalfMade)
        {
            await files.RemoveAsync(token).ConfigureAwait(false);
        }

        var pages = await files.BeginImportAsync(token).ConfigureAwait(false);
        var thread = new EngineThread(disk, $"import {folder}", queueMax: 1, static () => false);
        try
        {
            var store = await thread.RunAsync(() => LeafStore.Open(pages, out _), token).ConfigureAwait(false);
            return new ShardImport(files, options, logger, thread, pages, store);
        }
        catch
        {
            await thread.StopAsync().ConfigureAwait(false);
            pages.Dispose();
            await files.RemoveAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    public async ValueTask AppendAsync(IReadOnlyList<ShardItem> items, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        foreach (var item in items)
        {
            Add(item);
            if (_readyBytes >= BytesPerTransaction)
            {
                await FlushAsync(token).ConfigureAwait(false);
            }
        }
    }

    public async ValueTask CompleteAsync(long index, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        EndLeaf();
        await FlushAsync(token).ConfigureAwait(false);
        await _thread.RunAsync(() => WriteRoot(index), token).ConfigureAwait(false);
        await CommitAsync(token).ConfigureAwait(false);
        await CloseAsync().ConfigureAwait(false);
        await _files.EndImportAsync(token).ConfigureAwait(false);
        _isComplete = true;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isClosed)
        {
            await CloseAsync().ConfigureAwait(false);
        }

        if (!_isComplete)
        {
            try
            {
                await _files.RemoveAsync(CancellationToken.None).ConfigureAwait(false);
            }
            catch (IOException fault)
            {
                // The marker remains, so the next opening removes the import.
                SnapshotLog.ImportLeft(_logger, _files.Name, fault);
            }
        }
    }

    private void Add(ShardItem item)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(item.Key.Length, _options.KeyBytesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(item.Value.Length, _options.ValueBytesMax);
        if (Items > 0 && item.Key.Span.SequenceCompareTo(_last) <= 0)
        {
            throw new ArgumentException("The keys do not rise.", nameof(item));
        }

        int size = LeafSplit.Size(item);
        if (_leaf.Count >= LeafLimits.SplitEntries
            || (_leaf.Count > 0 && _leafBytes + size > LeafLimits.SplitBytes))
        {
            EndLeaf();
        }

        // The caller may reuse its buffer.
        _last = item.Key.ToArray();
        _leaf.Add(new ShardItem(_last, item.Value.ToArray()));
        _leafBytes += size;
        Items++;
    }

    private void EndLeaf()
    {
        if (_leaf.Count == 0)
        {
            return;
        }

        var lowerBound = _isFirst ? default : ByteOrder.Separator(_lastOfPrevious, _leaf[0].Key);
        _isFirst = false;
        _lastOfPrevious = _leaf[^1].Key;
        _ready.Add(new ReadyLeaf(lowerBound, _leaf));
        _readyBytes += _leafBytes;
        _leaf = new List<ShardItem>(LeafLimits.SplitEntries);
        _leafBytes = 0;
    }

    private async ValueTask FlushAsync(CancellationToken token)
    {
        if (_ready.Count == 0)
        {
            return;
        }

        await _thread.RunAsync(WriteReady, token).ConfigureAwait(false);
        _ready.Clear();
        _readyBytes = 0;
        if (_pages.StagedBytes >= BytesPerCommit)
        {
            await CommitAsync(token).ConfigureAwait(false);
        }
    }

    private bool WriteReady()
    {
        _store.Begin();
        foreach (var ready in _ready)
        {
            // Overwrite the new store's initial leaf.
            int id = _directoryPage.Count == 0 && _pagesWritten == 0 ? FirstId : _store.TakeLeafId();
            var items = CollectionsMarshal.AsSpan(ready.Items);
            _store.WriteLeaf(id, SortedBlockWriter.Encode(BlockKind.Leaf, id, items));
            _directoryPage.Add(new LeafRef(id, ready.LowerBound));
            if (_directoryPage.Count == LeavesPerDirectoryPage)
            {
                WriteDirectoryPage();
            }
        }

        _store.Commit();
        _store.CheckpointAbove(_options.CheckpointLogBytes);
        return true;
    }

    private bool WriteRoot(long index)
    {
        _store.Begin();
        WriteDirectoryPage();
        _store.WriteRoot(index);
        _store.Commit();
        _store.Checkpoint();
        _pages.Stamp();
        return true;
    }

    private void WriteDirectoryPage()
    {
        if (_directoryPage.Count > 0)
        {
            int id = _pagesWritten++ == 0 ? FirstId : _store.TakeDirectoryId();
            _store.WriteDirectoryPage(new DirectoryPage(id, [.. _directoryPage]));
            _directoryPage.Clear();
        }
    }

    private async ValueTask CommitAsync(CancellationToken token)
    {
        await _pages.CommitAsync(token).ConfigureAwait(false);
        await _thread.RunAsync(
            () =>
            {
                _pages.FinishCommit();
                return true;
            },
            CancellationToken.None).ConfigureAwait(false);
    }

    private async ValueTask CloseAsync()
    {
        _isClosed = true;
        await _thread.RunAsync(CloseHere, CancellationToken.None).ConfigureAwait(false);
        await _thread.StopAsync().ConfigureAwait(false);
    }

    private bool CloseHere()
    {
        try
        {
            _store.Dispose();
        }
        catch (Exception fault)
        {
            // LiteDB reports faults when it stops. The data is already committed or is being discarded.
            SnapshotLog.ImportCloseFault(_logger, _files.Name, fault);
        }

        _pages.Dispose();
        return true;
    }

    private readonly record struct ReadyLeaf(ReadOnlyMemory<byte> LowerBound, List<ShardItem> Items);
}
