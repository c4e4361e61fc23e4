using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Ambry.Metadata;

/// <summary>
/// The metadata store's metrics in one process, on one meter. Tags come from closed sets: outcomes and memory uses.
/// docs/metrics.md lists the instruments. Thread safe.
/// </summary>
public sealed class MetadataMetrics
{
    public const string MeterName = "Ambry.Metadata";

    /// <summary>An unobserved instance, for tests and callers without a meter factory.</summary>
    public static readonly MetadataMetrics None = new(new Meter(MeterName + ".None"), TimeProvider.System);

    private readonly ConcurrentDictionary<Watched, MetadataGauge> _watched = new();
    private readonly TimeProvider _time;
    private readonly Histogram<double> _commandDuration;
    private readonly Histogram<long> _entryCommands;
    private readonly Histogram<double> _flushDuration;
    private readonly Histogram<double> _stallDuration;
    private readonly Counter<long> _flushesDeferred;
    private readonly Counter<long> _leafReads;
    private readonly Counter<long> _leaderChanges;
    private readonly Counter<double> _applying;

    public MetadataMetrics(IMeterFactory factory, TimeProvider time)
        : this(factory.Create(MeterName), time)
    {
    }

    private MetadataMetrics(Meter meter, TimeProvider time)
    {
        _time = time;
        _commandDuration = meter.CreateHistogram<double>(
            "ambry.metadata.command.duration", "s",
            "Time of a change where its shard is led, from its arrival until it is durable and applied");
        _entryCommands = meter.CreateHistogram<long>(
            "ambry.metadata.entry.commands", "{command}", "Changes that went into the log as one entry");
        _flushDuration = meter.CreateHistogram<double>(
            "ambry.metadata.fold.duration",
            "s",
            "Time of a flush of changes into a shard's file, until it was durable");
        _stallDuration = meter.CreateHistogram<double>(
            "ambry.metadata.stall.duration", "s", "Time that changes waited because too many were not flushed yet");
        _flushesDeferred = meter.CreateCounter<long>(
            "ambry.metadata.fold.put_off", "{fold}", "Flushes that found no room on the disk, or a damaged leaf");
        _leafReads = meter.CreateCounter<long>(
            "ambry.metadata.leaf.reads", "{leaf}", "Leaves that were not in memory and were read from a shard's file");
        _leaderChanges = meter.CreateCounter<long>(
            "ambry.metadata.leader.changes", "{change}", "Times that this member saw a shard get a leader");
        _applying = meter.CreateCounter<double>(
            "ambry.metadata.apply.time", "s", "Time of applying Raft entries, each until it first waits for a disk");
        AddGauges(meter);
    }

    private void AddGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "ambry.metadata.shards.hosted",
            () => Of(MetadataGauge.Hosted).Sum(),
            "{shard}",
            "Replicas of shards in this process; 0 unless the store is replicated");
        meter.CreateObservableGauge(
            "ambry.metadata.shards.moving",
            () => Largest(MetadataGauge.Moving),
            "{shard}",
            "Shards that are getting or giving up a replica");
        meter.CreateObservableUpDownCounter(
            "ambry.metadata.memory", Memory, "By", "Changes that are not flushed yet, and leaves kept in memory");
        meter.CreateObservableUpDownCounter(
            "ambry.metadata.leading", () => Of(MetadataGauge.Leading).Sum(), "{shard}",
            "Shards that this member leads; over all members as many as there are shards");
        meter.CreateObservableUpDownCounter(
            "ambry.metadata.log.used", () => Of(MetadataGauge.LogBytes).Sum(), "By",
            "Bytes of the node log; grows while a shard cannot flush");
        meter.CreateObservableGauge(
            "ambry.metadata.replication.lag", () => Of(MetadataGauge.Lag).DefaultIfEmpty().Max(), "{entry}",
            "Decided entries that this member has not applied, in the shard where they are the most");
        meter.CreateObservableGauge(
            "ambry.metadata.shards", () => Largest(MetadataGauge.Shards), "{shard}",
            "Shards of the replicated metadata store");
        meter.CreateObservableGauge(
            "ambry.metadata.shards.leaderless", () => Largest(MetadataGauge.Leaderless), "{shard}",
            "Shards for which this process knows no leader");
    }

    /// <summary>The start timestamp for the durations below.</summary>
    internal long Now => _time.GetTimestamp();

    internal void Answered(long begun, MetadataError outcome) => _commandDuration.Record(
        SecondsSince(begun), new KeyValuePair<string, object?>("outcome", outcome.ToString()));

    internal void Entered(int commands) => _entryCommands.Record(commands);

    internal void Flushed(long begun) => _flushDuration.Record(SecondsSince(begun));

    internal void Stalled(long begun) => _stallDuration.Record(SecondsSince(begun));

    internal void FlushDeferred() => _flushesDeferred.Add(1);

    internal void Applied(long begun) => _applying.Add(SecondsSince(begun));

    internal void LeafRead() => _leafReads.Add(1);

    internal void LeaderChanged() => _leaderChanges.Add(1);

    /// <summary>Adds a value to a gauge until the result is disposed.</summary>
    internal IDisposable Watch(MetadataGauge gauge, Func<long> value)
    {
        var watched = new Watched(this, value);
        if (!ReferenceEquals(this, None))
        {
            _watched[watched] = gauge;
        }

        return watched;
    }

    private double SecondsSince(long begun) => _time.GetElapsedTime(begun).TotalSeconds;

    private IEnumerable<long> Of(MetadataGauge gauge) =>
        _watched.Where(pair => pair.Value == gauge).Select(pair => pair.Key.Value());

    /// <summary>A process may know a value both as a Raft node and as a client, or not at all.</summary>
    private IEnumerable<Measurement<long>> Largest(MetadataGauge gauge) =>
        Of(gauge).OrderDescending().Take(1).Select(value => new Measurement<long>(value));

    private Measurement<long>[] Memory() =>
    [
        new(Of(MetadataGauge.MemtableBytes).Sum(), new KeyValuePair<string, object?>("use", "overlay")),
        new(Of(MetadataGauge.CacheBytes).Sum(), new KeyValuePair<string, object?>("use", "cache")),
    ];

    private sealed class Watched(MetadataMetrics owner, Func<long> value) : IDisposable
    {
        public Func<long> Value => value;

        public void Dispose() => owner._watched.TryRemove(this, out _);
    }
}

/// <summary>The gauges to which open components contribute.</summary>
internal enum MetadataGauge
{
    MemtableBytes,
    CacheBytes,

    /// <summary>1 for each shard that this process leads.</summary>
    Leading,
    LogBytes,

    /// <summary>A Raft member's overall lag in log entries.</summary>
    Lag,
    Shards,
    Leaderless,
    Hosted,
    Moving,
}
