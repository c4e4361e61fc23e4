namespace Ambry.Log;

/// <summary>The start of a record in a segment, or the segment's end.</summary>
/// <param name="Lsn">The record's LSN; in a compacted segment it may be a later one.</param>
/// <param name="Ordinal">The number of earlier records in the segment.</param>
internal readonly record struct SegmentCursor(long Lsn, uint Offset, uint Ordinal)
{
    /// <summary>The cursor after the record that starts here.</summary>
    public SegmentCursor After(in LogRecordHeader header) =>
        new(header.Lsn + 1, Offset + (uint)RecordCodec.SizeOf(header.Lengths), Ordinal + 1);
}
