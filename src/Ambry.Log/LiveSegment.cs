namespace Ambry.Log;

/// <summary>The live range of a segment. Immutable.</summary>
/// <param name="FirstLsn">The first live LSN; above the segment's own if a rewrite replaced its first records.</param>
/// <param name="LastLsn">The last live LSN; <see cref="long.MaxValue"/> for the tail.</param>
/// <param name="EndOffset">Where a compacted segment ends; 0 for an ordinary one.</param>
/// <param name="Records">Records of a compacted segment, trimmed or not; 0 for an ordinary one.</param>
internal sealed record LiveSegment(
    LogSegment Segment, long FirstLsn, long LastLsn, uint EndOffset = 0, uint Records = 0)
{
    public const long Open = long.MaxValue;

    public uint Number => Segment.Number;

    /// <summary>
    /// Ordinary segments have consecutive LSNs, which reveal a missing record. A compacted segment has a known end
    /// instead.
    /// </summary>
    public bool IsCompacted => Segment.Number >= LogSegmentState.FirstCompactedNumber;

    public bool IsTail => LastLsn == Open;

    public bool IsTrimmed => FirstLsn > Segment.FirstLsn;

    /// <summary>No record extends past this offset.</summary>
    public long LimitOffset => IsCompacted ? EndOffset : Segment.SizeBytes;

    public static LiveSegment Tail(LogSegment segment) => new(segment, segment.FirstLsn, Open);
}
