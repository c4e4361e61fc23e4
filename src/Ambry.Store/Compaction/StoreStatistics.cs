namespace Ambry.Store.Compaction;

/// <summary>A store's valid and garbage bytes at a reference time. Immutable.</summary>
/// <param name="CapacityBytes">The store's capacity.</param>
/// <param name="SegmentBytes">The disk space of a new segment.</param>
/// <param name="UsedBytes">The used capacity.</param>
/// <param name="Segments">Oldest first; the last one is being appended to.</param>
/// <param name="Containers">The containers with most bytes first, at most <see cref="ContainersMax"/>.</param>
/// <param name="LastLsn">The newest record examined.</param>
/// <param name="NextGarbageAt">When the next valid record becomes garbage without any further change; null if
/// never.</param>
public sealed record StoreStatistics(
    DateTimeOffset ReferenceTime,
    long CapacityBytes,
    long SegmentBytes,
    long UsedBytes,
    IReadOnlyList<SegmentUse> Segments,
    IReadOnlyList<ContainerUse> Containers,
    long LastLsn,
    DateTimeOffset? NextGarbageAt)
{
    /// <summary>More than an operator would read. Limits one pass's data to a megabyte.</summary>
    public const int ContainersMax = 16_384;

    /// <summary>Whether a new segment keeps all of its space, because the store's space is reserved.</summary>
    public bool TargetsAreWhole { get; init; }

    /// <summary>Bytes of records that a compaction would drop.</summary>
    public long GarbageBytes => Segments.Sum(s => Math.Max(0, s.UsedBytes - s.ValidBytes));
}
