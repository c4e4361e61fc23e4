using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>A member's shard, as the request service uses it. Thread safe.</summary>
internal interface IMemberShard
{
    /// <summary>Returns NoLeader if another member leads.</summary>
    IShard Shard { get; }

    bool IsLeader { get; }

    /// <summary>The last known leader, or null.</summary>
    DataNodeId? Leader { get; }

    MetadataShardStatus Status();

    /// <summary>Completes when the node has joined. Leader only; succeeds for an existing member.</summary>
    ValueTask<MetadataError> AddMemberAsync(DataNodeId member, CancellationToken token);

    /// <summary>
    /// Lets a joining member vote. Returns None once that is durable, or Unavailable if the member has not caught up or
    /// has newer information.
    /// </summary>
    ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token);

    /// <summary>Leader only; succeeds for an absent member.</summary>
    ValueTask<MetadataError> RemoveMemberAsync(DataNodeId member, CancellationToken token);

    /// <summary>Transfers leadership, to the given member if possible. Leader only.</summary>
    ValueTask<MetadataError> GiveLeadershipAsync(DataNodeId? to, CancellationToken token);

    /// <summary>Keeps a follower from campaigning for a few seconds, or until that member leads.</summary>
    ValueTask LeaveElectionToAsync(DataNodeId winner, CancellationToken token);
}

/// <summary>The shards of the member in this process, which its gateway calls directly. Thread safe.</summary>
internal interface ILocalMember
{
    /// <summary>Null unless this member leads the shard.</summary>
    IShard? FindLed(int shard);
}
