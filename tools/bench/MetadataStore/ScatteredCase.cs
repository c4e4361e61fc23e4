using Ambry.Bench.Engine;
using Ambry.Bench.S3;
using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// Look-ups and overwrites of random keys in two synthetic stores, one with ten times the keys. The rounds alternate,
/// after enough overwrites to fill the delta logs. The larger store first runs without deltas, as the baseline.
/// </summary>
internal sealed class ScatteredCase : IMetadataCase
{
    private const int Callers = 256;

    private int _seed;

    public string Name => "scattered";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        int[] sizes = [context.Keys, 10 * context.Keys];
        string[] folders = [.. sizes.Select(keys => context.NewFolder($"{Name}-{keys}"))];
        var bucket = await MetadataLoad.SyntheticAsync(context, folders[0], sizes[0], token);
        await MetadataLoad.SyntheticAsync(context, folders[1], sizes[1], token);
        int calls = Math.Min(context.Keys, 150_000);
        Cost baseline;
        await using (var member = await SingleMember.OpenAsync(
            folders[1], context.Shards, context.Time, token, engine => engine with { DeltaLeavesMin = int.MaxValue }))
        {
            baseline = await RunAsync(member, bucket, sizes[1], calls / 2, writes: true, token);
            Report(context, $"{sizes[1]:N0} keys, overwrite without deltas", [baseline]);
        }

        await using var small = await SingleMember.OpenAsync(folders[0], context.Shards, context.Time, token);
        await using var large = await SingleMember.OpenAsync(folders[1], context.Shards, context.Time, token);
        await RunAsync(small, bucket, sizes[0], sizes[0] / 3, writes: true, token);
        await RunAsync(large, bucket, sizes[1], sizes[1] / 3, writes: true, token);
        foreach (bool writes in (bool[])[false, true])
        {
            List<Cost> few = [], many = [];
            for (int round = 0; round < context.Rounds; round++)
            {
                few.Add(await RunAsync(small, bucket, sizes[0], calls, writes, token));
                many.Add(await RunAsync(large, bucket, sizes[1], calls, writes, token));
            }

            string call = writes ? "overwrite" : "look-up";
            Report(context, $"{sizes[0]:N0} keys, {call}", few);
            Report(context, $"{sizes[1]:N0} keys, {call}", many);
            context.Report.Add(Name, $"{call}s, larger / smaller", "×", many.Zip(few, (a, b) => a.Rate / b.Rate));
            var bytes = many.Where(_ => writes && baseline.Bytes > 0).Select(cost => cost.Bytes / baseline.Bytes);
            context.Report.Add(Name, "bytes written with / without deltas", "×", bytes, Target.Below(0.25));
        }
    }

    private void Report(MetadataContext context, string what, List<Cost> costs)
    {
        context.Report.Add(Name, what, "/s", costs.Select(cost => cost.Rate));
        context.Report.Add(Name, $"{what}, processor", "µs", costs.Select(cost => cost.Microseconds));
        context.Report.Add(Name, $"{what}, written", "bytes", costs.Select(cost => cost.Bytes).Where(sum => sum > 1));
    }

    private async Task<Cost> RunAsync(
        SingleMember member, BucketRecord bucket, int keys, int calls, bool writes, CancellationToken token)
    {
        long start = TimeProvider.System.GetTimestamp();
        var (used, written) = (Environment.CpuUsage.TotalTime, ProcessUse.PassedBytesOf(Environment.ProcessId));
        int left = calls;
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Run(CallAsync, token)));
        await MetadataLoad.FlushAsync(member.Local, token);
        return new Cost(
            calls / TimeProvider.System.GetElapsedTime(start).TotalSeconds,
            (Environment.CpuUsage.TotalTime - used).TotalMicroseconds / calls,
            (double)(ProcessUse.PassedBytesOf(Environment.ProcessId) - written) / calls);

        async Task CallAsync()
        {
            var random = new Random(HashCode.Combine(Interlocked.Increment(ref _seed)));
            while (Interlocked.Decrement(ref left) >= 0)
            {
                var key = MetadataKeys.Of(random.Next(keys));
                var error = writes
                    ? (await member.Store.CommitObjectAsync(
                        bucket, key, MetadataKeys.Version(random.Next()), default, token)).Error
                    : (await member.Store.FindObjectAsync(bucket, key, token)).Error;
                if (error != MetadataError.None)
                {
                    throw new InvalidOperationException($"A call for {key} answered {error}.");
                }
            }
        }
    }

    private sealed record Cost(double Rate, double Microseconds, double Bytes);
}
