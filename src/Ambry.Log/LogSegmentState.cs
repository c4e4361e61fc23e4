namespace Ambry.Log;

/// <summary>A snapshot of one live segment. A sealed segment never gets another record.</summary>
/// <param name="Number">Below <see cref="FirstCompactedNumber"/> for a segment the append loop wrote.</param>
/// <param name="FirstLsn">The start of the live range. A rewrite may have dropped the record with this LSN.</param>
/// <param name="LastLsn">The end of the live range; below <paramref name="FirstLsn"/> if the segment is empty.</param>
/// <param name="UsedBytes">The log capacity that the segment uses.</param>
/// <param name="SizeBytes">The segment's size, including its header.</param>
/// <param name="IsTail">Whether appends go to this segment; all others are sealed.</param>
public readonly record struct LogSegmentState(
    uint Number, long FirstLsn, long LastLsn, long UsedBytes, long SizeBytes, bool IsTail)
{
    /// <summary>The number of the first compacted segment. Numbers are never reused.</summary>
    public const uint FirstCompactedNumber = 0x8000_0000;

    public bool IsCompacted => Number >= FirstCompactedNumber;

    /// <summary>The name of a segment's file in the log's folder.</summary>
    public static string FileNameOf(uint number) => LogSegment.FileName(number);
}
