using Ambry.Admin.Metrics;

namespace Ambry.Admin.Status;

/// <summary>Reads the instruments that `/metrics` collects anyway, so requests pay nothing. Thread safe.</summary>
internal static class MetricReadings
{
    /// <summary>Returns the counts since the process started.</summary>
    /// <param name="hasDisks">Without disks, the bytes are those exchanged with the other nodes.</param>
    public static HistorySample ReadTotals(this MetricsText metrics, bool hasDisks)
    {
        var durations = new long[HistorySample.BucketCount];
        long clientErrors = 0;

        // A response that fails after its first byte has the status 200.
        long serverErrors = metrics.SumOf("ambry_gateway_response_aborts_total");
        foreach (MetricSeries series in metrics.SeriesOf("ambry_gateway_request_duration_seconds"))
        {
            long before = durations.Sum();
            series.AddTo(durations);
            long count = durations.Sum() - before;

            // 501 answers a request for a missing feature, which is no fault of the server.
            object? status = series.TagOf("status");
            clientErrors += status is (>= 400 and < 500) or 501 && !IsAbsentSetting(series) ? count : 0;
            serverErrors += status is >= 500 and not 501 ? count : 0;
        }

        return new HistorySample
        {
            Durations = durations,
            ClientErrors = clientErrors,
            ServerErrors = serverErrors,
            WrittenBytes = hasDisks ? metrics.SumOf("ambry_store_append_bytes_total") : NetworkBytes(metrics, "sent"),
            ReadBytes = hasDisks ? metrics.SumOf("ambry_store_read_bytes_total") : NetworkBytes(metrics, "received"),
        };
    }

    public static long SumOf(this MetricsText metrics, params string[] names) =>
        (long)names.SelectMany(metrics.SeriesOf).Sum(series => series.Sum());

    /// <summary>S3 answers "this bucket has none" with 404.</summary>
    private static bool IsAbsentSetting(MetricSeries series) =>
        series.TagOf("status") is 404 && series.TagOf("operation") is "GetBucketPolicy" or "GetBucketCors"
            or "GetBucketTagging" or "GetBucketWebsite" or "GetBucketEncryption" or "GetBucketReplication"
            or "GetBucketLifecycle" or "GetBucketLifecycleConfiguration"
            or "GetObjectLockConfiguration" or "GetPublicAccessBlock";

    private static long NetworkBytes(MetricsText metrics, string direction) => (long)metrics
        .SeriesOf("ambry_network_bytes_total")
        .Where(series => series.TagOf("side") is "client" && Equals(series.TagOf("direction"), direction))
        .Sum(series => series.Sum());
}
