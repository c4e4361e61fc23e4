using Ambry.Bench.Engine;
using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// Lists pages of 1,000 keys after a random key, across all shards; the cost should not grow with the key count. Also
/// lists pages of 1,000 common prefixes with 1,000 keys each.
/// </summary>
/// <param name="sizes">The key counts of a full run.</param>
internal sealed class ListCase(string name, Func<MetadataContext, long[]> sizes) : IMetadataCase
{
    private const int Page = 1000;

    public string Name => name;

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        foreach (long keys in sizes(context))
        {
            string folder = context.NewFolder(name);
            await using (var member = await SingleMember.OpenAsync(folder, context.Shards, context.Time, token))
            {
                var bucket = await MetadataLoad.BucketAsync(member.Store, context.Time, token);
                long start = context.Time.GetTimestamp();
                await MetadataLoad.BulkAsync(member, bucket, keys, token);
                double seconds = context.Time.GetElapsedTime(start).TotalSeconds;
                context.Report.Add(Name, $"{keys:N0} names loaded in order, flushed", "/s", [keys / seconds]);
                context.Report.Add(
                    Name, $"{keys:N0} names, on disk a name", "B", [SingleMember.ShardBytes(folder) / (double)keys]);
                await MeasureAsync(context, member.Store, bucket, keys, token);
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task MeasureAsync(
        MetadataContext context, IMetadataStore store, BucketRecord bucket, long keys, CancellationToken token)
    {
        int rounds = context.Quick ? 2 : 200;
        var random = new Random(1);
        var names = await TimeAsync(context, rounds, () => PageAsync(
            store, bucket, default, MetadataKeys.Of(random.NextInt64(Math.Max(1, keys - Page))).Bytes,
            (int)Math.Min(Page, keys - 1), token));
        context.Report.Add(Name, $"{keys:N0} names, LIST 1,000, p50", "ms", [names.Waits.At(0.5)], Target.Below(5));
        context.Report.Add(Name, $"{keys:N0} names, LIST 1,000, p99", "ms", [names.Waits.At(0.99)]);
        context.Report.Add(Name, $"{keys:N0} names, LIST 1,000, processor time", "ms", [names.Processor]);

        int folders = (int)Math.Min(Page, keys / MetadataKeys.InFolder);
        var rolled = await TimeAsync(
            context, Math.Max(2, rounds / 4), () => PageAsync(store, bucket, "/"u8.ToArray(), default, folders, token));
        context.Report.Add(
            Name, $"{keys:N0} names, LIST of {folders:N0} common prefixes, p50", "ms", [rolled.Waits.At(0.5)]);
        context.Report.Add(
            Name, $"{keys:N0} names, LIST of {folders:N0} common prefixes, processor time", "ms", [rolled.Processor]);
    }

    /// <summary>
    /// Also returns the mean CPU time per page in milliseconds, which excludes other work on the machine.
    /// </summary>
    private static async Task<(Waits Waits, double Processor)> TimeAsync(
        MetadataContext context, int rounds, Func<Task> once)
    {
        for (int round = 0; round < rounds / 4; round++)
        {
            await once();
        }

        var waits = new Waits();
        var processor = Environment.CpuUsage.TotalTime;
        for (int round = 0; round < rounds; round++)
        {
            long begun = context.Time.GetTimestamp();
            await once();
            waits.Add(context.Time.GetElapsedTime(begun));
        }

        return (waits, (Environment.CpuUsage.TotalTime - processor).TotalMilliseconds / rounds);
    }

    private static async Task PageAsync(
        IMetadataStore store,
        BucketRecord bucket,
        ReadOnlyMemory<byte> delimiter,
        ReadOnlyMemory<byte> after,
        int expected,
        CancellationToken token)
    {
        var query = new ListQuery(MetadataKeys.Root, delimiter, after, Page);
        var page = await store.ListObjectsAsync(bucket, query, token);
        bool isFull = page.Items.Count >= expected || (delimiter.IsEmpty && !page.IsTruncated);
        if (page.Error != MetadataError.None || !isFull)
        {
            throw new InvalidOperationException($"A listing answered {page.Error} and {page.Items.Count} items.");
        }
    }
}
