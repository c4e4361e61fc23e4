namespace Ambry.Metadata.Search;

/// <summary>The order of a search's results. Equal ones are ordered by key.</summary>
public enum SearchOrder : byte
{
    Name,
    Newest,
    Oldest,
    Largest,
    Smallest,
}

public readonly record struct SearchHit(byte[] Key, long SizeBytes, DateTimeOffset LastModified);

/// <summary>Counts all matches of a search, and keeps the first ones in its order. Not thread safe.</summary>
public sealed class SearchTally(SearchOrder order, int limit)
{
    /// <summary>The hit that comes last is at the head.</summary>
    private readonly PriorityQueue<SearchHit, Place> _kept = new();

    public long Count { get; private set; }

    /// <summary>Stops at the greatest value: copies share their bytes, so no disk bounds the sum.</summary>
    public long SizeBytes { get; private set; }

    internal IEnumerable<SearchHit> Kept => _kept.UnorderedItems.Select(item => item.Element);

    internal int KeptCount => _kept.Count;

    public void Add(ReadOnlySpan<byte> key, long sizeBytes, DateTimeOffset modified)
    {
        AddTotals(1, sizeBytes);
        Offer(key, sizeBytes, modified);
    }

    public void Add(SearchTally other)
    {
        AddTotals(other.Count, other.SizeBytes);
        foreach (var hit in other.Kept)
        {
            Offer(hit.Key, hit.SizeBytes, hit.LastModified);
        }
    }

    public IReadOnlyList<SearchHit> ToList() =>
        [.. _kept.UnorderedItems.OrderByDescending(item => item.Priority).Select(item => item.Element)];

    internal void AddTotals(long count, long sizeBytes) =>
        (Count, SizeBytes) = (Count + count, SizeBytes + Math.Min(sizeBytes, long.MaxValue - SizeBytes));

    /// <summary>Keeps a match that is counted already, if it is among the first.</summary>
    internal void Offer(ReadOnlySpan<byte> key, long sizeBytes, DateTimeOffset modified)
    {
        long rank = order switch
        {
            SearchOrder.Newest => -modified.UtcTicks,
            SearchOrder.Oldest => modified.UtcTicks,
            SearchOrder.Largest => -sizeBytes,
            SearchOrder.Smallest => sizeBytes,
            _ => 0,
        };
        if (_kept.Count == limit)
        {
            if (!_kept.TryPeek(out _, out var last) || last.Compare(rank, key) >= 0)
            {
                return;
            }

            _kept.Dequeue();
        }

        var hit = new SearchHit(key.ToArray(), sizeBytes, modified);
        _kept.Enqueue(hit, new Place(rank, hit.Key));
    }

    /// <summary>Sorts in reverse.</summary>
    private readonly record struct Place(long Rank, byte[] Key) : IComparable<Place>
    {
        public int CompareTo(Place other) => Compare(other.Rank, other.Key);

        public int Compare(long rank, ReadOnlySpan<byte> key) =>
            rank != Rank ? rank.CompareTo(Rank) : key.SequenceCompareTo(Key);
    }
}
