using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <content>Replaces index files after a compaction cycle or after damage.</content>
internal sealed partial class BlobIndex
{
    private int _replacing;
    private long _rebuilt;

    /// <summary>The number of damaged files rebuilt from the log since opening.</summary>
    public long RebuiltFiles => Volatile.Read(ref _rebuilt);

    /// <summary>
    /// Starts replacing the entries from an LSN on with those of a compaction cycle. All must be in sealed log
    /// segments. One replacement runs at a time.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another replacement is running.</exception>
    public IndexReplacement BeginReplacement(long firstLsn)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(firstLsn, 1);
        return Interlocked.Exchange(ref _replacing, 1) == 0
            ? new IndexReplacement(this, _services, firstLsn)
            : throw new InvalidOperationException("Another replacement of index entries is going on.");
    }

    /// <summary>
    /// Verifies every byte of every file and rebuilds damaged files. Awaits <paramref name="throttle"/> with the size
    /// of each upcoming read.
    /// </summary>
    /// <exception cref="IOException">The disk failed, or neither a file nor the log can be read.</exception>
    public async ValueTask<IndexScrub> VerifyAsync(
        Func<long, CancellationToken, ValueTask> throttle, CancellationToken token)
    {
        IndexScrub scrub = default;
        foreach (IndexFile file in View.Files)
        {
            await throttle(file.FileBytes, token);
            long rebuilt = RebuiltFiles;
            bool intact = await TryReadAsync(file, held => held.VerifyAsync(token), new RepairBudget(), token);
            bool repaired = !intact && RebuiltFiles > rebuilt;
            scrub = new IndexScrub(
                scrub.Files + 1, scrub.Bytes + file.FileBytes, scrub.Rebuilt + (repaired ? 1 : 0));
        }

        return scrub;
    }

    /// <summary>
    /// Takes <c>_writing</c> to block other file writes, and flushes the entries up to an LSN. Entries of a
    /// sealed log segment may still be in the active index segment.
    /// </summary>
    internal async ValueTask HoldForReplacementAsync(long lastLsn, CancellationToken token)
    {
        await EnterWritingAsync();
        try
        {
            lock (_gate)
            {
                MemorySegment active = _view.Active;
                if (active.FirstLsn <= lastLsn)
                {
                    Volatile.Write(ref _view, _view.WithActive(new MemorySegment(active.LastLsn + 1)));
                }
            }

            IndexSnapshot view = View;
            long closed = view.Memory.TakeWhile(memory => memory.FirstLsn <= lastLsn)
                .Select(memory => memory.LastLsn)
                .LastOrDefault(0);
            await WriteClosedAsync(view, closed, token);
        }
        catch
        {
            _writing.Release();
            throw;
        }
    }

    /// <summary>
    /// Reads the entries after an LSN from the file that covers it. The caller holds <c>_writing</c>.
    /// </summary>
    internal async ValueTask<(IndexRange Range, IndexEntry[] Entries)?> ReadRemainderAsync(
        long lastLsn, CancellationToken token)
    {
        for (var budget = new RepairBudget(); ;)
        {
            if (Array.Find(View.Files, file => file.FirstLsn <= lastLsn && file.LastLsn > lastLsn) is not { } file)
            {
                return null;
            }

            try
            {
                return (file.Range with { FirstLsn = lastLsn + 1 }, await file.ReadSinceAsync(lastLsn, token));
            }
            catch (IndexDamageException damage) when (budget.TryTake())
            {
                await RebuildAsync(file, damage, token);
            }
        }
    }

    /// <summary>Returns the replaced files, already retired. The caller holds <c>_writing</c>.</summary>
    internal IReadOnlyList<IndexFile> Switch(long firstLsn, long lastLsn, IReadOnlyList<IndexFile> made)
    {
        IndexFile[] replaced;
        lock (_gate)
        {
            replaced = Array.FindAll(_view.Files, file => file.FirstLsn <= lastLsn && file.LastLsn >= firstLsn);
            Invariant.Check(replaced.Length == 0 || replaced[0].FirstLsn >= firstLsn);
            _journal.DropThrough(lastLsn);
            Volatile.Write(ref _view, _view.WithRange(firstLsn, lastLsn, made));
            foreach (IndexFile file in replaced)
            {
                _counts -= file.Counts;
            }

            foreach (IndexFile file in made)
            {
                _counts += file.Counts;
            }
        }

        foreach (IndexFile file in replaced)
        {
            file.Dispose();
        }

        return replaced;
    }

    internal void Release() => _writing.Release();

    internal void EndReplacement() => Volatile.Write(ref _replacing, 0);

    private async ValueTask RepairAsync(IndexFile file, IndexDamageException damage, CancellationToken token)
    {
        await EnterWritingAsync();
        try
        {
            await RebuildAsync(file, damage, token);
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Rebuilds a file unless another task already has. The caller holds <c>_writing</c>.</summary>
    private async ValueTask RebuildAsync(IndexFile file, IndexDamageException damage, CancellationToken token)
    {
        if (!View.Files.Contains(file))
        {
            return;
        }

        var entries = new List<IndexEntry>(file.Count);
        await foreach (IndexEntry entry in _source.ReadAsync(file.FirstLsn, file.LastLsn, token))
        {
            entries.Add(entry);
        }

        if (entries.Count != file.Count || entries.Any(entry => entry.Position.Segment != file.Range.LogSegment))
        {
            throw new CorruptRecordException(
                $"Index file {file.Name} is damaged, and the log no longer holds the {file.Count} records it covered.");
        }

        IndexFile made = await _services.Folder.WriteAndOpenAsync(file.Range, entries.ToArray(), token);
        lock (_gate)
        {
            Volatile.Write(ref _view, _view.With(file, made));
            _counts += made.Counts - file.Counts;
        }

        file.Dispose();
        Interlocked.Increment(ref _rebuilt);
        Log.IndexFileRebuilt(_services.Logger, _services.Store, file.Name.ToString(), damage.Message);
    }
}
