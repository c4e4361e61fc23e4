using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>One shard of a member, as the service that answers other nodes needs it. Thread safe.</summary>
internal interface IMemberShard
{
    /// <summary>Answers NoLeader where another member leads.</summary>
    IShard Shard { get; }

    bool IsLeader { get; }

    /// <summary>Who leads as far as is known here; null when nobody is known to.</summary>
    DataNodeId? Leader { get; }

    MetadataShardStatus Status();

    /// <summary>Completes when the newcomer takes part. At the leader only; present members are no error.</summary>
    ValueTask<MetadataError> AddMemberAsync(DataNodeId member, CancellationToken token);

    /// <summary>At a member that is about to be added: it votes from now on. None when that is durable; Unavailable
    /// when it has not caught up, or knows better.</summary>
    ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token);

    /// <summary>At the leader only; absent members are no error.</summary>
    ValueTask<MetadataError> RemoveMemberAsync(DataNodeId member, CancellationToken token);

    /// <summary>At the leader only: lets another one lead, the given one if that can be had.</summary>
    ValueTask<MetadataError> GiveLeadershipAsync(DataNodeId? to, CancellationToken token);
}

/// <summary>The shards of the member in this process, which its gateway asks without a message. Thread safe.</summary>
internal interface ILocalMember
{
    /// <summary>Null unless this member leads the shard.</summary>
    IShard? FindLed(int shard);
}
