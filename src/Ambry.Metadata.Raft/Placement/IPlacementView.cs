using Ambry.Metadata.Placement;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>What a member learns from the client in its process. Thread safe.</summary>
internal interface IPlacementView
{
    /// <inheritdoc cref="IShardPlacements.Current"/>
    ShardPlacement? Current { get; }

    /// <summary>A command level that the store has reached.</summary>
    int Level { get; }

    /// <inheritdoc cref="IShardPlacements.LeaderOf"/>
    DataNodeId? LeaderOf(int shard);

    /// <summary>Null unless the shard's leader confirms that the node has left and is not joining.</summary>
    ValueTask<CommittedMembers?> ConfirmRemovalAsync(int shard, DataNodeId node, CancellationToken token);
}

/// <param name="AsOf">No membership up to this index is newer.</param>
internal sealed record CommittedMembers(long AsOf, IReadOnlyList<DataNodeId> Nodes);
