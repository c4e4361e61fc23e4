using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Reads leaves with their deltas. A committed document is read by its address; a query is left for those of the
/// running flush, and for any that the address does not lead to. Engine thread only, unless a method says otherwise.
/// </summary>
/// <remarks>
/// A flush rewrites a leaf at its address, and both versions pass the checks. So the address is used only after the
/// leaf's commit, and the leaf must be current or pinned until the read has ended.
/// </remarks>
internal sealed class LeafReader(PageFile file, LeafStore store)
{
    private long _committedIndex = -1;
    private long _leavesRead;

    /// <summary>Leaves read since opening; tests bound the cost of a listing by it.</summary>
    public long LeavesRead => Interlocked.Read(ref _leavesRead);

    /// <summary>Call it when all documents are committed. Finds the given leaves and the new delta blocks.</summary>
    public void OnCommitted(Dictionary<int, LeafRef> unlocated)
    {
        using var pages = new LitePages(file, mayBlock: true);
        store.Deltas.Locate(pages);
        if (unlocated.Count > 0)
        {
            pages.Locate(
                LeafStore.Leaves, unlocated.Keys.Min(), (id, at) => unlocated.GetValueOrDefault((int)id)?.Address = at);
        }

        Volatile.Write(ref _committedIndex, store.FlushedIndex);
    }

    /// <exception cref="CorruptRecordException">The leaf or one of its deltas is missing or damaged.</exception>
    public SortedBlock Load(LeafRef leaf)
    {
        Interlocked.Increment(ref _leavesRead);
        using var pages = new LitePages(file, mayBlock: true);
        var run = Decode(leaf, ReadDocument(leaf, pages));
        if (leaf.Deltas.Length == 0)
        {
            return run;
        }

        var changes = new List<ShardChange>(leaf.Deltas.Length);
        foreach (var delta in leaf.Deltas)
        {
            store.Deltas.TryRead(delta, pages, out var change);
            changes.RemoveAll(older => older.Key.Span.SequenceEqual(change.Key.Span));
            changes.Add(change);
        }

        changes.Sort((left, right) => ByteOrder.Compare(left.Key, right.Key));
        return SortedBlock.Of(run.With(changes, out _));
    }

    /// <summary>
    /// Looks up a key, usually in one document. Any thread may call it without <paramref name="mayBlock"/>, and gets
    /// false if the kernel has not cached the pages.
    /// </summary>
    /// <param name="document">The leaf without its deltas, if it was decoded.</param>
    public bool TryGet(
        LeafRef leaf, ReadOnlySpan<byte> key, bool mayBlock, out ReadOnlyMemory<byte>? value, out SortedBlock? document)
    {
        (value, document) = (null, null);
        using var pages = new LitePages(file, mayBlock);
        if (!TryFindDelta(leaf, key, pages, out var change))
        {
            return false;
        }

        if (change is { } newest)
        {
            value = newest.Value;
        }
        else if (mayBlock)
        {
            document = Decode(leaf, ReadDocument(leaf, pages));
            value = document.ValueOf(key);
        }
        else if (ReadDocument(leaf, pages) is { IsEmpty: false } payload)
        {
            leaf.Entries = (byte)SortedBlock.CountOf(payload);
            value = Find(payload, key);
        }
        else
        {
            return false;
        }

        Interlocked.Increment(ref _leavesRead);
        return true;
    }

    private static ReadOnlyMemory<byte>? Find(ReadOnlySpan<byte> payload, ReadOnlySpan<byte> key)
    {
        var cursor = new BlockCursor(payload, stackalloc byte[LeafLimits.KeyBytesMax]);
        while (cursor.MoveNext())
        {
            if (cursor.Key.SequenceEqual(key))
            {
                return cursor.Value.ToArray();
            }
        }

        return default;
    }

    private bool TryFindDelta(LeafRef leaf, ReadOnlySpan<byte> key, LitePages pages, out ShardChange? found)
    {
        found = null;
        byte fingerprint = LeafDelta.FingerprintOf(key);
        for (int i = leaf.Deltas.Length - 1; i >= 0 && found is null; i--)
        {
            if (leaf.Deltas[i].Fingerprint == fingerprint)
            {
                if (!store.Deltas.TryRead(leaf.Deltas[i], pages, out var change))
                {
                    return false;
                }

                found = change.Key.Span.SequenceEqual(key) ? change : null;
            }
        }

        return true;
    }

    /// <summary>Returns the verified payload; empty if it needs a query.</summary>
    private ReadOnlySpan<byte> ReadDocument(LeafRef leaf, LitePages pages)
    {
        var payload = leaf.WrittenAt <= Volatile.Read(ref _committedIndex) ? pages.ReadPayload(leaf.Address) : default;
        return SortedBlock.IsIntact(payload, BlockKind.Leaf, leaf.Id) ? payload : default;
    }

    private SortedBlock Decode(LeafRef leaf, ReadOnlySpan<byte> payload)
    {
        var run = SortedBlock.Decode(
            payload.IsEmpty ? store.Read(LeafStore.Leaves, leaf.Id) : payload.ToArray(), BlockKind.Leaf, leaf.Id);
        leaf.Entries = (byte)run.Count;
        return run;
    }
}
