namespace Ambry.Bench.S3;

/// <summary>The results of wrk. Latencies in milliseconds.</summary>
internal sealed record WrkResult(
    long Requests, TimeSpan Elapsed, long Errors, double Median, double P99, double P999)
{
    public double PerSecond => Requests / Elapsed.TotalSeconds;
}
