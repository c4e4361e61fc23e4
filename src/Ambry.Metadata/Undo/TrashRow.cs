namespace Ambry.Metadata.Undo;

/// <summary>A deleted or overwritten version. The row holds the version's reference to its blob. Immutable.</summary>
/// <param name="Id">The commit number of the removal.</param>
/// <param name="IsReplaced">Whether another object took its place.</param>
public sealed record TrashRow(ObjectKey Key, ulong Id, Attribution Removal, bool IsReplaced, ObjectVersion Version)
{
    /// <summary>False if undo kept no delete markers then, so one that hid the version may be missing.</summary>
    public bool KnowsMarkers { get; init; }

    /// <summary>Whether the version went back into its key's history, and took the reference along.</summary>
    public bool IsReturned { get; init; }

    /// <summary>Whether its key had this version at the moment.</summary>
    public bool Covers(DateTimeOffset moment) => InstallTime.Of(Version) <= moment && moment < Removal.At;
}

/// <summary>When a change was submitted, and for whom.</summary>
/// <param name="By">Empty if unknown.</param>
public readonly record struct Attribution(DateTimeOffset At, string By);

/// <summary>The totals of one bucket's rows in one shard.</summary>
/// <param name="ContentBytes">The sizes of the versions that were not restored or renamed.</param>
/// <param name="StoredBytes">The size of the rows themselves.</param>
/// <param name="Oldest">No row was removed earlier.</param>
/// <param name="Horizon">The latest removal whose row was released.</param>
/// <param name="Added">The number of rows ever written.</param>
public readonly record struct TrashTally(
    long Rows, long ContentBytes, long StoredBytes, DateTimeOffset Oldest, DateTimeOffset Horizon, long Added)
{
    /// <summary>The latest removal whose row was erased; null for none.</summary>
    public DateTimeOffset? Erased { get; init; }
}

public readonly record struct ShardTally(int Shard, BucketId Bucket, TrashTally Tally);

/// <param name="Record">In a list, it lacks the long settings.</param>
public sealed record TrashedBucket(BucketRecord Record, Attribution Removal);
