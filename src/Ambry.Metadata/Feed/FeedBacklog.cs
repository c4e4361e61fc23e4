namespace Ambry.Metadata.Feed;

/// <summary>The size of a shard's feed, and the records after a position in it.</summary>
/// <param name="Oldest">About the time of the first of these records; null if there is none.</param>
public readonly record struct FeedBacklog(long StoredBytes, long Records, DateTimeOffset? Oldest)
{
    public static FeedBacklog operator +(FeedBacklog left, FeedBacklog right) => new(
        left.StoredBytes + right.StoredBytes,
        left.Records + right.Records,
        left.Oldest is null || right.Oldest < left.Oldest ? right.Oldest : left.Oldest);
}
