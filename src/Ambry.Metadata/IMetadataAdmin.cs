using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// What an operator does to the members of a replicated mapping. Each call may be repeated: it takes up what an
/// interrupted one left. One change at a time. Thread safe.
/// </summary>
public interface IMetadataAdmin
{
    ValueTask<MetadataOverview> StatusAsync(CancellationToken token);

    /// <summary>
    /// Brings a member into every shard's group, one after the other; each step is over when the newcomer is level.
    /// </summary>
    /// <param name="progress">Told of every shard.</param>
    ValueTask<MetadataChange> AddMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token);

    /// <summary>Takes a member out of every shard's group; it need not be alive. The last one stays.</summary>
    ValueTask<MetadataChange> RemoveMemberAsync(
        DataNodeId member, IProgress<MetadataProgress>? progress, CancellationToken token);

    /// <summary>Spreads the shards' leaders over the members.</summary>
    ValueTask<MetadataChange> BalanceLeadersAsync(IProgress<MetadataProgress>? progress, CancellationToken token);
}

/// <summary>What became of a change.</summary>
/// <param name="DoneShards">Those that are as asked now.</param>
/// <param name="Failure">Null when all are; else why the others are not, for a human.</param>
public sealed record MetadataChange(IReadOnlyList<int> DoneShards, string? Failure)
{
    public bool IsDone => Failure is null;
}

/// <param name="Shard">The one that is done.</param>
/// <param name="Done">How many are.</param>
public readonly record struct MetadataProgress(int Shard, int Done, int Total);
