using Ambry.Metadata.Raft.Placement;
using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The member in this process. Thread safe.</summary>
internal sealed class NodeMember(MetadataNode node) : ILocalMember
{
    public IShard? FindLed(int shard) =>
        node.Shards.Find(shard) is { IsLeader: true } led ? led : null;
}

/// <summary>Adapts a shard to the request service, whether or not it has a copy here. Thread safe.</summary>
internal sealed class NodeShard(HostedShards shards, int number) : IMemberShard
{
    public IShard Shard => shards[number];

    public bool IsLeader => shards.Find(number) is { IsLeader: true };

    public DataNodeId? Leader => shards.LeaderOf(number);

    public MetadataShardStatus Status() => shards.StatusOf(number);

    public ValueTask<MetadataError> AddMemberAsync(DataNodeId member, CancellationToken token) =>
        shards[number].AddMemberAsync(member, token);

    public ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token) =>
        shards.Find(number)?.Group.PromoteAsync(request, token) ?? new(MetadataError.Unavailable);

    public ValueTask<MetadataError> RemoveMemberAsync(DataNodeId member, CancellationToken token) =>
        shards[number].RemoveMemberAsync(member, token);

    /// <summary>The election determines which other member takes over.</summary>
    public async ValueTask<MetadataError> GiveLeadershipAsync(DataNodeId? to, CancellationToken token) =>
        await shards[number].HandOverAsync("an operator moves the leadership", token).ConfigureAwait(false)
            ? MetadataError.None
            : MetadataError.NoLeader;

    public ValueTask LeaveElectionToAsync(DataNodeId winner, CancellationToken token) =>
        shards.Find(number)?.Group.LeaveElectionToAsync(winner, token) ?? default;
}
