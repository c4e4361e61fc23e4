using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Since when the records of one peer have waited to be applied. No I/O; the caller supplies the time. Not thread safe.
/// </summary>
internal sealed class PendingRecords
{
    /// <summary>Further records share the time of the last mark, which makes them seem older.</summary>
    private const int MarksMax = 64;

    private readonly List<(FindToken UpTo, TimeSpan Since)> _marks = [];

    /// <summary>Records that the peer's log ends at <paramref name="end"/>.</summary>
    public void OnReported(FindToken end, FindToken applied, TimeSpan now)
    {
        _marks.RemoveAll(mark => applied.Covers(mark.UpTo) || !end.Covers(mark.UpTo));
        if (_marks.Count >= MarksMax)
        {
            _marks[^1] = (end, _marks[^1].Since);
        }
        else if (!applied.Covers(end) && (_marks.Count == 0 || _marks[^1].UpTo != end))
        {
            _marks.Add((end, now));
        }
    }

    /// <summary>Dates the next record by its write, since it may be far older than the peer's first report.</summary>
    public void OnLeft(FindToken record, TimeSpan writtenAt)
    {
        if (_marks.Count == 0 || _marks[0].UpTo != record)
        {
            _marks.Insert(0, (record, writtenAt));
        }
        else if (writtenAt < _marks[0].Since)
        {
            _marks[0] = (record, writtenAt);
        }
    }

    public TimeSpan AgeOfOldest(FindToken applied, TimeSpan now) =>
        now - _marks.Where(mark => !applied.Covers(mark.UpTo)).Select(mark => mark.Since).Append(now).Min();
}
