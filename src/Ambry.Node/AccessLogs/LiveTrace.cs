using Ambry.Access.Records;

namespace Ambry.Node.AccessLogs;

/// <param name="Skipped">The matching records that did not fit.</param>
internal sealed record TraceBatch(
    string Cursor, TimeSpan Elapsed, List<AccessRecord> Records, long Skipped, List<AccessTotal> Totals);

/// <summary>
/// The records or totals for one reader. It filters on arrival, so a rare error is not lost among many requests.
/// Thread safe: <c>_gate</c> guards the collections.
/// </summary>
internal sealed class LiveTrace(string id, AccessFilter filter, string? grouping, TimeProvider time)
{
    /// <summary>The most records, or groups, between two polls.</summary>
    public const int ItemsMax = 2000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, AccessTotal> _totals = new(StringComparer.Ordinal);
    private List<AccessRecord> _records = [];
    private long _skipped;

    public string Id => id;

    public required IDisposable Place { get; init; }

    public long PolledAt { get; private set; } = time.GetTimestamp();

    public bool Collects(AccessFilter wanted, string? by) => filter == wanted && grouping == by;

    public void Offer(AccessRecord record)
    {
        if (!filter.Matches(record) || (grouping is not null && record.IsItem))
        {
            return;
        }

        lock (_gate)
        {
            if (grouping is not null)
            {
                CountLocked(AccessTotal.Of(record, grouping));
            }
            else if (_records.Count < ItemsMax)
            {
                _records.Add(record);
            }
            else
            {
                _skipped++;
            }
        }
    }

    public TraceBatch Take()
    {
        lock (_gate)
        {
            var batch = new TraceBatch(id, time.GetElapsedTime(PolledAt), _records, _skipped, [.. _totals.Values]);
            (_records, _skipped, PolledAt) = ([], 0, time.GetTimestamp());
            _totals.Clear();
            return batch;
        }
    }

    private void CountLocked(AccessTotal one)
    {
        if (_totals.Count >= ItemsMax && !_totals.ContainsKey(one.Name))
        {
            one = one with { Name = AccessTotal.Others };
        }

        _totals[one.Name] = _totals.TryGetValue(one.Name, out AccessTotal? sum) ? sum.Add(one) : one;
    }
}
