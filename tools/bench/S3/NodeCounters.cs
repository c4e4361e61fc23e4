using System.Globalization;

namespace Ambry.Bench.S3;

/// <summary>A snapshot of a process's metrics, summed over tags.</summary>
internal sealed class NodeCounters
{
    private readonly Dictionary<string, double> _sums = [];

    public double Requests => Of("ambry_gateway_request_duration_seconds_count");

    public double RequestSeconds => Of("ambry_gateway_request_duration_seconds_sum");

    public double Compactions => Of("ambry_store_compaction_duration_seconds_count");

    public double ReclaimedMebibytes => Of("ambry_store_compaction_bytes_reclaimed_bytes_total") / (1 << 20);

    public double AllocatedBytes => Of("dotnet_gc_heap_total_allocated_bytes_total");

    public double CollectedItems => Of("ambry_objects_reclaim_items_total");

    public double Flushes => Of("ambry_metadata_fold_duration_seconds_count");

    /// <param name="text">In Prometheus text format.</param>
    public static NodeCounters Parse(string text)
    {
        var counters = new NodeCounters();
        foreach (string line in text.Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            string name = line[..line.AsSpan().IndexOfAny('{', ' ')];
            double value = double.Parse(line.AsSpan(line.LastIndexOf(' ') + 1), CultureInfo.InvariantCulture);
            counters._sums[name] = counters.Of(name) + value;
        }

        return counters;
    }

    private double Of(string name) => _sums.GetValueOrDefault(name);
}
