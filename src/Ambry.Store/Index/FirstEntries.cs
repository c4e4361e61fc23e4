namespace Ambry.Store.Index;

/// <summary>
/// Keeps the entries with the lowest LSNs above a start, from entries in any order. The scrubber and replication ask
/// for a few hundred of a file's many thousands at a time. Not thread safe.
/// </summary>
/// <param name="wanted">At least this many are kept, if there are that many, and fewer than twice as many.</param>
/// <param name="expectedMax">An upper bound on the entries above the start.</param>
internal sealed class FirstEntries(long afterLsn, int wanted, int expectedMax)
{
    private long _lastLsn = long.MaxValue;

    /// <summary>Unordered, and complete up to its highest LSN.</summary>
    public List<IndexEntry> Kept { get; } = new((int)Math.Min(expectedMax, 2L * wanted));

    public bool Wants(long lsn) => lsn > afterLsn && lsn <= _lastLsn;

    public void Add(in IndexEntry entry)
    {
        Kept.Add(entry);
        if (Kept.Count == 2L * wanted)
        {
            Kept.Sort(static (left, right) => left.Lsn.CompareTo(right.Lsn));
            Kept.RemoveRange(wanted, wanted);
            _lastLsn = Kept[^1].Lsn;
        }
    }
}
