using Ambry.Metadata.Placement;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// Operator actions on the Raft members of a replicated metadata store. Repeating a call resumes an interrupted one.
/// One change runs at a time. Thread safe.
/// </summary>
public interface IMetadataAdmin
{
    IShardPlacements Placements { get; }

    ValueTask<MetadataOverview> StatusAsync(CancellationToken token);

    /// <summary>Adds a member to each shard's group in turn. Each step ends when the member is in sync.</summary>
    /// <param name="progress">Receives a report per shard.</param>
    ValueTask<MetadataChange> AddMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token);

    /// <summary>Removes a member, which may be down, from every shard's group. Never removes the last one.</summary>
    ValueTask<MetadataChange> RemoveMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token);

    /// <summary>Tries once to spread the leaders over those of these members that are in sync.</summary>
    /// <returns>The shards that were asked to elect another leader.</returns>
    ValueTask<int> MoveLeadersAsync(IReadOnlyCollection<DataNodeId> preferred, CancellationToken token);

    /// <summary>Spreads the shards' leaders over the members.</summary>
    ValueTask<MetadataChange> BalanceLeadersAsync(IProgress<MetadataProgress>? progress, CancellationToken token);
}

/// <summary>The result of a change.</summary>
/// <param name="DoneShards">The shards that are now in the requested state.</param>
/// <param name="Failure">A readable reason why the other shards failed; null if none did.</param>
public sealed record MetadataChange(IReadOnlyList<int> DoneShards, string? Failure)
{
    public bool IsDone => Failure is null;
}

/// <param name="Shard">The shard that just finished.</param>
/// <param name="Done">The number of finished shards.</param>
public readonly record struct MetadataProgress(int Shard, int Done, int Total);
