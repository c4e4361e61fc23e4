using System.Collections.Immutable;

namespace Ambry.Metadata;

/// <summary>The parameters of a new bucket.</summary>
/// <param name="ShardCount">The bucket's shard count; 0 for the store's default.</param>
public sealed record BucketSeed(string Name, string Owner, string Region, int ShardCount, DateTimeOffset CreatedAt)
{
    /// <summary>The initial settings; see <see cref="BucketSettings"/>.</summary>
    public ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> Settings { get; init; } = BucketSettings.None;
}
