using System.Diagnostics.Metrics;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// The object layer's metrics in one process, on one meter. Tags come from closed sets: outcomes, scan results and
/// shard numbers. docs/metrics.md lists the instruments. Thread safe.
/// </summary>
public sealed class ObjectsMetrics
{
    public const string MeterName = "Ambry.Objects";

    private readonly Meter _meter;
    private readonly Counter<long> _collected;
    private readonly Counter<long> _scanned;
    private readonly Counter<long> _deletedBlobs;
    private readonly Counter<long> _deletedBytes;
    private readonly Counter<long> _verified;
    private readonly Counter<long> _expired;
    private readonly Counter<long> _lifecycleFailures;

    public ObjectsMetrics(IMeterFactory factory)
        : this(factory.Create(MeterName))
    {
    }

    private ObjectsMetrics(Meter meter)
    {
        _meter = meter;
        _collected = meter.CreateCounter<long>(
            "ambry.objects.reclaim.items", "{item}", "Entries of the garbage queues that were done, or deferred");
        _scanned = meter.CreateCounter<long>(
            "ambry.objects.orphan_scan.blobs", "{blob}", "Blobs that garbage scans looked at, by what they are");
        _deletedBlobs = meter.CreateCounter<long>(
            "ambry.objects.orphan_scan.deleted", "{blob}", "Blobs without a reference that garbage scans deleted");
        _deletedBytes = meter.CreateCounter<long>(
            "ambry.objects.orphan_scan.deleted.bytes", "By", "Content of blobs that garbage scans deleted");
        _expired = meter.CreateCounter<long>(
            "ambry.objects.lifecycle.removed", "{item}", "Versions and uploads that lifecycle rules removed, by kind");
        _lifecycleFailures = meter.CreateCounter<long>(
            "ambry.objects.lifecycle.failures", "{failure}", "Lifecycle passes that a fault interrupted");
        _verified = meter.CreateCounter<long>(
            "ambry.objects.verify.names", "{name}", "Keys that were compared with their blobs, by what was found");
    }

    /// <summary>An unobserved instance, for a process without a meter factory.</summary>
    internal static ObjectsMetrics None { get; } = new(new Meter(MeterName + ".None"));

    /// <summary>Publishes <see cref="GarbageScanWorker.Age"/>.</summary>
    public void WatchScan(Func<TimeSpan?> age) => _meter.CreateObservableGauge(
        "ambry.objects.orphan_scan.age",
        () => age() is { } known ? [new((long)known.TotalSeconds)] : Array.Empty<Measurement<long>>(),
        "s",
        "Time since the last automatic garbage scan ended");

    internal void Expired(string kind) => _expired.Add(1, new KeyValuePair<string, object?>("kind", kind));

    internal void LifecycleFailed() => _lifecycleFailures.Add(1);

    /// <summary>Publishes the garbage queue lengths, except on <see cref="None"/>.</summary>
    /// <param name="queueLengths">The lengths by shard number.</param>
    internal void Watch(Func<IReadOnlyList<long>> queueLengths)
    {
        if (ReferenceEquals(this, None))
        {
            return;
        }

        _meter.CreateObservableGauge(
            "ambry.objects.reclaim.queue",
            () => queueLengths().Select((length, shard) => new Measurement<long>(
                length, new KeyValuePair<string, object?>("shard", shard))),
            "{item}",
            "Entries of a shard's garbage queue that were seen and could not be done yet");
    }

    internal void Collected(bool isDone) => _collected.Add(
        1, new KeyValuePair<string, object?>("outcome", isDone ? "done" : "deferred"));

    internal void Scanned(GarbageScanResult result) =>
        _scanned.Add(1, new KeyValuePair<string, object?>("verdict", result.ToString()));

    internal void GarbageDeleted(BlobKind kind, long bytes)
    {
        var tag = new KeyValuePair<string, object?>("kind", kind.ToString());
        _deletedBlobs.Add(1, tag);
        _deletedBytes.Add(bytes, tag);
    }

    internal void Verified(string outcome) =>
        _verified.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
}
