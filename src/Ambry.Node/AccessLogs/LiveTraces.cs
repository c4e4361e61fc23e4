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
    public TraceBatch? Poll(string? cursor, AccessFilter filter, string? grouping)
    {
        lock (_gate)
        {
            LiveTrace[] others = [.. _traces.Where(trace => trace.Id != cursor && !IsExpired(trace))];
            if (others.Length >= CountMax)
            {
                return null;
            }

            LiveTrace own = Array.Find(_traces, trace => trace.Id == cursor && trace.Collects(filter, grouping))
                ?? new LiveTrace($"{ids.NextId():N}", filter, grouping, time);
            TraceBatch batch = own.Take();
            _traces = [.. others, own];
            return batch;
        }
    }

    public void End(string cursor)
    {
        lock (_gate)
        {
            _traces = [.. _traces.Where(trace => trace.Id != cursor)];
        }
    }

    private bool IsExpired(LiveTrace trace) => time.GetElapsedTime(trace.PolledAt) > Lease;
}
