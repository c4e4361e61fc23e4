using System.Diagnostics.Metrics;
using Ambry.Admin.Status;
using Ambry.Backup.Runs;

namespace Ambry.Admin.Metrics;

/// <summary>The backups of the whole store as gauges. Every gateway reports all of them.</summary>
internal static class FullBackupMetrics
{
    /// <param name="latest">Returns null until the gateway has read the state.</param>
    public static void Watch(Meter meter, Func<IReadOnlyList<NamedBackup>?> latest, TimeProvider time)
    {
        meter.CreateObservableGauge(
            "ambry.full_backup.age",
            () => Of(one => one.State is { } state
                ? (long)FullBackupRules.AgeOf(state, time.GetUtcNow()).TotalSeconds
                : null),
            "s",
            "Time since the moment of a backup's newest good run, or since the backup was added");
        meter.CreateObservableGauge(
            "ambry.full_backup.interval",
            () => Of(one => (long?)one.State?.Definition!.Every.TotalSeconds),
            "s",
            "Time between a backup's runs; 0 without a schedule");
        meter.CreateObservableGauge(
            "ambry.full_backup.problems",
            () => Of(one => FullBackupRules.Find(one, time.GetUtcNow()).Count()),
            "{problem}",
            "A backup's findings in the status: two missed intervals, damage, or a failure that needs an operator");

        IEnumerable<Measurement<long>> Of(Func<NamedBackup, long?> measure) =>
            from backup in latest() ?? []
            let value = measure(backup)
            where value is not null
            select new Measurement<long>(value.Value, new KeyValuePair<string, object?>("backup", backup.Name));
    }
}
