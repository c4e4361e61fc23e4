using Ambry.Store.Index;

namespace Ambry.Store.Inspection;

/// <summary>
/// The offsets within an index file. Layout: docs/formats.md, "Store: index segment". Immutable.
/// </summary>
internal sealed record IndexFileShape(InspectedIndexHeader Header, string Name, int FilterBytes, int FenceBytes)
{
    public int Pages => (Header.Entries + IndexPage.EntriesPerPage - 1) / IndexPage.EntriesPerPage;

    public long SummaryOffset => IndexPage.Bytes * (1L + Pages);

    /// <summary>The filter, the fences, and a checksum.</summary>
    public int SummaryBytes => FilterBytes + FenceBytes + sizeof(uint);

    public long FileBytes => SummaryOffset + SummaryBytes;

    /// <summary>Returns null unless the bytes are the first page of an index file of a known version.</summary>
    public static IndexFileShape? TryRead(ReadOnlySpan<byte> page) =>
        IndexFileHeader.TryRead(page, out IndexFileHeader header) ? Of(header) : null;

    private static IndexFileShape Of(in IndexFileHeader header)
    {
        var shown = new InspectedIndexHeader(
            2,
            header.Range.FirstLsn,
            header.Range.LastLsn,
            header.Newest.Position,
            header.Entries,
            header.Counts.Puts,
            header.Counts.Deletes,
            header.Counts.TtlUpdates,
            header.Counts.Undeletes);
        string name = new IndexFileName(header.Range.FirstLsn, header.Range.LogSegment).ToString();
        return new IndexFileShape(shown, name, header.FilterBytes, header.FenceBytes);
    }
}
