namespace Ambry.Metadata.Feed;

/// <summary>The extent of one shard's feed. A shard without it records nothing.</summary>
/// <param name="Tail">The position before the oldest record.</param>
/// <param name="Count">All records ever written. It differs from the head's sequence after a restore.</param>
/// <param name="Time">Of the newest row.</param>
internal readonly record struct FeedState(
    FeedPosition Head, FeedPosition Tail, long Count, long StoredBytes, DateTimeOffset Time);

/// <summary>The fields that precede the records of a row. The row's key has the last sequence.</summary>
/// <param name="Before">The position before the first record.</param>
/// <param name="First">The sequence of the first record. It follows the one before, except after a restore.</param>
/// <param name="CountBefore">The <see cref="FeedState.Count"/> before the row.</param>
/// <param name="Time">No record of this or an earlier row is newer, unless a clock was set back.</param>
internal readonly record struct RowHead(FeedPosition Before, ulong First, long CountBefore, DateTimeOffset Time);
