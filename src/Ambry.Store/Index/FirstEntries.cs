using System.Runtime.InteropServices;

namespace Ambry.Store.Index;

/// <summary>
/// Appends the entries with the lowest LSNs of a range to a list, from entries in any order. The scrubber and
/// replication ask for a few hundred of a file's many thousands at a time. The list is also the working space, so a
/// scan that reuses it leaves no garbage. Not thread safe.
/// </summary>
/// <param name="wanted">At least this many are kept, if there are that many, and fewer than twice as many.</param>
internal sealed class FirstEntries(long afterLsn, long lastLsn, int wanted, List<IndexEntry> target)
{
    private readonly int _start = target.Count;
    private long _lastLsn = lastLsn;

    public bool Wants(long lsn) => lsn > afterLsn && lsn <= _lastLsn;

    public void Add(in IndexEntry entry)
    {
        target.Add(entry);
        if (target.Count - _start == 2L * wanted)
        {
            _lastLsn = Sort()[wanted - 1].Lsn;
            target.RemoveRange(_start + wanted, wanted);
        }
    }

    /// <summary>Orders the appended entries by LSN and returns them. They are complete up to the last one.</summary>
    public ReadOnlySpan<IndexEntry> Sort()
    {
        Span<IndexEntry> kept = CollectionsMarshal.AsSpan(target)[_start..];
        kept.Sort(static (left, right) => left.Lsn.CompareTo(right.Lsn));
        return kept;
    }
}
