using System.Diagnostics.Metrics;
using Ambry.Metadata;

namespace Ambry.Node.MetadataStore;

/// <summary>Publishes the last usage report as gauges. Thread safe.</summary>
internal sealed class UsageMetrics
{
    /// <summary>Bounds the series: those with a quota come first, then the largest.</summary>
    private const int LinesMax = 1000;

    private volatile UsageLine[] _lines = [];

    public UsageMetrics(IMeterFactory meters)
    {
        Meter meter = meters.Create("Ambry.Usage");
        Gauge("ambry.usage.size", "By", "Versions and unfinished parts of a bucket or owner", line => line.Used.Bytes);
        Gauge("ambry.usage.objects", "{object}", "Versions of a bucket or owner", line => line.Used.Objects);
        Gauge("ambry.quota.size", "By", "The limit of `ambry.usage.size`, if any", line => line.Quota.Bytes);
        Gauge(
            "ambry.quota.objects",
            "{object}",
            "The limit of `ambry.usage.objects`, if any",
            line => line.Quota.Objects);

        void Gauge(string name, string unit, string description, Func<UsageLine, long?> value) =>
            meter.CreateObservableGauge(name, () => Measure(value), unit, description);
    }

    public void Publish(UsageReport? report) => _lines = [.. Top(report?.Buckets ?? []), .. Top(report?.Owners ?? [])];

    public static IEnumerable<UsageLine> Top(IEnumerable<UsageLine> lines) =>
        lines.OrderByDescending(line => (line.Quota != default, line.Used.Bytes)).Take(LinesMax);

    private IEnumerable<Measurement<long>> Measure(Func<UsageLine, long?> value) => _lines
        .Where(line => value(line) is not null)
        .Select(line => new Measurement<long>(
            value(line)!.Value,
            new("scope", line.Bucket is null ? "owner" : "bucket"),
            new("name", line.Bucket ?? line.Owner)));
}
