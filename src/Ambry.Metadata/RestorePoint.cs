using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>The facts about a restore's source that distinguish later blobs from its own garbage. Immutable.</summary>
/// <param name="ShardTimes">For each shard, a time up to which the source has the writes.</param>
public sealed record RestorePoint(IReadOnlyList<DateTimeOffset> ShardTimes)
{
    /// <summary>The setting in which a restored store keeps its point. A later restore drops it.</summary>
    public const string SettingName = "mapping/restore-point";

    /// <summary>Older blobs are left from a predecessor of the source, and are never later objects.</summary>
    public DateTimeOffset BornAt { get; init; }

    /// <summary>The source's <see cref="MetadataIdentity.Known"/>.</summary>
    public IReadOnlyList<Guid> Generations { get; init; } = [];

    /// <summary>The blobs that the source had queued for deletion.</summary>
    public IReadOnlySet<BlobId> Garbage { get; init; } = new HashSet<BlobId>();

    /// <summary>The highest bucket id that the source's system shard had assigned.</summary>
    public BucketId LastBucket { get; init; }

    public DateTimeOffset TimeOf(BucketRecord bucket, ObjectKey key) =>
        ShardTimes[SlotMap.ShardOf(bucket, key, ShardTimes.Count)];
}
