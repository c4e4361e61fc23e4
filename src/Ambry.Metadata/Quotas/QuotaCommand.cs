using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Quotas;

/// <summary>A command for the usage counters or the shares of a limit. Repeating one is harmless.</summary>
internal abstract record QuotaCommand(CommandKind Kind) : Command(Kind);

/// <summary>Starts the shard's counters if necessary, and counts its next rows.</summary>
internal sealed record CountUsageCommand() : QuotaCommand(CommandKind.CountUsage);

/// <summary>Charges buckets to owners. Even without buckets, sets <see cref="CountProgress.NeedsOwners"/>.</summary>
internal sealed record AssignOwnersCommand(IReadOnlyList<OwnerAssignment> Assignments)
    : QuotaCommand(CommandKind.AssignOwners)
{
    public const int CountMax = 512;
}

/// <param name="Former">The assignment is skipped unless the bucket is still charged to this owner.</param>
internal readonly record struct OwnerAssignment(BucketId Bucket, string? Former, string Owner);

/// <summary>Joins a newer round and gives up the unused part of the shard's share.</summary>
internal sealed record FreezeShareCommand(QuotaScope Scope, QuotaRound Round) : QuotaCommand(CommandKind.FreezeShare);

/// <summary>Sets the share of a shard that is frozen in this round.</summary>
internal sealed record GrantShareCommand(QuotaScope Scope, ulong Round, Usage Share)
    : QuotaCommand(CommandKind.GrantShare);
