using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The member in this process. Thread safe.</summary>
internal sealed class NodeMember(MetadataNode node) : ILocalMember
{
    public IShard? FindLed(int shard) =>
        shard < node.Shards.Count && node.Shards[shard] is { IsLeader: true } led ? led : null;
}

/// <summary>Adapts a Raft shard to the request service. Thread safe.</summary>
internal sealed class NodeShard(RaftShard shard) : IMemberShard
{
    public IShard Shard => shard;

    public bool IsLeader => shard.IsLeader;

    public DataNodeId? Leader => shard.Leader;

    public MetadataShardStatus Status() => shard.Status();

    public ValueTask<MetadataError> AddMemberAsync(DataNodeId member, CancellationToken token) =>
        shard.AddMemberAsync(member, token);

    public ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token) =>
        shard.Group.PromoteAsync(request, token);

    public ValueTask<MetadataError> RemoveMemberAsync(DataNodeId member, CancellationToken token) =>
        shard.RemoveMemberAsync(member, token);

    /// <summary>The election determines which other member takes over.</summary>
    public async ValueTask<MetadataError> GiveLeadershipAsync(DataNodeId? to, CancellationToken token) =>
        await shard.HandOverAsync("an operator moves the leadership", token).ConfigureAwait(false)
            ? MetadataError.None
            : MetadataError.NoLeader;

    public ValueTask LeaveElectionToAsync(DataNodeId winner, CancellationToken token) =>
        shard.Group.LeaveElectionToAsync(winner, token);
}
