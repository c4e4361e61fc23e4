using Ambry.Log;

namespace Ambry.Store.Index;

/// <summary>The results of recovery, for the startup log message.</summary>
internal readonly record struct RecoveryReport(int FilesLoaded, int FilesDropped, long RecordsScanned);

/// <summary>
/// Builds a store's index at opening: loads the intact files that cover live records, and fills the gaps between and
/// after them from the log. Index files are derived from the log, so a bad one is dropped. Used once, by one task.
/// </summary>
internal sealed class IndexRecovery(IndexServices services) : IDisposable
{
    private readonly List<IndexFile> _files = [];
    private readonly List<IndexFile> _segments = [];
    private ILookup<uint, IndexFile>? _loaded;
    private MemorySegment? _open;
    private int _filesDropped;
    private int _filesLoaded;
    private long _recordsScanned;
    private long _checkpointLsn;

    /// <summary>
    /// The newest record in any index file, or null. It was synced before that file. Files of compacted segments are
    /// ignored, because an unfinished cycle leaves files whose segment never joined the log.
    /// </summary>
    public LogRecoveryHint? Hint => _files
        .Where(file => file.Count > 0 && file.Range.LogSegment < LogSegmentState.FirstCompactedNumber)
        .OrderBy(file => file.Newest.Lsn)
        .Select(file => (LogRecoveryHint?)file.Newest)
        .LastOrDefault();

    /// <summary>The newest record of each loaded file that has one.</summary>
    public IEnumerable<LogRecoveryHint> NewestRecords => _files.Where(file => file.Count > 0).Select(f => f.Newest);

    /// <summary>The files that the summary describes. They are not opened.</summary>
    public Dictionary<IndexFileName, IndexOutline> Known { get; init; } = [];

    /// <summary>Opens the files that are intact and drops the others.</summary>
    public async ValueTask LoadFilesAsync(CancellationToken token)
    {
        foreach (IndexFileName name in services.Folder.List())
        {
            IndexFile? file = Known.TryGetValue(name, out IndexOutline outline)
                ? services.Folder.OpenLater(outline)
                : await services.Folder.TryOpenAsync(name, token);
            if (file is not null && file.Name == name)
            {
                _files.Add(file);
            }
            else
            {
                file?.Dispose();
                Drop(name);
            }
        }
    }

    /// <summary>Completes the index from the log. The index owns the files from then on.</summary>
    /// <exception cref="CorruptRecordException">The log is damaged or has lost durable records at its end.</exception>
    public async ValueTask<(BlobIndex Index, RecoveryReport Report)> RunAsync(
        IIndexSource source, Journal journal, CancellationToken token)
    {
        IReadOnlyList<LogSegmentState> live = source.Segments;
        Sort(source.DurableLsn, live);
        if (_filesDropped > 0)
        {
            // Must precede appends: a power cut must not restore a dropped file that covers their LSNs.
            await services.Folder.SyncDropsAsync(token);
        }

        for (int i = 0; i < live.Count - 1; i++)
        {
            await CompleteAsync(source, live[i], token);
        }

        await OpenTailAsync(source, live[^1], token);
        MemorySegment active = _open ?? new MemorySegment(source.DurableLsn + 1);
        var index = new BlobIndex(services, source, journal, [.. _segments], active, _checkpointLsn);
        _segments.Clear();
        return (index, new RecoveryReport(_filesLoaded, _filesDropped, _recordsScanned));
    }

    /// <summary>Closes what <see cref="RunAsync"/> did not hand over.</summary>
    public void Dispose()
    {
        foreach (IndexFile file in _files.Concat(_segments))
        {
            file.Dispose();
        }
    }

    private void Drop(IndexFileName name)
    {
        services.Folder.Drop(name);
        _filesDropped++;
        Log.IndexFileDropped(services.Logger, services.Store, name.ToString());
    }

