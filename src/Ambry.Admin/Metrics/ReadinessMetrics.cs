using System.Diagnostics.Metrics;

namespace Ambry.Admin.Metrics;

/// <summary>The result of /health/ready as gauges, with its reason reduced to one of a few causes.</summary>
internal static class ReadinessMetrics
{
    public const string MeterName = "Ambry.Process";

    private static readonly string[] Causes =
        ["starting", "draining", "metadata", "clusterMap", "storage", "gateway", "site", "writes"];

    /// <param name="cause">Returns null while the process is ready.</param>
    public static void Watch(Meter meter, Func<string?> cause)
    {
        meter.CreateObservableGauge(
            "ambry.ready", () => cause() is null ? 1L : 0L, null, "1 while /health/ready answers 200, else 0");
        meter.CreateObservableGauge(
            "ambry.unready", () => ByCause(cause()), null, "1 for the cause that keeps the process from being ready");
    }

    private static IEnumerable<Measurement<long>> ByCause(string? present) => Causes.Select(
        cause => new Measurement<long>(cause == present ? 1 : 0, new KeyValuePair<string, object?>("cause", cause)));
}
