using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Protocol;

namespace Ambry.Node.AccessLogs;

/// <summary>
/// The running traces of a process. Each lives on a lease that its reader renews by polling, so a reader that
/// disappears stops costing anything. Thread safe: <c>_gate</c> guards the replacement of the array.
/// </summary>
internal sealed class LiveTraces(IIdSource ids, TimeProvider time)
{
    public const int CountMax = 32;

    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly FairShares _places = new(CountMax) { RootMax = CountMax };
    private volatile LiveTrace[] _traces = [];

    public bool IsActive => _traces.Length > 0;

    public void Offer(AccessRecord record)
    {
        foreach (LiveTrace trace in _traces)
        {
            if (IsExpired(trace))
            {
                End(trace.Id);
            }
            else
            {
                trace.Offer(record);
            }
        }
    }

    /// <summary>
    /// Returns what a trace has collected since its last poll. A new trace starts if the cursor is unknown or expired,
    /// and replaces the cursor's trace if the filter or the grouping differs. Null when too many traces run.
    /// </summary>
    /// <param name="grouping">Null collects records; otherwise totals.</param>
    public TraceBatch? Poll(CallerId who, string? cursor, AccessFilter filter, string? grouping)
    {
        lock (_gate)
        {
            EndLocked(trace => trace.Id == cursor ? !trace.Collects(filter, grouping) : IsExpired(trace));
            LiveTrace? own = Array.Find(_traces, trace => trace.Id == cursor);
            if (own is null && _places.TryTake(who) is { } place)
            {
                own = new LiveTrace($"{ids.NextId():N}", filter, grouping, time) { Place = place };
                _traces = [.. _traces, own];
            }

            return own?.Take();
        }
    }

    public void End(string cursor)
    {
        lock (_gate)
        {
            EndLocked(trace => trace.Id == cursor);
        }
    }

    private void EndLocked(Predicate<LiveTrace> isOver)
    {
        LiveTrace[] ended = Array.FindAll(_traces, isOver);
        _traces = [.. _traces.Except(ended)];
        Array.ForEach(ended, trace => trace.Place.Dispose());
    }

    private bool IsExpired(LiveTrace trace) => time.GetElapsedTime(trace.PolledAt) > Lease;
}
