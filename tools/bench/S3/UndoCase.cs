using System.Diagnostics;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// The cost of undo beside a process without it, which is the baseline or else has no retention, and the time of a
/// restore. Both processes take each load at once, so they meet the same noise.
/// </summary>
internal sealed class UndoCase : IS3Case
{
    private static readonly byte[] Small = S3Loads.Content(1024);

    public string Name => "undo";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await MeasureProcessorAsync(context, token);
        if (context.Baseline is { } baseline)
        {
            await MeasureDiskAsync(context, baseline, token);
        }
    }

    private static async Task<SingleNode> StartAsync(
        string binary, string folder, int retentionSeconds, CancellationToken token, params string[] more)
    {
        var node = await SingleNode.StartAsync(
            binary, folder, token, ["--deleted-retention", $"{retentionSeconds}s", .. more]);
        await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
        return node;
    }

    private async Task MeasureProcessorAsync(S3Context context, CancellationToken token)
    {
        int retention = (int)Math.Ceiling(context.Length.TotalSeconds);
        await using var on = await StartAsync(context.Binary, context.NewFolder("undo-on"), retention, token);
        await using var off = await StartAsync(
            context.Baseline ?? context.Binary,
            context.NewFolder("undo-off"),
            context.Baseline is null ? 0 : retention,
            token);
        string[] paths = [.. Enumerable.Range(0, context.Keys).Select(number => Names.Of("undo", number))];
        await CompareAsync("PUT", 0, target => Filling.PutAsync(target, paths, Small, token));
        new Random(1).Shuffle(paths);
        string[][] tenths = [.. paths.Chunk(paths.Length / 10)];
        int count = tenths[0].Length;
        await CompareAsync(null, count, target => Filling.PutAsync(target, tenths[0], Small, token));
        await CompareAsync("overwrite", 2 * count, target => Filling.PutAsync(target, tenths[1], Small, token));
        await CompareAsync("DELETE", 3 * count, target => Filling.DeleteAsync(target, tenths[2], token));
        await MeasureRestoreAsync(context, on, tenths[3], token);

        async Task CompareAsync(string? load, int collected, Func<S3Target, Task> send)
        {
            SingleNode[] nodes = [on, off];
            TimeSpan[] before = [.. nodes.Select(node => ProcessUse.Of(node.ProcessId).Processor)];
            await Task.WhenAll(nodes.Select(node => send(node.Target)));

            // The sweep and the deletion of the blobs count too.
            using NodeAdmin first = new(on.Admin), second = new(off.Admin);
            while ((await Task.WhenAll(first.ReadAsync(token), second.ReadAsync(token)))
                .Any(counters => counters.CollectedItems < collected))
            {
                await Task.Delay(TimeSpan.FromSeconds(0.5), token);
            }

            TimeSpan[] used = [.. nodes.Zip(before, (node, then) => ProcessUse.Of(node.ProcessId).Processor - then)];
            if (load is not null)
            {
                context.Report.Add(Name, $"{load}, processor, on / off", "×", [used[0] / used[1]], Target.Below(1.05));
                context.Report.Note($"{load}: {used[0].TotalSeconds:F1} s and {used[1].TotalSeconds:F1} s.");
            }
        }
    }

    private async Task MeasureRestoreAsync(S3Context context, SingleNode node, string[] paths, CancellationToken token)
    {
        const string Route = $"/buckets/{S3Context.Bucket}/undo";
        using var admin = new NodeAdmin(node.Admin);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var retained = await http.PostAsync(new Uri(node.Admin, $"{Route}/retention?retention=1d"), null, token);
        await Filling.DeleteAsync(node.Target, paths, token);
        var watch = Stopwatch.StartNew();
        long restored = await admin.RunJobAsync($"{Route}/restore", "restored", token);
        context.Report.Add(Name, $"restore of {restored:N0} keys", "s", [watch.Elapsed.TotalSeconds], Target.Below(60));
    }

    /// <summary>Overwrites at a fixed rate, and compares the compacted folders once the retention has passed.</summary>
    private async Task MeasureDiskAsync(S3Context context, string baseline, CancellationToken token)
    {
        const int Retention = 100;
        string[] folders = [context.NewFolder("steady-on"), context.NewFolder("steady-off")];
        await using var on = await StartAsync(context.Binary, folders[0], Retention, token, "--segment-size", "8MiB");
        await using var off = await StartAsync(baseline, folders[1], Retention, token, "--segment-size", "8MiB");
        SingleNode[] nodes = [on, off];
        var (paths, content) = (Enumerable.Range(0, 100).Select(n => Names.Of("steady", n)), S3Loads.Content(64 << 10));
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        List<double> ratios = [];
        for (int second = 1; second <= 1.5 * Retention && await timer.WaitForNextTickAsync(token); second++)
        {
            await Task.WhenAll(nodes.Select(node => Filling.PutAsync(node.Target, paths, content, token, 4)));
            if (second > Retention && second % 5 == 0)
            {
                double[] sizes = await Task.WhenAll(nodes.Zip(folders, CompactAsync));
                ratios.Add(sizes[0] / sizes[1]);
            }
        }

        context.Report.Add(Name, "disk under overwrites of 64 KiB, on / off", "×", ratios, Target.Below(1.02));

        async Task<double> CompactAsync(SingleNode node, string folder)
        {
            using var admin = new NodeAdmin(node.Admin);
            await admin.TryCompactAsync(token);
            return await DiskUse.MebibytesAsync(folder, token);
        }
    }
}
