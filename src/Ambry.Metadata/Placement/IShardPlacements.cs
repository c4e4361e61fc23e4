using Ambry.Protocol;

namespace Ambry.Metadata.Placement;

/// <summary>
/// Places the shards of a replicated store. The calls throw <see cref="IOException"/> if the system shard is
/// unavailable. Thread safe, with one caller of <see cref="MoveAsync"/> at a time.
/// </summary>
public interface IShardPlacements
{
    /// <summary>As last read; null while every member has every shard.</summary>
    ShardPlacement? Current { get; }

    /// <summary>The last known leader of a shard; null if none is known.</summary>
    DataNodeId? LeaderOf(int shard);

    ValueTask<ShardPlacement?> ReadAsync(CancellationToken token);

    /// <summary>Turns placement on for good, or changes it. Returns why not; null on success.</summary>
    /// <param name="replicas">Null keeps the number.</param>
    /// <param name="added">More nodes for <see cref="ShardPlacement.Nodes"/>.</param>
    ValueTask<string?> PlaceAsync(int? replicas, IReadOnlyList<DataNodeId> added, CancellationToken token);

    /// <summary>Plans, and takes one step of each move. Returns how many steps succeeded.</summary>
    ValueTask<int> MoveAsync(Func<ShardPlacement, ShardRules> rulesOf, CancellationToken token);

    /// <summary>Waits until the shards have stopped moving.</summary>
    ValueTask<MetadataChange> SettleAsync(IProgress<MetadataProgress>? progress, CancellationToken token);
}
