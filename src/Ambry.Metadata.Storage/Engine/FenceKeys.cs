namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The first and last key of one leaf version, and the two positions where neighbouring keys share the shortest prefix.
/// Kept after the leaf is evicted. A delimited listing seeks the first key after each folder, which is such a position,
/// so the seek avoids LiteDB. About 400 bytes. Immutable.
/// </summary>
internal sealed class FenceKeys
{
    private const int First = 0;
    private const int Last = 2;
    private const int Places = 3;
    private const int PartsOfPlace = 3;

    private static readonly FenceKeys Empty = new([], []);

    private readonly byte[] _bytes;
    private readonly int[] _ends;

    private FenceKeys(byte[] bytes, int[] ends) => (_bytes, _ends) = (bytes, ends);

    public int MemoryBytes => 88 + _bytes.Length + (_ends.Length * sizeof(int));

    public static FenceKeys Of(SortedBlock run) => Of(run.Count, i => run[i]);

    public static FenceKeys Of(List<ShardItem> items) => Of(items.Count, i => items[i]);

    /// <summary>
    /// Finds the leaf's first item at or above a key, with a truncated value, or null. Returns false if the fence keys
    /// cannot determine it.
    /// </summary>
    public bool TryFind(ReadOnlySpan<byte> key, out ShardItem? item)
    {
        item = null;
        if (_ends.Length == 0 || key.SequenceCompareTo(At(Last).Span) > 0)
        {
            return true;
        }

        if (key.SequenceCompareTo(At(First).Span) <= 0)
        {
            item = new ShardItem(At(First), At(First + 1));
            return true;
        }

        for (int i = Places; i < _ends.Length; i += PartsOfPlace)
        {
            if (key.SequenceCompareTo(At(i).Span) > 0 && key.SequenceCompareTo(At(i + 1).Span) <= 0)
            {
                item = new ShardItem(At(i + 1), At(i + 2));
                return true;
            }
        }

        return false;
    }

    private static FenceKeys Of(int count, Func<int, ShardItem> at)
    {
        if (count == 0)
        {
            return Empty;
        }

        List<ReadOnlyMemory<byte>> parts = [at(0).Key, HeadOf(at(0)), at(count - 1).Key];
        foreach (int place in Widest(count, at))
        {
            parts.AddRange([at(place - 1).Key, at(place).Key, HeadOf(at(place))]);
        }

        byte[] bytes = new byte[parts.Sum(part => part.Length)];
        int[] ends = new int[parts.Count];
        int end = 0;
        for (int i = 0; i < ends.Length; i++)
        {
            parts[i].Span.CopyTo(bytes.AsSpan(end));
            end += parts[i].Length;
            ends[i] = end;
        }

        return new FenceKeys(bytes, ends);
    }

    /// <summary>The two entries that share the shortest prefix with their predecessor.</summary>
    private static IEnumerable<int> Widest(int count, Func<int, ShardItem> at)
    {
        (int Place, int Shared) widest = (0, int.MaxValue);
        (int Place, int Shared) second = (0, int.MaxValue);
        var before = at(0).Key;
        for (int i = 1; i < count; i++)
        {
            var key = at(i).Key;
            int shared = before.Span.CommonPrefixLength(key.Span);
            (widest, second) = shared < widest.Shared ? ((i, shared), widest)
                : shared < second.Shared ? (widest, (i, shared))
                : (widest, second);
            before = key;
        }

        return new[] { widest.Place, second.Place }.Where(place => place > 0);
    }

    private static ReadOnlyMemory<byte> HeadOf(ShardItem item) =>
        item.Value[..Math.Min(item.Value.Length, IShardState.PeekedBytes)];

    private ReadOnlyMemory<byte> At(int part)
    {
        int from = part == 0 ? 0 : _ends[part - 1];
        return _bytes.AsMemory(from, _ends[part] - from);
    }
}
