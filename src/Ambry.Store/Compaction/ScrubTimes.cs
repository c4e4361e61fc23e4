namespace Ambry.Store.Compaction;

/// <summary>
/// The times at which the scrub read ranges of LSNs, in the running pass and the one before. A range has the time of
/// its first step, so a time is never too late. Bounded; thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class ScrubTimes
{
    /// <summary>3 KiB for each pass. A longer pass doubles the time that a range spans.</summary>
    private const int RangesMax = 128;

    public static readonly DateTimeOffset Unknown = DateTimeOffset.MinValue;

    private static readonly TimeSpan SpanMin = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private List<(long LastLsn, DateTimeOffset At)> _running = [];
    private List<(long LastLsn, DateTimeOffset At)> _ended = [];
    private TimeSpan _span = SpanMin;

    public void AddStep(long lastLsn, DateTimeOffset beganAt, bool endsPass)
    {
        lock (_gate)
        {
            AddLocked(lastLsn, beganAt);
            while (_running.Count > RangesMax)
            {
                var ranges = _running;
                (_running, _span) = ([], _span * 2);
                ranges.ForEach(range => AddLocked(range.LastLsn, range.At));
            }

            if (endsPass)
            {
                (_ended, _running, _span) = (_running, [], SpanMin);
            }
        }
    }

    /// <summary>Null if neither pass has read the record.</summary>
    public DateTimeOffset? Find(long lsn)
    {
        lock (_gate)
        {
            foreach ((long lastLsn, DateTimeOffset at) in _running.Concat(_ended))
            {
                if (lsn <= lastLsn)
                {
                    return at == Unknown ? null : at;
                }
            }

            return null;
        }
    }

    private void AddLocked(long lastLsn, DateTimeOffset at)
    {
        if (_running is [.., var last] && at - last.At < _span)
        {
            _running[^1] = (lastLsn, last.At);
        }
        else
        {
            _running.Add((lastLsn, at));
        }
    }
}
