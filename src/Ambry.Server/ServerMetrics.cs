using System.Diagnostics.Metrics;
using Ambry.Protocol;

namespace Ambry.Server;

/// <summary>
/// A node's metrics for peer requests, replicas and disks, on one meter. Tags come from closed sets: operations, error
/// and state names, and the node's disks and partitions. docs/metrics.md lists the instruments. Thread safe.
/// </summary>
public sealed class ServerMetrics
{
    public const string MeterName = "Ambry.Server";

    /// <summary>Unexported metrics, for tests and for callers without a meter factory.</summary>
    public static readonly ServerMetrics None = new(new Meter(MeterName + ".None"));

    private readonly Histogram<double> _duration;
    private readonly Counter<long> _refused;
    private readonly Counter<long> _rebuilds;
    private volatile StorageNode? _node;

    public ServerMetrics(IMeterFactory factory)
        : this(factory.Create(MeterName))
    {
    }

    private ServerMetrics(Meter meter)
    {
        _duration = meter.CreateHistogram<double>(
            "ambry.server.request.duration", "s", "Time of a peer's request, from its admission to its answer");
        _refused = meter.CreateCounter<long>(
            "ambry.server.refusals", "{request}", "Requests turned away for want of room to work on them");
        _rebuilds = meter.CreateCounter<long>(
            "ambry.server.rebuilds", "{replica}", "Damaged replicas that began anew from their peers");
        meter.CreateObservableUpDownCounter(
            "ambry.server.requests", () => AtWork(gate => gate.Requests), "{request}", "Requests at work");
        meter.CreateObservableUpDownCounter(
            "ambry.server.request.bytes", () => AtWork(gate => gate.Bytes), "By", "Content of requests at work");
        meter.CreateObservableUpDownCounter(
            "ambry.server.replicas",
            () => CountBy(node => node.Replicas.Select(r => r.State.ToString())),
            "{replica}",
            "Replicas by their state");
        meter.CreateObservableUpDownCounter(
            "ambry.server.disks",
            () => CountBy(node => node.Disks.Select(d => d.State.ToString())),
            "{disk}",
            "Disks by their state");
        meter.CreateObservableUpDownCounter(
            "ambry.server.disk.free", () => OfDisks(d => d.FreeBytes), "By", "Bytes free on a disk, as probed last");
        meter.CreateObservableUpDownCounter(
            "ambry.server.disk.size", () => OfDisks(d => d.TotalBytes), "By", "Bytes of a disk's file system");
        meter.CreateObservableGauge(
            "ambry.server.disk.state", DiskStates, null, "1 for the state that a disk is in, 0 for the others");
        meter.CreateObservableGauge(
            "ambry.server.disk.held", () => OfDisks(d => d.IsHeldBySnapshots ? 1 : 0), null,
            "1 while snapshots keep compaction from freeing space on a filling disk");
        meter.CreateObservableGauge(
            "ambry.server.disk.probe.age", ProbeAges, "s", "Time since a write tested the disk's state");
        meter.CreateObservableGauge(
            "ambry.server.disk.retention", Retentions, "s", "How long a disk retains deleted objects at its fill");
        meter.CreateObservableGauge(
            "ambry.server.partition.used", () => OfReplicas(r => r.UsedBytes), "By",
            "Bytes in use in this node's replica of a partition");
        meter.CreateObservableGauge(
            "ambry.server.partition.capacity", () => OfReplicas(r => r.CapacityBytes), "By",
            "Bytes that the replica may grow to");
        meter.CreateObservableGauge(
            "ambry.server.partition.sealed", () => OfReplicas(r => r.IsSealed || r.IsReadOnly ? 1 : 0), null,
            "1 when the replica is too full for new blobs or an operator sealed the partition");
        meter.CreateObservableGauge(
            "ambry.server.partition.gaps", () => OfReplicas(r => r.Gaps.Count), "{blob}",
            "Blobs that the replica lacks and could not fetch from a peer");
    }

    /// <inheritdoc cref="StorageNodeSetup.MountPrefix"/>
    internal string MountPrefix { get; init; } = "";

    internal bool TimesRequests => _duration.Enabled;

    /// <summary>Starts reporting the node's replicas and disks.</summary>
    internal void Register(StorageNode node) => _node = node;

    internal void Unregister() => _node = null;

    internal void Served(PeerOperation operation, PeerError error, TimeSpan elapsed) =>
        _duration.Record(elapsed.TotalSeconds, Operation(operation), new("error", Enum.GetName(error)));

    internal void Rebuilt(string mountPath) => _rebuilds.Add(1, Mount(mountPath));

    internal void Refused(PeerOperation operation) => _refused.Add(1, Operation(operation));

    private static KeyValuePair<string, object?> Operation(PeerOperation operation) =>
        new("operation", Enum.GetName(operation));

    private KeyValuePair<string, object?> Mount(string path) => new("mount", MountPrefix + path);

    private IEnumerable<Measurement<long>> CountBy(Func<StorageNode, IEnumerable<string>> states) =>
        _node is not { } node
            ? []
            : states(node).CountBy(state => state).Select(count =>
                new Measurement<long>(count.Value, new KeyValuePair<string, object?>("state", count.Key)));

    /// <summary>Client and replication requests have separate gates.</summary>
    private IEnumerable<Measurement<long>> AtWork(Func<AdmissionGate, long> count) =>
        _node is not { } node
            ? []
            :
            [
                new(count(node.Admission), new KeyValuePair<string, object?>("gate", "blobs")),
                new(count(node.ReplicationAdmission), new KeyValuePair<string, object?>("gate", "replication")),
            ];

    private IEnumerable<Measurement<long>> OfDisks(Func<DiskStatus, long> bytes) =>
        _node is not { } node
            ? []
            : node.Disks.Where(disk => bytes(disk) != long.MaxValue).Select(disk =>
                new Measurement<long>(bytes(disk), new("disk", MountPrefix + disk.MountPath), Mount(disk.MountPath)));

    private IEnumerable<Measurement<long>> DiskStates() =>
        from disk in _node?.Disks ?? []
        from state in Enum.GetValues<DiskState>()
        select new Measurement<long>(
            disk.State == state ? 1 : 0, Mount(disk.MountPath), new("state", state.ToString()));

    private IEnumerable<Measurement<long>> ProbeAges() =>
        from disk in _node?.DiskWorkers ?? []
        select new Measurement<long>((long)disk.ProbeAge.TotalSeconds, Mount(disk.MountPath));

    private IEnumerable<Measurement<long>> Retentions() =>
        from disk in _node?.Maintenance.Compaction ?? []
        select new Measurement<long>(
            (long)disk.ObjectRetention.TotalSeconds, Mount(disk.MountPath));

    private IEnumerable<Measurement<long>> OfReplicas(Func<ReplicaStatus, long> value) =>
        from replica in _node?.Replicas ?? []
        select new Measurement<long>(
            value(replica), new("partition", replica.Partition.Value), Mount(replica.MountPath));
}