    /// <summary>
    /// Keeps the files whose range is live in their segment and not covered by an older file. A crash during compaction
    /// leaves stale files: the target's before the log's commit, the sources' after it.
    /// </summary>
    private void Sort(long end, IReadOnlyList<LogSegmentState> live)
    {
        var segments = live.ToDictionary(segment => segment.Number);
        long next = 1;
        foreach (IndexFile file in _files)
        {
            if (file.LastLsn > end)
            {
                throw new CorruptRecordException(
                    $"The log ends at LSN {end}, but record {file.LastLsn} was durable once.");
            }

            if (file.FirstLsn >= next && segments.TryGetValue(file.Range.LogSegment, out LogSegmentState segment)
                && file.FirstLsn >= segment.FirstLsn && file.LastLsn <= segment.LastLsn)
            {
                _segments.Add(file);
                _filesLoaded++;
                next = file.LastLsn + 1;
            }
            else
            {
                file.Dispose();
                Drop(file.Name);
            }
        }

        _files.Clear();
        _loaded = _segments.ToLookup(file => file.Range.LogSegment);
    }

    /// <summary>Rebuilds the ranges of a sealed segment that no file covers.</summary>
    private async ValueTask CompleteAsync(IIndexSource source, LogSegmentState segment, CancellationToken token)
    {
        long next = segment.FirstLsn;
        foreach (IndexFile file in FilesOf(segment))
        {
            await FillAsync(source, segment, next, file.FirstLsn - 1, token);
            next = file.LastLsn + 1;
        }

        await FillAsync(source, segment, next, segment.LastLsn, token);
    }

    private IEnumerable<IndexFile> FilesOf(LogSegmentState segment) => _loaded![segment.Number];

    private async ValueTask FillAsync(
        IIndexSource source, LogSegmentState segment, long from, long to, CancellationToken token)
    {
        if (from > to)
        {
            return;
        }

        var writer = new IndexRangeWriter(services.Folder, services.Limits, from);
        try
        {
            await foreach (IndexEntry entry in source.ReadAsync(from, to, token))
            {
                await writer.AddAsync(entry, token);
                _recordsScanned++;
            }

            await writer.CompleteAsync(to, segment.Number, token);
        }
        finally
        {
            _segments.AddRange(writer.Files);
        }
    }

    /// <summary>
    /// Rebuilds the ranges of the tail that no file covers. The newest index segment stays active in memory, so that
    /// restarts do not leave many small files.
    /// </summary>
    private async ValueTask OpenTailAsync(IIndexSource source, LogSegmentState tail, CancellationToken token)
    {
        long next = tail.FirstLsn;
        foreach (IndexFile file in FilesOf(tail))
        {
            await FillAsync(source, tail, next, file.FirstLsn - 1, token);
            next = file.LastLsn + 1;
        }

        _segments.Sort((one, other) => one.FirstLsn.CompareTo(other.FirstLsn));
        next = await ReopenNewestAsync(tail, next, token);
        if (next > tail.LastLsn)
        {
            return;
        }

        await foreach (IndexEntry entry in source.ReadAsync(next, tail.LastLsn, token))
        {
            if (_open is not null && !services.Limits.Fits(_open, entry))
            {
                await CloseOpenAsync(_open, token);
            }

            _open ??= new MemorySegment(entry.Lsn);
            _open.Add(entry);
            _recordsScanned++;
        }
    }

    /// <summary>Loads the tail's newest file into memory if it has room. Returns the LSN to continue from.</summary>
    private async ValueTask<long> ReopenNewestAsync(LogSegmentState tail, long next, CancellationToken token)
    {
        if (_segments.Count == 0 || _segments[^1] is not { } newest || newest.Range.LogSegment != tail.Number
            || services.Limits.IsFull(newest.Count))
        {
            return next;
        }

        try
        {
            IndexEntry[] entries = await newest.ReadSinceAsync(0, token);
            _open = new MemorySegment(newest.FirstLsn);
            foreach (IndexEntry entry in entries)
            {
                _open.Add(entry);
            }

            _checkpointLsn = newest.LastLsn;
        }
        catch (IndexDamageException)
        {
            Drop(newest.Name);
            await services.Folder.SyncDropsAsync(token);
            _filesLoaded--;
            next = newest.FirstLsn;
        }

        _segments.RemoveAt(_segments.Count - 1);
        newest.Dispose();
        return next;
    }

    /// <summary>Flushes the current segment immediately, so that scanning a large log needs little memory.</summary>
    private async ValueTask CloseOpenAsync(MemorySegment closed, CancellationToken token)
    {
        IndexEntry[] entries = closed.Snapshot();
        var range = new IndexRange(closed.FirstLsn, closed.LastLsn, entries[0].Position.Segment);
        _segments.Add(await services.Folder.WriteAndOpenAsync(range, entries, token));
        _open = null;
    }
}
