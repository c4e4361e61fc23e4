using System.Diagnostics.Metrics;
using Ambry.ClusterMap.Planning;

namespace Ambry.Admin.Metrics;

/// <summary>The store's <see cref="TierStatus"/> as gauges.</summary>
internal static class TierMetrics
{
    /// <param name="latest">Returns null without tiers, and until the nodes have been asked.</param>
    public static void Watch(Meter meter, Func<TierStatus?> latest)
    {
        Add("ambry.tier.stored", "By", "Stored content by tier", "tier", now =>
            [("fast", now.Fast.StoredBytes), ("slow", now.Slow.StoredBytes)]);
        Add("ambry.tier.fill", null, "The used share of each tier's fullest disk", "tier", now =>
            [("fast", now.Fast.FillMax), ("slow", now.Slow.FillMax)]);
        Add("ambry.tier.open", null, "1 while new objects of a size go to the fast disks", "size", now =>
            [("small", now.TakesSmall ? 1 : 0), ("large", now.TakesLarge ? 1 : 0)]);
        Add("ambry.tier.partitions", "{partition}", "Partitions that leave or have left fast disks", "state", now =>
            [("cooling", now.CoolingPartitions), ("cooled", now.CooledPartitions)]);

        void Add(string name, string? unit, string about, string tag, Func<TierStatus, (string, double)[]> read) =>
            meter.CreateObservableGauge(
                name,
                () => (latest() is { } now ? read(now) : []).Select(((string Label, double Value) row) =>
                    new Measurement<double>(row.Value, new KeyValuePair<string, object?>(tag, row.Label))),
                unit,
                about);
    }
}
