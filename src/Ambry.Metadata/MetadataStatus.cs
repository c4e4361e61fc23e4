using Ambry.Metadata.Placement;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>A metadata replica's Raft role in one shard.</summary>
public enum MetadataRole
{
    /// <summary>Not started, stopped permanently, or not a member of the group.</summary>
    None,
    Follower,
    Candidate,
    Leader,
}

/// <summary>The metadata store as one Raft member sees it. Immutable.</summary>
public sealed record MetadataStatus(DataNodeId Self, IReadOnlyList<MetadataShardStatus> Shards);

/// <summary>One shard as one member sees it. Immutable.</summary>
/// <param name="Leader">Null when none is known.</param>
/// <param name="FlushedIndex">The newest index that is durable in the state without the log.</param>
/// <param name="LogBaseIndex">The last compacted index.</param>
/// <param name="Members">This member's view. A change appears once this member knows it is committed.</param>
public sealed record MetadataShardStatus(
    int Shard,
    MetadataRole Role,
    long Term,
    DataNodeId? Leader,
    long LastIndex,
    long CommittedIndex,
    long AppliedIndex,
    long FlushedIndex,
    long LogBaseIndex,
    IReadOnlyList<DataNodeId> Members)
{
    /// <summary>Whether the member leads, or follows a known leader.</summary>
    public bool IsReady => Role == MetadataRole.Leader || (Role == MetadataRole.Follower && Leader is not null);

    /// <summary>Whether the node has no copy of the shard. Its leader and members are only hints then.</summary>
    public bool IsVacant => Role == MetadataRole.None && Term == 0 && AppliedIndex == 0;
}

/// <summary>A metadata replica.</summary>
/// <param name="Shards">How many shards it replicates, of those that are known here.</param>
/// <param name="Leading">How many shards it leads, as far as is known here.</param>
public sealed record MetadataMember(DataNodeId Node, int Shards, int Leading);

/// <summary>The status of all reachable members. Immutable.</summary>
/// <param name="Nodes">The status of each member that responded, by node.</param>
/// <param name="Silent">Members that did not respond.</param>
/// <param name="LeaderlessShards">Shards that no responding member leads.</param>
public sealed record MetadataOverview(
    int ShardCount,
    IReadOnlyList<MetadataStatus> Nodes,
    IReadOnlyList<DataNodeId> Silent,
    IReadOnlyList<int> LeaderlessShards)
{
    /// <summary>
    /// The members of all shards. Uses each leader's view, because a removed or disconnected member's may be stale. For
    /// a shard without a leader, uses all members' views.
    /// </summary>
    public IReadOnlySet<DataNodeId> Members =>
        Enumerable.Range(0, ShardCount).SelectMany(MembersOf).ToHashSet();

    /// <summary>Null while every member has every shard.</summary>
    public ShardPlacement? Placement { get; init; }

    /// <summary>The view of a shard's leader; null without one.</summary>
    public MetadataShardStatus? FindLeading(int shard) =>
        Nodes.Select(node => node.Shards[shard]).Where(view => view.Role == MetadataRole.Leader).MaxBy(one => one.Term);

    public IReadOnlyList<DataNodeId> MembersOf(int shard) => FindLeading(shard)?.Members
        ?? Placement?.Members[shard]
        ?? [.. Nodes.SelectMany(node => node.Shards[shard].Members).Distinct()];
}
