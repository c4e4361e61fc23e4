using Ambry.Bench.Engine;
using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// The worst read latency during writes and shard flushes. Garbage collector pauses are subtracted and reported
/// separately. Machine noise cannot be subtracted, so the same reads without writers are the baseline.
/// </summary>
internal sealed class StallCase : IMetadataCase
{
    private const int Writers = 16;
    private const int Hot = 1000;

    public string Name => "stall";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await using (var member = await SingleMember.OpenAsync(folder, context.Shards, context.Time, token))
        {
            var bucket = await MetadataLoad.BucketAsync(member.Store, context.Time, token);
            await MetadataLoad.BulkAsync(member, bucket, context.Keys, token);
            var readers = new Readers(context, member.Store, bucket);
            await readers.RunAsync(TimeSpan.FromMilliseconds(context.Quick ? 100 : 1000), token);
            Show(context, "idle", await readers.RunAsync(context.Length, token));
            for (int round = 0; round < context.Rounds; round++)
            {
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
                var writers = Enumerable.Range(0, Writers)
                    .Select(i => Task.Run(() => WriteAsync(context, member.Store, bucket, i, stop), token)).ToArray();
                Show(context, "while 16 writers load", await readers.RunAsync(4 * context.Length, token));
                await stop.CancelAsync();
                double written = (await Task.WhenAll(writers)).Sum();
                context.Report.Add(
                    Name, "commands beside it", "/s", [written / (4 * context.Length).TotalSeconds]);
            }
        }

        Directory.Delete(folder, recursive: true);
    }

    private void Show(MetadataContext context, string when, Found found)
    {
        Target? target = when == "idle" ? null : Target.Below(50);
        foreach (var (what, waits) in found.Waits)
        {
            context.Report.Add(Name, $"{what}, {when}: p99", "ms", [waits.At(0.99)]);
            context.Report.Add(Name, $"{what}, {when}: p99.9", "ms", [waits.At(0.999)]);
            context.Report.Add(Name, $"{what}, {when}: worst, collections taken off", "ms", [waits.Worst], target);
        }

        context.Report.Add(Name, $"{when}: longest collection", "ms", [found.LongestPause]);
    }

    private static async Task<int> WriteAsync(
        MetadataContext context, IMetadataStore store, BucketRecord bucket, int writer, CancellationTokenSource stop)
    {
        var random = new Random(writer);
        int written = 0;
        while (!stop.IsCancellationRequested)
        {
            await MetadataLoad.CommitAsync(
                store, bucket, context.Keys + random.NextInt64(10L * context.Keys), CancellationToken.None);
            written++;
        }

        return written;
    }

    private sealed record Found(List<(string What, Waits Waits)> Waits, double LongestPause);

    private sealed class Readers(MetadataContext context, IMetadataStore store, BucketRecord bucket)
    {
        public async Task<Found> RunAsync(TimeSpan length, CancellationToken token)
        {
            var random = new Random(2);
            double longest = 0;
            var hot = ReadAsync(length, () => FindAsync(Random(Hot), token));
            var cold = ReadAsync(length, () => FindAsync(Random(context.Keys), token));
            var list = ReadAsync(length, () => ListAsync(Random(context.Keys), token));
            var pauses = ReadAsync(length, async () =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(5), context.Time, token);
                var last = GC.GetGCMemoryInfo(GCKind.Any).PauseDurations;
                longest = Math.Max(longest, last.Length > 0 ? last[0].TotalMilliseconds : 0);
            });
            await Task.WhenAll(hot, cold, list, pauses);
            return new Found(
                [("look-up, cached", await hot), ("look-up, any", await cold), ("LIST 100", await list)], longest);

            long Random(long among)
            {
                lock (random)
                {
                    return random.NextInt64(among);
                }
            }
        }

        private Task<Waits> ReadAsync(TimeSpan length, Func<Task> once) => Task.Run(async () =>
        {
            var waits = new Waits();
            long start = context.Time.GetTimestamp();
            while (context.Time.GetElapsedTime(start) < length)
            {
                var paused = GC.GetTotalPauseDuration();
                long begun = context.Time.GetTimestamp();
                await once();
                waits.Add(context.Time.GetElapsedTime(begun) - (GC.GetTotalPauseDuration() - paused));
                // On two cores, readers that never pause would themselves cause the stalls.
                await Task.Delay(TimeSpan.FromMilliseconds(1), context.Time);
            }

            return waits;
        });

        private async Task FindAsync(long number, CancellationToken token)
        {
            var found = await store.FindObjectAsync(bucket, MetadataKeys.Of(number), token);
            if (found.Error != MetadataError.None)
            {
                throw new InvalidOperationException($"A look-up answered {found.Error}.");
            }
        }

        private async Task ListAsync(long number, CancellationToken token)
        {
            var query = new ListQuery(MetadataKeys.Root, default, MetadataKeys.Of(number).Bytes, 100);
            var page = await store.ListObjectsAsync(bucket, query, token);
            if (page.Error != MetadataError.None)
            {
                throw new InvalidOperationException($"A listing answered {page.Error}.");
            }
        }
    }
}
