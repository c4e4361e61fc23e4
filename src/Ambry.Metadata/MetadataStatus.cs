using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>What a member of a replicated mapping does in one shard.</summary>
public enum MetadataRole
{
    /// <summary>Not started, stopped for good, or not a member of the group.</summary>
    None,
    Follower,
    Candidate,
    Leader,
}

/// <summary>The mapping as one member sees it. Immutable.</summary>
public sealed record MetadataStatus(DataNodeId Self, IReadOnlyList<MetadataShardStatus> Shards);

/// <summary>One shard as one member sees it. Immutable.</summary>
/// <param name="Leader">Null when none is known.</param>
/// <param name="FlushedIndex">What the state keeps by itself, without the log.</param>
/// <param name="LogBaseIndex">Entries up to here are gone from the log.</param>
/// <param name="Members">As this member has it: a change shows here when it is committed and known.</param>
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
    /// <summary>It leads, or follows a leader that it knows.</summary>
    public bool IsReady => Role == MetadataRole.Leader || (Role == MetadataRole.Follower && Leader is not null);
}

/// <summary>A member of the mapping.</summary>
/// <param name="Shards">Of how many shards it is a member; all of them, but while it is added or removed.</param>
/// <param name="Leading">How many shards it leads, as far as is known here.</param>
public sealed record MetadataMember(DataNodeId Node, int Shards, int Leading);

/// <summary>What all members that can be reached say. Immutable.</summary>
/// <param name="Nodes">By node; of those that answered.</param>
/// <param name="Silent">Members that did not answer.</param>
/// <param name="LeaderlessShards">Shards that nobody who answered leads.</param>
public sealed record MetadataOverview(
    int ShardCount,
    IReadOnlyList<MetadataStatus> Nodes,
    IReadOnlyList<DataNodeId> Silent,
    IReadOnlyList<int> LeaderlessShards)
{
    /// <summary>Who holds some shard: by the word of its leader, as who was removed, or was away, may not know; by
    /// everybody's while it has none.</summary>
    public IReadOnlySet<DataNodeId> Members =>
        Enumerable.Range(0, ShardCount).SelectMany(MembersOf).ToHashSet();

    private IEnumerable<DataNodeId> MembersOf(int shard)
    {
        var views = Nodes.Select(node => node.Shards[shard]).ToList();
        return views.Where(view => view.Role == MetadataRole.Leader).MaxBy(view => view.Term)?.Members
            ?? views.SelectMany(view => view.Members);
    }
}
