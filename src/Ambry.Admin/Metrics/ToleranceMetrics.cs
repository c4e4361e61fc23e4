using System.Diagnostics.Metrics;
using Ambry.ClusterMap.Planning;

namespace Ambry.Admin.Metrics;

/// <summary>The store's <see cref="FaultTolerance"/> as gauges.</summary>
internal static class ToleranceMetrics
{
    /// <param name="latest">Returns null until the nodes have been asked.</param>
    public static void Watch(Meter meter, Func<FaultTolerance?> latest, Func<bool> isDiskSet)
    {
        meter.CreateObservableGauge(
            "ambry.tolerance",
            () => latest() is { } now ? ByDomain(now.Disks, now.Machines) : [],
            null,
            "How many more disks or machines may fail; -1 if a part of the store is unavailable");
        meter.CreateObservableGauge(
            "ambry.tolerance.planned",
            () => latest() is { } now ? ByDomain(now.PlannedDisks, now.PlannedMachines) : [],
            null,
            "How many disks or machines may fail once all replicas are in sync");
        meter.CreateObservableGauge(
            "ambry.disk_set", () => isDiskSet() ? 1L : 0L, null, "1 in a disk set, which adds its own partitions");
    }

    private static Measurement<long>[] ByDomain(int disks, int machines) =>
    [
        new(disks, new KeyValuePair<string, object?>("domain", "disk")),
        new(machines, new KeyValuePair<string, object?>("domain", "machine")),
    ];
}
