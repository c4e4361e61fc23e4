namespace Ambry.Metadata.Raft.Groups;

/// <summary>Retention limits for a node's Raft logs. Immutable.</summary>
internal sealed record RaftLogOptions
{
    /// <summary>
    /// Bytes of the node log retained although no group needs them, so that a member can catch up after an outage
    /// without a snapshot.
    /// </summary>
    public long RetainBytes { get; init; } = 64L << 20;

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

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(RetainBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CopyBytesMax);
    }
}
