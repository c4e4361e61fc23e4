namespace Ambry.Metadata.Feed;

/// <summary>Consecutive records of one shard; none after a fault. Immutable.</summary>
/// <param name="Head">The end of the shard's feed.</param>
/// <param name="Tail">The position before its oldest record.</param>
public sealed record FeedPage(
    CursorFault Fault, IReadOnlyList<FeedRecord> Records, FeedPosition Head, FeedPosition Tail);
