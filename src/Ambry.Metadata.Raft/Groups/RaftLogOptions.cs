namespace Ambry.Metadata.Raft.Groups;

/// <summary>Bounds of what a node keeps of its groups' logs. Immutable.</summary>
internal sealed record RaftLogOptions
{
    /// <summary>
    /// Bytes of the node log that stay although no group needs them, so that a member that was away for a while gets
    /// entries and not a snapshot.
    /// </summary>
    public long RetainBytes { get; init; } = 64L << 20;

    /// <summary>Up to this size of the node log a group's entries stay for a member that fetches the group's
    /// state.</summary>
    public long HoldBytesMax { get; init; } = 4L << 30;

    /// <summary>Payloads of the newest entries, over all groups, that are read from memory.</summary>
    public int CacheBytes { get; init; } = 32 << 20;

    /// <summary>
    /// Payloads of one group that are copied forward so that it does not hold the node log; a group that needs more
    /// holds it.
    /// </summary>
    public int CopyBytesMax { get; init; } = 256 * 1024;

    /// <summary>What the log's new segments hold, where that is less than its present ones do: bounds a
    /// record.</summary>
    public long SegmentBytes { get; init; } = long.MaxValue;

    public static RaftLogOptions From(MetadataOptions options) => new() { SegmentBytes = options.LogSegmentBytes };

    /// <exception cref="ArgumentOutOfRangeException">A bound is outside its own bounds.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(RetainBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(CopyBytesMax);
    }
}
