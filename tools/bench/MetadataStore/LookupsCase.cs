using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// Key look-ups per second: for a few keys with cached leaves, for all keys (mostly uncached), and for absent keys.
/// </summary>
internal sealed class LookupsCase : IMetadataCase
{
    private const int Hot = 1000;

    public string Name => "lookups";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await using (var member = await SingleMember.OpenAsync(folder, context.Shards, context.Time, token))
        {
            var bucket = await MetadataLoad.BucketAsync(member.Store, context.Time, token);
            await MetadataLoad.BulkAsync(member, bucket, context.Keys, token);
            var look = new Look(context, member.Store, bucket);
            string all = $"{context.Keys:N0} names";
            await MeasureAsync(context, look, $"{all}, {Hot:N0} of them, cached", 1, Hot, MetadataKeys.Of, token);
            await MeasureAsync(context, look, $"{all}, all of them", 1, context.Keys, MetadataKeys.Of, token);
            await MeasureAsync(context, look, $"{all}, all of them", 8, context.Keys, MetadataKeys.Of, token);
            await MeasureAsync(context, look, $"{all}, absent ones", 1, context.Keys, MetadataKeys.Absent, token);
        }

        Directory.Delete(folder, recursive: true);
    }

    private async Task MeasureAsync(
        MetadataContext context,
        Look look,
        string what,
        int readers,
        long among,
        Func<long, ObjectKey> keyOf,
        CancellationToken token)
    {
        List<double> rates = [], late = [];
        for (int round = -1; round < context.Rounds; round++)
        {
            long start = context.Time.GetTimestamp();
            var all = await Task.WhenAll(Enumerable.Range(0, readers).Select(i => Task.Run(
                () => look.RunAsync((round * readers) + i, among, keyOf, token), token)));
            var elapsed = context.Time.GetElapsedTime(start);
            if (round >= 0)
            {
                rates.Add(all.Sum(waits => waits.Count) / elapsed.TotalSeconds);
                late.Add(all.Max(waits => waits.At(0.99)));
            }
        }

        string by = readers == 1 ? "1 reader" : $"{readers} readers";
        context.Report.Add(Name, $"{what}, {by}", "/s", rates);
        context.Report.Add(Name, $"{what}, {by}, p99", "ms", late);
    }

    private sealed class Look(MetadataContext context, IMetadataStore store, BucketRecord bucket)
    {
        public async Task<Waits> RunAsync(
            int seed, long among, Func<long, ObjectKey> keyOf, CancellationToken token)
        {
            var random = new Random(seed);
            var waits = new Waits();
            bool isThere = keyOf == MetadataKeys.Of;
            long start = context.Time.GetTimestamp();
            while (context.Time.GetElapsedTime(start) < context.Length)
            {
                var key = keyOf(random.NextInt64(among));
                long begun = context.Time.GetTimestamp();
                var found = await store.FindObjectAsync(bucket, key, token);
                waits.Add(context.Time.GetElapsedTime(begun));
                if (found.Error != (isThere ? MetadataError.None : MetadataError.NoSuchKey))
                {
                    throw new InvalidOperationException($"A look-up of {key} answered {found.Error}.");
                }
            }

            return waits;
        }
    }
}
