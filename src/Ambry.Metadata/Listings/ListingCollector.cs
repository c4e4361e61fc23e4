using Ambry.Log;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>Collects the items of one page. Their keys share a few arrays. Used by one listing.</summary>
internal sealed class ListingCollector<T>(int maxItems, Func<ReadOnlyMemory<byte>, ShardRow, T> show)
{
    /// <summary>Keeps the arrays of keys out of the large object heap.</summary>
    private const int KeyArrayBytesMax = 32 * 1024;

    private Memory<byte> _room;
    private ReadOnlyMemory<byte> _lastKey;

    public List<T> Items { get; } = [];

    /// <summary>Whether the page is full and another item follows.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>Takes rows until the page is truncated or the merge has none ready.</summary>
    public void TakeFrom(RowMerge merge, CancellationToken token)
    {
        int expected = Items.Count + Math.Min(maxItems - Items.Count, merge.RowsReady);
        Items.EnsureCapacity(expected);
        while (merge.TryTake(out ShardRow row, token))
        {
            if (row.Value is null && row.Key.Span.SequenceEqual(_lastKey.Span))
            {
                // The same common prefix, from another shard.
                continue;
            }

            if (Items.Count == maxItems)
            {
                IsTruncated = true;
                return;
            }

            Items.Add(show(ReadName(row.Key.Span, Math.Max(1, expected - Items.Count)), row));
            _lastKey = row.Key;
        }
    }

    private ReadOnlyMemory<byte> ReadName(ReadOnlySpan<byte> stateKey, int namesLeft)
    {
        if (!StateKeys.TryFindSuffix(stateKey, out int suffix))
        {
            throw new CorruptRecordException("A row of a listing holds no key.");
        }

        int length = StateKeys.NameLength(stateKey, suffix);
        if (length > _room.Length)
        {
            _room = new byte[Math.Min((long)length * namesLeft, KeyArrayBytesMax)];
        }

        Memory<byte> name = _room[..length];
        _room = _room[length..];
        StateKeys.CopyName(stateKey, name.Span);
        return name;
    }
}
