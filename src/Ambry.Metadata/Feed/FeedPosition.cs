using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>The place after one record in the feed of one shard.</summary>
/// <param name="Chain">A hash over all records up to this one, which tells two histories of a shard apart.</param>
public readonly record struct FeedPosition(ulong Sequence, ulong Chain)
{
    internal FeedPosition Then(ulong sequence, ReadOnlySpan<byte> record) =>
        new(sequence, StableHash.Of(Chain, record));
}
