namespace Ambry.Metadata.Raft.Groups;

/// <summary>Retention limits for a node's Raft logs. Immutable.</summary>
internal sealed record RaftLogOptions
{
    /// <summary>2 GiB by default, which a hard disk reads in a quarter of a minute.</summary>
    private const int GrowthMax = 32;

    /// <summary>A <see cref="GroupRecord"/> and one slot.</summary>
    private const int MemoryBytesPerRecord = 100;

    /// <summary>
    /// Bytes of the node log retained although no group needs them, so that a member can catch up after an outage
    /// without a snapshot.
    /// </summary>
    public long RetainBytes { get; init; } = 64L << 20;

    /// <summary>The retention grows to a tenth of the shards' size, up to this. A start reads all of it.</summary>
    public long GrownBytesMax { get; init; }

    /// <summary>The retention grows only while the log has fewer records, because each takes memory.</summary>
    public long GrownRecordsMax { get; init; }

    /// <summary>The node log size up to which entries are retained for a member that is fetching a snapshot.</summary>
    public long HoldBytesMax { get; init; } = 4L << 30;

    /// <summary>The size of the cache for the newest payloads of all groups.</summary>
    public int CacheBytes { get; init; } = 32 << 20;

    /// <summary>
    /// The most payload bytes that a group copies forward. A group that needs more pins the node log.
    /// </summary>
    public int CopyBytesMax { get; init; } = 256 * 1024;

    /// <summary>The size of new segments, which bounds a record if the existing segments are larger.</summary>
    public long SegmentBytes { get; init; } = long.MaxValue;

    public static RaftLogOptions From(MetadataOptions options) => new() { SegmentBytes = options.LogSegmentBytes };

    /// <summary>Returns these options within the limits of a member's disk and memory.</summary>
    public RaftLogOptions FitTo(MetadataOptions options) => this with
    {
        CacheBytes = (int)(CacheBytes * options.MemoryShare),
        RetainBytes = Math.Min(RetainBytes, options.LogRetainBytesMax),
        GrownBytesMax = Math.Min(RetainBytes * GrowthMax, options.LogRetainBytesMax),
        GrownRecordsMax = (options.CacheBytes + options.CacheGrowthBytes) / MemoryBytesPerRecord,
        SegmentBytes = Math.Min(options.LogSegmentBytes, MetadataOptions.FirstLogSegmentBytes),
    };

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(RetainBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CopyBytesMax);
    }
}
