using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Size classes of reads with comparable latencies, by requested bytes.</summary>
internal enum ReadSize
{
    /// <summary>Up to 64 KiB, or small but unknown: dominated by latency.</summary>
    Small,

    /// <summary>Up to 1 MiB.</summary>
    Medium,

    /// <summary>Dominated by transfer time.</summary>
    Large,
}

/// <summary>
/// Recent read latencies: local and remote by size class, to time hedges, and per node, to try slow nodes last. Only
/// responses with content count. Those that lost a race count too, or slow samples would be missing. Thread safe; holds
/// a few numbers per node.
/// </summary>
internal sealed class ReadLatencies(RouterOptions options, TimeProvider time, IInProcessNodes? nodes = null)
{
    /// <summary>Fixed delays apply until there are this many samples.</summary>
    private const int SamplesMin = 100;

    /// <summary>
    /// Longer than a healthy local node takes, including a disk seek and a GC pause, but too short for a user to
    /// notice.
    /// </summary>
    private static readonly TimeSpan FirstLocalWait = TimeSpan.FromMilliseconds(50);

    /// <summary>The same, plus an intercontinental round trip.</summary>
    private static readonly TimeSpan FirstRemoteWait = TimeSpan.FromMilliseconds(300);

    /// <summary>The timer resolution.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The margin, beyond a factor of two, by which a node may be slower than another without counting as slow.
    /// </summary>
    private static readonly TimeSpan SlowMargin = TimeSpan.FromMilliseconds(5);

    /// <summary>A node's latency is discarded after this long without a request.</summary>
    private static readonly TimeSpan NodeKept = TimeSpan.FromSeconds(5);

    private readonly LatencyHistogram[] _local = Create(time);
    private readonly LatencyHistogram[] _remote = Create(time);
    private readonly ConcurrentDictionary<(DataNodeId Node, ReadSize Size), NodeLatency> _nodes = new();

    public static ReadSize SizeOf(int bytes) =>
        bytes <= 64 * 1024 ? ReadSize.Small : bytes <= 1024 * 1024 ? ReadSize.Medium : ReadSize.Large;

    public void Record(DataNodeId node, bool isLocal, ReadSize size, TimeSpan latency)
    {
        // A hedge crosses the network, so reads within this process must not set its delay.
        if (nodes?.IsInProcess(node) != true)
        {
            (isLocal ? _local : _remote)[(int)size].Record(latency);
        }

        _nodes.GetOrAdd((node, size), static _ => new NodeLatency()).Record(latency, time.GetTimestamp());
    }

    /// <summary>The delay before a hedged request, if the hedge budget allows one.</summary>
    public TimeSpan GetHedgeWait(bool isLocal, ReadSize size)
    {
        TimeSpan wait = (isLocal ? _local : _remote)[(int)size].GetNinetieth(SamplesMin)
            ?? (isLocal ? FirstLocalWait : FirstRemoteWait);
        return wait < ShortestWait ? ShortestWait : wait;
    }

    /// <summary>
    /// The time after which a replica counts as hung: twice the 90th percentile, clamped between the configured value
    /// and twice that value.
    /// </summary>
    public TimeSpan GetPatience(bool isLocal, ReadSize size)
    {
        TimeSpan least = isLocal ? options.ReadPatience : options.ReadPatienceRemote;
        TimeSpan usual = (isLocal ? _local : _remote)[(int)size].GetNinetieth(SamplesMin) * 2 ?? TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Clamp(usual.Ticks, least.Ticks, least.Ticks * 2));
    }

    /// <summary>
    /// The latency from which a node counts as slow among these replicas; the maximum without enough data.
    /// </summary>
    public TimeSpan GetSlowFrom(IReadOnlyList<Replica> replicas, ReadSize size)
    {
        TimeSpan fastest = TimeSpan.MaxValue;
        foreach (Replica replica in replicas)
        {
            TimeSpan? usual = Find(replica.Node, size);
            if (usual < fastest)
            {
                fastest = usual.Value;
            }
        }

        return fastest == TimeSpan.MaxValue ? fastest : (fastest * 2) + SlowMargin;
    }

    public bool IsSlow(DataNodeId node, ReadSize size, TimeSpan slowFrom) =>
        slowFrom != TimeSpan.MaxValue && Find(node, size) > slowFrom;

    private static LatencyHistogram[] Create(TimeProvider time) =>
        [new LatencyHistogram(time), new LatencyHistogram(time), new LatencyHistogram(time)];

    private TimeSpan? Find(DataNodeId node, ReadSize size) =>
        _nodes.TryGetValue((node, size), out NodeLatency? latency) ? latency.Get(time, NodeKept) : null;

    /// <summary>A moving average. Of two samples at the same moment, one may be lost.</summary>
    private sealed class NodeLatency
    {
        private const double Weight = 0.2;

        private double _seconds = -1;
        private long _at;

        public void Record(TimeSpan latency, long now)
        {
            (double usual, double seconds) = (Volatile.Read(ref _seconds), latency.TotalSeconds);
            Volatile.Write(ref _at, now);
            Volatile.Write(ref _seconds, usual < 0 ? seconds : usual + (Weight * (seconds - usual)));
        }

        public TimeSpan? Get(TimeProvider time, TimeSpan kept) =>
            Volatile.Read(ref _seconds) is >= 0 and double usual && time.GetElapsedTime(Volatile.Read(ref _at)) <= kept
                ? TimeSpan.FromSeconds(usual)
                : null;
    }
}
