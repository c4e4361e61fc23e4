using System.Diagnostics.Metrics;

namespace Ambry.Objects.Backups;

/// <summary>
/// The state of automatic backups as this process last read it. The age keeps growing while the metadata store is
/// unavailable. Thread safe.
/// </summary>
public sealed class BackupMetrics
{
    private readonly Counter<long> _runs;
    private volatile State? _state;

    public BackupMetrics(IMeterFactory meters, TimeProvider time)
    {
        Meter meter = meters.Create("Ambry.Backups");
        _runs = meter.CreateCounter<long>(
            "ambry.backup.runs", "{run}", "Metadata backups that this process took, found unneeded or failed to take");
        Gauge(
            "ambry.backup.age",
            "s",
            "Time since the newest backup last equalled the metadata store; 0 without buckets",
            state => Math.Max(0, (long)(time.GetUtcNow() - state.CurrentAt).TotalSeconds));
        Gauge("ambry.backup.interval", "s", "The time between backups", state => (long)state.Interval.TotalSeconds);
        Gauge("ambry.backup.kept", "{backup}", "Backups that the store keeps", state => state.Backups.Count);
        Gauge(
            "ambry.backup.size",
            "By",
            "Compressed size of the kept backups, without replication",
            state => state.Backups.Sum(backup => backup.SizeBytes));

        void Gauge(string name, string unit, string description, Func<State, long> value) =>
            meter.CreateObservableGauge(
                name, () => _state is { } state ? [new(value(state))] : Array.Empty<Measurement<long>>(), unit,
                description);
    }

    internal void Publish(DateTimeOffset currentAt, TimeSpan interval, IReadOnlyList<StoredBackup> backups) =>
        _state = new State(currentAt, interval, backups);

    internal void Ran(string outcome) => _runs.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    private sealed record State(DateTimeOffset CurrentAt, TimeSpan Interval, IReadOnlyList<StoredBackup> Backups);
}
