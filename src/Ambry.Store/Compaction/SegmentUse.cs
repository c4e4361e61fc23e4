namespace Ambry.Store.Compaction;

/// <summary>The usage of one log segment at the statistics' reference time.</summary>
/// <param name="SizeBytes">The store capacity and disk space that the segment uses.</param>
/// <param name="UsedBytes">Bytes of its live records, kept or not.</param>
/// <param name="ValidBytes">Bytes of the records that a compaction would keep; never too low.</param>
/// <param name="IsSealed">Whether the segment is closed to appends.</param>
/// <param name="IsExcluded">Whether a damaged record keeps it from being compacted.</param>
public readonly record struct SegmentUse(
    uint Number,
    long FirstLsn,
    long LastLsn,
    long SizeBytes,
    long UsedBytes,
    long ValidBytes,
    bool IsSealed,
    bool IsExcluded)
{
    public bool CanBeCompacted => IsSealed && !IsExcluded;
}
