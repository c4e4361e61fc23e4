using Ambry.Protocol;

namespace Ambry.Store.Index;

/// <content>Look-ups. A look-up that reaches a replaced file restarts with the current files.</content>
internal sealed partial class BlobIndex
{
    /// <summary>Returns the newest entry of an id, optionally of one kind, or null.</summary>
    /// <exception cref="IOException">The disk failed, or neither a file nor the log can be read.</exception>
    public ValueTask<IndexEntry?> FindAsync(BlobId id, StoreRecordKind? kind, CancellationToken token) =>
        FindAsync(IndexKey.Of(id), kind, budget: null, token);

    /// <summary>Returns the newest entry of an id among those that have no file yet, or null.</summary>
    public IndexEntry? FindInMemory(BlobId id) => View.FindInMemory(IndexKey.Of(id), kind: null);

    /// <summary>Adds every entry of an id to <paramref name="target"/>, newest first.</summary>
    /// <exception cref="IOException">The disk failed, or neither a file nor the log can be read.</exception>
    public async ValueTask FindAllAsync(BlobId id, List<IndexEntry> target, CancellationToken token)
    {
        var key = IndexKey.Of(id);
        var budget = new RepairBudget();
        int before = target.Count;
        while (!await TryFindAllAsync(key, target, budget, token))
        {
            target.RemoveRange(before, target.Count - before);
        }
    }

    /// <summary>
    /// Up to <paramref name="max"/> entries above an LSN, in LSN order, and the LSN up to which they are complete.
    /// </summary>
    public async ValueTask<(List<StoreEntry> Entries, long CoveredTo)> FindSinceAsync(
        long lsn, int max, CancellationToken token)
    {
        var found = new List<StoreEntry>();
        if (_journal.TryReadSince(lsn, max, found, out long coveredTo))
        {
            return (found, coveredTo);
        }

        // The journal may advance meanwhile. The segments are read afterwards, so they contain all its entries.
        var entries = new List<IndexEntry>();
        coveredTo = await CollectSinceAsync(lsn, max, entries, token);
        found.AddRange(entries.Select(entry => entry.ToStoreEntry()));
        return (found, coveredTo);
    }

    /// <summary>
    /// Adds up to <paramref name="max"/> entries above an LSN to <paramref name="target"/>, in LSN order. Returns the
    /// LSN up to which the result is complete, which exceeds the last entry's if a gap follows. Reads whole index
    /// files, so request about a file's worth of entries.
    /// </summary>
    /// <exception cref="IOException">The disk failed, or neither a file nor the log can be read.</exception>
    public async ValueTask<long> CollectSinceAsync(
        long lsn, int max, List<IndexEntry> target, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        var budget = new RepairBudget();
        int before = target.Count;
        while (true)
        {
            if (await TryCollectSinceAsync(lsn, max, target, budget, token) is { } coveredTo)
            {
                return coveredTo;
            }

            target.RemoveRange(before, target.Count - before);
        }
    }

    private ValueTask<IndexEntry?> FindAsync(
        IndexKey key, StoreRecordKind? kind, RepairBudget? budget, CancellationToken token)
    {
        IndexSnapshot view = View;
        if (view.FindInMemory(key, kind) is { } found)
        {
            return new ValueTask<IndexEntry?>(found);
        }

        int candidate = view.LastCandidate(BloomKey.Of(key), view.Files.Length);
        return candidate < 0 ? default : FindInFilesAsync(view, candidate, key, kind, budget, token);
    }

    private async ValueTask<IndexEntry?> FindInFilesAsync(
        IndexSnapshot view,
        int candidate,
        IndexKey key,
        StoreRecordKind? kind,
        RepairBudget? budget,
        CancellationToken token)
    {
        FilterProbe? probe = view.ProbeFor(key);
        while ((candidate = probe is null ? candidate : await probe.ConfirmAsync(view, candidate, token)) >= 0)
        {
            IndexFile file = view.Files[candidate];
            if (!file.TryAcquire())
            {
                return await FindAsync(key, kind, budget, token);
            }

            IndexDamageException? damage = null;
            try
            {
                if (await file.FindAsync(key, kind, token) is { } found)
                {
                    return found;
                }
            }
            catch (IndexDamageException caught) when ((budget ??= new RepairBudget()).TryTake())
            {
                damage = caught;
            }
            finally
            {
                file.Release();
            }

            if (damage is not null)
            {
                await RepairAsync(file, damage, token);
                return await FindAsync(key, kind, budget, token);
            }

            candidate = view.LastCandidate(BloomKey.Of(key), candidate);
        }

        return null;
    }

    /// <summary>Returns false if the caller must retry.</summary>
    private async ValueTask<bool> TryFindAllAsync(
        IndexKey key, List<IndexEntry> target, RepairBudget budget, CancellationToken token)
    {
        IndexSnapshot view = View;
        for (int i = view.Memory.Length - 1; i >= 0; i--)
        {
            view.Memory[i].FindAll(key, target);
        }

        FilterProbe? probe = view.ProbeFor(key);
        int at = view.LastCandidate(BloomKey.Of(key), view.Files.Length);
        while ((at = probe is null ? at : await probe.ConfirmAsync(view, at, token)) >= 0)
        {
            if (!await TryReadAsync(view.Files[at], file => file.FindAllAsync(key, target, token), budget, token))
            {
                return false;
            }

            at = view.LastCandidate(BloomKey.Of(key), at);
        }

        return true;
    }

    /// <summary>Returns null if the caller must retry.</summary>
    private async ValueTask<long?> TryCollectSinceAsync(
        long lsn, int max, List<IndexEntry> target, RepairBudget budget, CancellationToken token)
    {
        long coveredTo = lsn;
        int left = max;
        IndexSnapshot view = View;
        foreach (IndexFile file in view.Files.Where(file => file.LastLsn > lsn))
        {
            // One more than fits shows whether the file has a rest.
            int wanted = Math.Min(left, file.Count) + 1;
            int before = target.Count;
            if (!await TryReadAsync(file, held => held.CollectSinceAsync(lsn, wanted, target, token), budget, token))
            {
                return null;
            }

            int count = Math.Min(left, target.Count - before);
            int rest = target.Count - before - count;
            target.RemoveRange(before + count, rest);
            left -= count;
            coveredTo = rest > 0 ? target[^1].Lsn : file.LastLsn;
            if (left == 0)
            {
                return coveredTo;
            }
        }

        foreach (MemorySegment memory in view.Memory)
        {
            int before = target.Count;
            coveredTo = Math.Max(coveredTo, memory.CollectSince(lsn, left, target));
            left -= target.Count - before;
            if (left == 0)
            {
                break;
            }
        }

        return coveredTo;
    }

    /// <summary>
    /// Acquires and reads a file. Returns false if it is retired, or was damaged and has been rebuilt.
    /// </summary>
    internal async ValueTask<bool> TryReadAsync(
        IndexFile file, Func<IndexFile, ValueTask> read, RepairBudget budget, CancellationToken token)
    {
        if (!file.TryAcquire())
        {
            return false;
        }

        IndexDamageException damage;
        try
        {
            await read(file);
            return true;
        }
        catch (IndexDamageException caught) when (budget.TryTake())
        {
            damage = caught;
        }
        finally
        {
            file.Release();
        }

        await RepairAsync(file, damage, token);
        return false;
    }
}
