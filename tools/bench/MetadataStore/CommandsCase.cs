using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// Durable commands per second: each writer commits a new key, waits for the result, and commits the next.
/// </summary>
/// <param name="open">Opens the store under test: one member or a Raft group.</param>
internal sealed class CommandsCase(string name, OpenMetadata open) : IMetadataCase
{
    private static readonly int[] Writers = [32, 256];

    public string Name => name;

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        string folder = context.NewFolder(name);
        await using (var host = await open(folder, context.Shards, context.Time, token))
        {
            var bucket = await MetadataLoad.BucketAsync(host.Store, context.Time, token);
            long next = 0;
            foreach (int writers in Writers)
            {
                next = await MeasureAsync(context, host.Store, bucket, writers, next, token);
            }
        }

        Directory.Delete(folder, recursive: true);
    }

    private async Task<long> MeasureAsync(
        MetadataContext context,
        IMetadataStore store,
        BucketRecord bucket,
        int writers,
        long next,
        CancellationToken token)
    {
        List<double> rates = [], middle = [], late = [];
        for (int round = -1; round < context.Rounds; round++)
        {
            var waits = new Waits[writers];
            long first = next;
            long start = context.Time.GetTimestamp();
            await Task.WhenAll(Enumerable.Range(0, writers).Select(i => Task.Run(
                async () => waits[i] = await WriteAsync(start), token)));
            var elapsed = context.Time.GetElapsedTime(start);
            var all = new Waits();
            Array.ForEach(waits, all.Add);
            // The first round warms up the JIT.
            if (round >= 0)
            {
                rates.Add((next - first) / elapsed.TotalSeconds);
                middle.Add(all.At(0.5));
                late.Add(all.At(0.99));
            }
        }

        context.Report.Add(Name, $"durable commands, {writers} writers", "/s", rates);
        context.Report.Add(Name, $"a command, {writers} writers, p50", "ms", middle);
        context.Report.Add(Name, $"a command, {writers} writers, p99", "ms", late);
        return next;

        async Task<Waits> WriteAsync(long start)
        {
            var waits = new Waits();
            while (context.Time.GetElapsedTime(start) < context.Length)
            {
                long number = MetadataKeys.Scatter(Interlocked.Increment(ref next), 1_000_000_000);
                long begun = context.Time.GetTimestamp();
                await MetadataLoad.CommitAsync(store, bucket, number, token);
                waits.Add(context.Time.GetElapsedTime(begun));
            }

            return waits;
        }
    }
}
