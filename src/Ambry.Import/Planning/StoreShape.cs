namespace Ambry.Import.Planning;

/// <summary>The facts of a store that decide how much space its objects take. Immutable.</summary>
/// <param name="Coded">Null without erasure coding.</param>
internal sealed record StoreShape(PartitionShape Replicated, PartitionShape? Coded, long SegmentBytes)
{
    public int CodeFromBytes { get; init; }

    public int MetadataReplicas { get; init; } = 1;

    /// <summary>False for the plan of a first start, which must count the empty store too.</summary>
    public bool Exists { get; init; }
}

/// <summary>The writable partitions of one kind.</summary>
/// <param name="Width">The replicas of each.</param>
/// <param name="Data">The data fragments of a blob; 1 for whole copies.</param>
internal sealed record PartitionShape(int Count, int Width, int Data)
{
    /// <summary>The replicas that one disk has more than the average.</summary>
    public double ExtraReplicas { get; init; }

    public long ReplicaBytes { get; init; }
}
