using System.Diagnostics.Metrics;
using Ambry.Objects.Losses;

namespace Ambry.Admin.Metrics;

/// <summary>The check of keys as gauges. Every gateway reports the whole store.</summary>
internal static class LossMetrics
{
    /// <param name="latest">Returns null until the gateway has read the state.</param>
    public static void Watch(Meter meter, Func<LossReport?> latest, TimeProvider time)
    {
        meter.CreateObservableGauge(
            "ambry.keys.lost", () => Of(latest()?.Count), "{key}", "Versions and parts whose content is lost");
        meter.CreateObservableGauge(
            "ambry.keys.unavailable",
            () => Of(latest()?.State.Last?.Tally.Unknown),
            "{key}",
            "Versions and parts of the last check whose content may be on disks that do not answer");
        meter.CreateObservableGauge(
            "ambry.keys.check.age",
            () => Of((long?)(time.GetUtcNow() - latest()?.State.Last?.FinishedAt)?.TotalSeconds),
            "s",
            "Time since the last check of all keys against their content ended");
    }

    private static Measurement<long>[] Of(long? value) => value is { } known ? [new(known)] : [];
}
