using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>
/// The changes of one batch before they are applied, over the state they will be applied to: a command sees what the
/// commands before it in the batch did. Used by one apply at a time.
/// </summary>
internal sealed class WriteSet(IShardState state)
{
    private const int ScanPage = 256;

    private readonly SortedSet<ShardChange> _changes = new(ByKey.Instance);
    private List<(ShardChange Made, ShardChange? Replaced)>? _undo;

    // One bit for each first byte of a changed key, modulo 64. Tables that share a bit only lose a short cut.
    private ulong _changedTables;

    public IReadOnlyList<ShardChange> Changes
    {
        get
        {
            // The set's own copy also allocates a closure and a delegate.
            var (all, at) = (new ShardChange[_changes.Count], 0);
            foreach (var change in _changes)
            {
                all[at++] = change;
            }

            return all;
        }
    }

    public ValueTask<ReadOnlyMemory<byte>?> GetAsync(ReadOnlyMemory<byte> key, CancellationToken token)
    {
        return MayHaveChanged(key) && _changes.TryGetValue(new ShardChange(key, null), out var change)
            ? ValueTask.FromResult(change.Value)
            : state.GetAsync(key, token);
    }

    /// <summary>Whether any key begins with the prefix, which is not empty.</summary>
    public async ValueTask<bool> IsAnyAsync(ReadOnlyMemory<byte> prefix, CancellationToken token)
    {
        var end = StateKeys.Successor(prefix.Span);
        return MayHaveChanged(prefix)
            ? (await ScanAsync(prefix, end, limit: 1, token)).Count > 0
            : await state.PeekAsync(prefix, end, token) is not null;
    }

    public void Set(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) => ChangeOther(new ShardChange(key, value));

    public void Remove(ReadOnlyMemory<byte> key) => ChangeOther(new ShardChange(key, null));

    /// <summary>Only for <see cref="VersionChain"/>. The other methods refuse its rows.</summary>
    /// <param name="value">Null removes the row.</param>
    public void ChangeVersionRow(byte[] key, byte[]? value) =>
        Change(value is null ? new ShardChange(key, null) : new ShardChange(key, value));

    public void SetSavepoint() => (_undo ??= []).Clear();

    /// <summary>Undoes the changes since <see cref="SetSavepoint"/>.</summary>
    public void RollBack()
    {
        foreach (var (made, replaced) in Enumerable.Reverse(_undo!))
        {
            _changes.Remove(made);
            if (replaced is { } earlier)
            {
                _changes.Add(earlier);
            }
        }
    }

    /// <summary>The first items with <paramref name="from"/> ≤ key &lt; <paramref name="to"/>, in order.</summary>
    public async ValueTask<IReadOnlyList<ShardItem>> ScanAsync(
        ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, int limit, CancellationToken token)
    {
        var found = new List<ShardItem>();
        var next = from;
        while (true)
        {
            int asked = Math.Min(limit - found.Count + 1, ScanPage);
            var page = await state.ScanAsync(next, to, asked, token);
            bool isLast = page.Count < asked;
            var pageEnd = isLast ? to : Behind(page[^1].Key);
            Merge(page, ChangesBetween(next, pageEnd), limit, found);
            if (isLast || found.Count >= limit)
            {
                return found;
            }

            next = pageEnd;
        }
    }

    private static ulong TableBitOf(ReadOnlyMemory<byte> key) => key.IsEmpty ? 1 : 1UL << (key.Span[0] % 64);

    private static byte[] Behind(ReadOnlyMemory<byte> key)
    {
        byte[] next = new byte[key.Length + 1];
        key.Span.CopyTo(next);
        return next;
    }

    private static void Merge(
        IReadOnlyList<ShardItem> page, IReadOnlyList<ShardChange> changes, int limit, List<ShardItem> found)
    {
        int item = 0;
        int change = 0;
        while (found.Count < limit && (item < page.Count || change < changes.Count))
        {
            int order = item == page.Count ? 1
                : change == changes.Count ? -1
                : page[item].Key.Span.SequenceCompareTo(changes[change].Key.Span);
            if (order < 0)
            {
                found.Add(page[item++]);
                continue;
            }

            item += order == 0 ? 1 : 0;
            var (key, value) = changes[change++];
            if (value is { } present)
            {
                found.Add(new ShardItem(key, present));
            }
        }
    }

    private List<ShardChange> ChangesBetween(ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to)
    {
        var between = new List<ShardChange>();
        if (_changes.Count == 0 || (!to.IsEmpty && from.Span.SequenceCompareTo(to.Span) >= 0))
        {
            return between;
        }

        var upper = to.IsEmpty ? _changes.Max : new ShardChange(to, null);
        if (ByKey.Instance.Compare(new ShardChange(from, null), upper) > 0)
        {
            return between;
        }

        foreach (var change in _changes.GetViewBetween(new ShardChange(from, null), upper))
        {
            if (to.IsEmpty || change.Key.Span.SequenceCompareTo(to.Span) < 0)
            {
                between.Add(change);
            }
        }

        return between;
    }

    private void ChangeOther(ShardChange change)
    {
        Invariant.Check(
            change.Key.Span is not [StateKeys.ObjectTable or StateKeys.OlderNullTable or StateKeys.SourceIdTable, ..]);
        Change(change);
    }

    private void Change(ShardChange change)
    {
        _undo?.Add((change, _changes.TryGetValue(change, out var replaced) ? replaced : null));
        _changedTables |= TableBitOf(change.Key);
        if (!_changes.Add(change))
        {
            _changes.Remove(change);
            _changes.Add(change);
        }
    }

    private bool MayHaveChanged(ReadOnlyMemory<byte> key) => (_changedTables & TableBitOf(key)) != 0;

    private sealed class ByKey : IComparer<ShardChange>
    {
        public static ByKey Instance { get; } = new();

        public int Compare(ShardChange x, ShardChange y) => x.Key.Span.SequenceCompareTo(y.Key.Span);
    }
}
