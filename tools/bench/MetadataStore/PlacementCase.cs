using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;
using Ambry.Bench.Engine;
using Ambry.Metadata;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft;
using Ambry.Metadata.State;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// One store with three replicas of a shard grows from three nodes to nine. At each size all keys are written again.
/// A share of 1 is a whole copy of the store.
/// </summary>
internal sealed class PlacementCase : IMetadataCase
{
    private const int Replicas = 3;

    public string Name => "placement";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        (int shards, int keys) = (context.Quick ? 2 : 36, context.Keys / 10);
        ApplyTime[] times = [.. Enumerable.Range(0, 9).Select(_ => new ApplyTime())];
        MetadataOptions[] options =
            [.. times.Select(time => new MetadataOptions { ShardCount = shards, Metrics = new(time, time) })];
        await using var host = await ThreeMembers.StartAsync(context.NewFolder(Name), options, context.Time, token);
        var bucket = await MetadataLoad.BucketAsync(host.Store, context.Time, token);
        await MetadataLoad.CommitAllAsync(host.Store, bucket, keys, writers: 128, token);
        foreach (int size in context.Quick ? [4] : (int[])[3, 6, 9])
        {
            await SpreadAsync(host, size, context.Time, token);
            double[] before = [.. times.Select(time => time.Seconds)];
            await MetadataLoad.CommitAllAsync(host.Store, bucket, keys, writers: 128, token);
            int[] stored = await Task.WhenAll(host.Members.Take(size).Select(node => CountKeysAsync(node, token)));
            double[] spent = [.. times.Take(size).Select((time, node) => time.Seconds - before[node])];
            double wholeCopy = spent.Sum() * keys / stored.Sum();
            Add("keys", stored.Select(count => (double)count / keys));
            Add("processor time of applying", spent.Select(seconds => seconds / wholeCopy));
            context.Report.Add(Name, $"{size} nodes, applying a write", "µs", [wholeCopy / keys * 1e6]);

            void Add(string what, IEnumerable<double> shares)
            {
                context.Report.Add(Name, $"{size} nodes, {what}, each node", "share", shares);
                context.Report.Add(
                    Name, $"{size} nodes, {what}, most", "share", [shares.Max()], size == 9 ? Target.Below(0.4) : null);
            }
        }

        Array.ForEach(times, time => time.Dispose());
    }

    private static async Task SpreadAsync(ThreeMembers host, int size, TimeProvider time, CancellationToken token)
    {
        IShardPlacements placements = host.Cluster.Placements;
        ShardHost[] hosts = [.. host.Members.Take(size).Select(node => new ShardHost(node.Self) { IsListed = true })];
        if (await placements.PlaceAsync(Replicas, [.. hosts.Select(one => one.Node)], token) is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }

        do
        {
            await placements.MoveAsync(_ => ShardRules.Of(hosts, Replicas), token);
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, token);
        }
        while (placements.Current is not { IsSettled: true } now
            || host.Members.Sum(node => node.Shards.Count()) > now.Members.Sum(members => members.Count));

        // Servers spread the leaders too.
        await host.Cluster.BalanceLeadersAsync(progress: null, token);
    }

    private static async Task<int> CountKeysAsync(MetadataNode node, CancellationToken token)
    {
        var (from, to) = (StateKeys.Table(StateKeys.ObjectTable), StateKeys.Table(StateKeys.ObjectTable + 1));
        int count = 0;
        foreach (var shard in node.Shards)
        {
            count += (await shard.State.ScanAsync(from, to, int.MaxValue, token)).Count;
        }

        return count;
    }

    /// <summary>One node's metric of applying, on the processor clock of the calling thread.</summary>
    private sealed class ApplyTime : TimeProvider, IMeterFactory
    {
        private const int ThreadClock = 3;

        private readonly Meter _meter = new(MetadataMetrics.MeterName);
        private readonly MeterListener _listener = new();
        private long _nanoseconds;

        public ApplyTime()
        {
            _listener.InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter == _meter && instrument.Name == "ambry.metadata.apply.time")
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            };
            _listener.SetMeasurementEventCallback<double>(
                (_, seconds, _, _) => Interlocked.Add(ref _nanoseconds, (long)(seconds * TimestampFrequency)));
            _listener.Start();
        }

        public double Seconds => (double)Volatile.Read(ref _nanoseconds) / TimestampFrequency;

        public override long TimestampFrequency => 1_000_000_000;

        public override long GetTimestamp()
        {
            Span<long> time = stackalloc long[2];
            return ReadClock(ThreadClock, ref time[0]) == 0
                ? (time[0] * TimestampFrequency) + time[1]
                : throw new PlatformNotSupportedException("The thread's processor time cannot be read.");
        }

        public Meter Create(MeterOptions options) => _meter;

        public void Dispose()
        {
            _listener.Dispose();
            _meter.Dispose();
        }

        [DllImport("libc", EntryPoint = "clock_gettime")]
        private static extern int ReadClock(int clock, ref long time);
    }
}
