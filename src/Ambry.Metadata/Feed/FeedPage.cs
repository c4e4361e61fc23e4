namespace Ambry.Metadata.Feed;

/// <summary>Consecutive records of one shard; none after a fault. Immutable.</summary>
/// <param name="Head">The end of the shard's feed.</param>
/// <param name="Tail">The position before its oldest record.</param>
public sealed record FeedPage(
    CursorFault Fault, IReadOnlyList<FeedRecord> Records, FeedPosition Head, FeedPosition Tail)
{
    /// <summary>Returns each record with the position before it.</summary>
    /// <param name="after">The position from which the page was read.</param>
    public IEnumerable<(FeedPosition Before, FeedRecord Record)> Locate(FeedPosition after) =>
        Records.Select((record, index) => (index == 0 ? after : Records[index - 1].Position, record));
}
