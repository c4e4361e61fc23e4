namespace Ambry.Store.Index;

/// <summary>Where the Bloom filter of an index file is: in memory, or only in the store's summary. Immutable.</summary>
/// <param name="Filter">Matches every id if the filter is not in memory.</param>
/// <param name="Stripes">Null if the filter is in memory.</param>
/// <param name="Slot">The filter's number in <paramref name="Stripes"/>.</param>
internal sealed record FilterPlace(BloomFilter Filter, FilterStripes? Stripes = null, int Slot = 0)
{
    public static FilterPlace OnDisk(FilterStripes stripes, int slot) => new(BloomFilter.OfEverything, stripes, slot);
}

/// <summary>What a store keeps of an index file, so that a look-up reads one page of it.</summary>
internal readonly record struct IndexOutline(IndexFileHeader Header, byte[] Fences, FilterPlace Place)
{
    public IndexFileName Name => new(Header.Range.FirstLsn, Header.Range.LogSegment);

    /// <param name="summary">The filter, then the fences.</param>
    public static IndexOutline Of(in IndexFileHeader header, ReadOnlySpan<byte> summary) => new(
        header,
        summary.Slice(header.FilterBytes, header.FenceBytes).ToArray(),
        new FilterPlace(BloomFilter.CopyOf(summary[..header.FilterBytes])));
}

/// <summary>Tests one id against the filters on disk, with one read for all of them. Used by one look-up.</summary>
internal sealed class FilterProbe(BloomKey key)
{
    private FilterStripes? _read;
    private bool[]? _matches;

    /// <summary>The newest file from a candidate down that may have the id; -1 when none has.</summary>
    public async ValueTask<int> ConfirmAsync(IndexSnapshot view, int candidate, CancellationToken token)
    {
        while (candidate >= 0 && view.Files[candidate].Place is { Stripes: { } stripes } place)
        {
            if (stripes != _read)
            {
                (_read, _matches) = (stripes, await stripes.MatchAsync(key, token));
            }

            if (_matches is null || _matches[place.Slot])
            {
                break;
            }

            candidate = view.LastCandidate(key, candidate);
        }

        return candidate;
    }
}
