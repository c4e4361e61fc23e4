using Ambry.Bench.Engine;

namespace Ambry.Bench.MetadataStore;

/// <summary>The live heap of two synthetic stores with the same budgets, after each leaf was read.</summary>
internal sealed class HeapCase : IMetadataCase
{
    public string Name => "heap";

    public async Task RunAsync(MetadataContext context, CancellationToken token)
    {
        long few = await MeasureAsync(context, 4 * context.Keys, token);
        long many = await MeasureAsync(context, 40 * context.Keys, token);
        context.Report.Add(Name, "growth per key", "bytes", [(many - few) / (36.0 * context.Keys)], Target.Below(2));
    }

    private async Task<long> MeasureAsync(MetadataContext context, int keys, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await MetadataLoad.SyntheticAsync(context, folder, keys, token);
        long heap, start = context.Time.GetTimestamp();
        await using (var member = await SingleMember.OpenAsync(folder, context.Shards, context.Time, token))
        {
            context.Report.Add(Name, $"{keys:N0} keys, start", "s", [context.Time.GetElapsedTime(start).TotalSeconds]);
            foreach (var shard in member.Local.Shards)
            {
                ReadOnlyMemory<byte> from = default;
                while (await shard.State.ScanAsync(from, default, 1000, token) is [_, .., var last])
                {
                    from = last.Key;
                }
            }

            heap = GC.GetTotalMemory(forceFullCollection: true);
        }

        Directory.Delete(folder, recursive: true);
        context.Report.Add(Name, $"{keys:N0} keys, heap", "MiB", [heap / 1048576.0]);
        return heap;
    }
}
