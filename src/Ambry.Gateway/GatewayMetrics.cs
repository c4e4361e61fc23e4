using System.Diagnostics.Metrics;
using Ambry.Access.Policies;

namespace Ambry.Gateway;

/// <summary>
/// Metrics of the S3 gateway. Tags come from closed sets: operation names and error codes. Thread safe.
/// </summary>
internal sealed class GatewayMetrics
{
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _aborts;
    private readonly Counter<long> _refusals;
    private readonly Counter<long> _overBudget;
    private readonly Counter<long> _throttled;
    private readonly Counter<long> _bucketLogLines;
    private readonly Counter<long> _inventoryReports;
    private readonly Counter<long> _inventoryRows;
    private readonly Counter<long> _searchPages;
    private readonly Counter<long> _searched;
    private readonly Counter<double> _searchPauses;

    public GatewayMetrics(Meter meter)
    {
        _duration = meter.CreateHistogram<double>(
            "ambry.gateway.request.duration", "s", "Time of a request, until its answer was sent");
        _aborts = meter.CreateCounter<long>(
            "ambry.gateway.response.aborts", "{response}", "Answers that had begun and could not be finished");
        _refusals = meter.CreateCounter<long>(
            "ambry.gateway.proofs.refused", "{request}", "Requests that failed authentication");
        _overBudget = meter.CreateCounter<long>(
            "ambry.gateway.policy.budget_exceeded", "{request}", "Requests whose policies took too much work to match");
        _throttled = meter.CreateCounter<long>(
            "ambry.gateway.throttled", "{request}", "Requests refused by a rate limit, or beyond their caller's share");
        meter.CreateObservableGauge(
            "ambry.gateway.policy.cache", () => PolicyCache.Shared.SizeBytes, "By", "Compiled policies in memory");
        meter.CreateObservableCounter(
            "ambry.gateway.policy.compilations",
            () => PolicyCache.Shared.Compilations,
            "{policy}",
            "Policies that were compiled again after the cache had evicted them");
        _bucketLogLines = meter.CreateCounter<long>(
            "ambry.gateway.bucket_log.lines", "{line}", "Lines of server access logs: delivered, refused or dropped");
        _inventoryReports = meter.CreateCounter<long>(
            "ambry.gateway.inventory.reports", "{report}", "Inventory reports: written, refused or failed");
        _inventoryRows = meter.CreateCounter<long>(
            "ambry.gateway.inventory.rows", "{row}", "Rows of the inventory reports that were written");
        _searchPages = meter.CreateCounter<long>("ambry.gateway.search.pages", "{page}", "Pages of searches");
        _searched = meter.CreateCounter<long>(
            "ambry.gateway.search.objects", "{object}", "Objects that searches examined, in the shards or by listing");
        _searchPauses = meter.CreateCounter<double>(
            "ambry.gateway.search.paused", "s", "Time for which searches yielded to requests");
    }

    public void Finished(string operation, int status, TimeSpan duration) => _duration.Record(
        duration.TotalSeconds,
        new KeyValuePair<string, object?>("operation", operation),
        new KeyValuePair<string, object?>("status", status));

    /// <summary>Counts a response aborted after it started: the client sees a broken connection.</summary>
    public void Aborted(string operation) =>
        _aborts.Add(1, new KeyValuePair<string, object?>("operation", operation));

    public void BudgetExceeded() => _overBudget.Add(1);

    public void Throttled(string limit) => _throttled.Add(1, new KeyValuePair<string, object?>("limit", limit));

    /// <param name="reason">The returned error code, or Anonymous for a request without credentials.</param>
    public void Refused(string reason) => _refusals.Add(1, new KeyValuePair<string, object?>("reason", reason));

    public void InventoryEnded(string outcome, long rows)
    {
        _inventoryReports.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
        _inventoryRows.Add(rows);
    }

    public void SearchPageEnded(int status) => _searchPages.Add(1, new KeyValuePair<string, object?>("status", status));

    public void Searched(string source, long objects) =>
        _searched.Add(objects, new KeyValuePair<string, object?>("source", source));

    public void SearchPaused(TimeSpan pause) => _searchPauses.Add(pause.TotalSeconds);

    public void BucketLogLines(string outcome, int count) =>
        _bucketLogLines.Add(count, new KeyValuePair<string, object?>("outcome", outcome));
}
