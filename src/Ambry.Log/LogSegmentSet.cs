namespace Ambry.Log;

/// <summary>
/// The segments of an open log: the live ones, oldest first, and those readable only by position (a rewrite's sealed
/// target, and its sources until released). Readers take snapshots; changes replace the snapshot under <c>_gate</c>.
/// The set holds one reference to each segment.
/// </summary>
internal sealed class LogSegmentSet
{
    private readonly Lock _gate = new();
    private readonly HashSet<LogSegment> _besides = [];
    private readonly AppendLogOptions _options;
    private volatile View _view;

    public LogSegmentSet(LiveSegment[] live, AppendLogOptions options)
    {
        _options = options;
        _view = ViewOf(live);
    }

    public LiveSegment Oldest => _view.Live[0];

    public LiveSegment Tail => _view.Live[^1];

    public LiveSegment[] Live => _view.Live;

    /// <summary>Seals the tail at its last LSN and makes another segment the tail.</summary>
    public void Roll(LogSegment next, long lastLsn)
    {
        lock (_gate)
        {
            LiveSegment[] live = _view.Live;
            Replace([.. live[..^1], live[^1] with { LastLsn = lastLsn }, LiveSegment.Tail(next)]);
            OnSealed(live[^1].Segment);
        }
    }

    /// <summary>Makes a non-live segment readable by position. The set takes over the caller's reference.</summary>
    public void AddBeside(LogSegment segment)
    {
        lock (_gate)
        {
            _besides.Add(segment);
            OnSealed(segment);
            Replace(_view.Live);
        }
    }

    /// <summary>Removes a non-live segment and passes its reference to the caller. Returns false if absent.</summary>
    public bool RemoveBeside(LogSegment segment)
    {
        lock (_gate)
        {
            bool removed = _besides.Remove(segment);
            Replace(_view.Live);
            return removed;
        }
    }

    /// <summary>
    /// Changes the live set and returns the removed segments, which stay readable by position. A newly live segment
    /// must already be readable by position.
    /// </summary>
    public IReadOnlyList<LogSegment> Change(Func<LiveSegment[], LiveSegment[]> change)
    {
        lock (_gate)
        {
            LiveSegment[] before = _view.Live;
            LiveSegment[] after = change(before);
            HashSet<LogSegment> remaining = [.. after.Select(live => live.Segment)];
            LogSegment[] gone = [.. before.Select(live => live.Segment).Where(segment => !remaining.Contains(segment))];
            _besides.ExceptWith(remaining);
            _besides.UnionWith(gone);
            Replace(after);
            return gone;
        }
    }

    /// <summary>Acquires a segment by number. Returns null if it was removed or never existed.</summary>
    public LogSegment? Acquire(uint number) =>
        _view.Table.Find(number) is { } segment && segment.TryAcquire() ? segment : null;

    /// <summary>
    /// Acquires the first live segment that reaches an LSN. It contains that record or, if a rewrite dropped it, the
    /// next one. Returns null if the set is closed.
    /// </summary>
    public LiveSegment? AcquireFor(long lsn)
    {
        while (true)
        {
            View view = _view;
            LiveSegment found = FirstReaching(view.Live, lsn);
            if (found.Segment.TryAcquire())
            {
                return found;
            }

            // A segment is released only after its removal from the snapshot.
            if (ReferenceEquals(view, _view))
            {
                return null;
            }
        }
    }

    /// <summary>The capacity used by all live segments except the newest.</summary>
    public long SealedBytes => _view.SealedBytes;

    public void ReleaseAll()
    {
        lock (_gate)
        {
            foreach (LogSegment segment in _view.Live.Select(live => live.Segment).Concat(_besides))
            {
                segment.Release();
            }

            _besides.Clear();
        }
    }

    private static LiveSegment FirstReaching(LiveSegment[] live, long lsn)
    {
        int low = 0;
        int high = live.Length - 1;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = live[middle].LastLsn < lsn ? (middle + 1, high) : (low, middle);
        }

        return live[low];
    }

    /// <summary>A log that is never truncated is read by position, and seek points take 64 MB for each TB.</summary>
    private void OnSealed(LogSegment segment)
    {
        if (_options.IsNeverTruncated)
        {
            segment.UnmarkFrom(0);
        }
    }

    private View ViewOf(LiveSegment[] live) => new(
        live, new([.. live.Select(one => one.Segment), .. _besides]), live.SkipLast(1).Sum(_options.BytesOf));

    private void Replace(LiveSegment[] live) => _view = ViewOf(live);

    private sealed record View(LiveSegment[] Live, SegmentTable Table, long SealedBytes);
}
