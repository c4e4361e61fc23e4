using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>A bucket of a million small objects: listing time, memory under load and restart time.</summary>
internal sealed class ManyCase : IS3Case
{
    private const string Folder = "many";
    private const int FewKeys = 10_000;
    private const int BodyBytes = 100;

    public string Name => "many";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await using var node = await SingleNode.StartAsync(context.Binary, folder, token);
        context.Report.Add(Name, "start on an empty folder", "s", [node.Start.TotalSeconds], Target.Below(1));
        await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);

        int few = Math.Min(FewKeys, context.Keys / 2);
        await FillAsync(node, 0, few, token);
        double least = await ListAsync(context, node, few, token);
        long start = TimeProvider.System.GetTimestamp();
        await FillAsync(node, few, context.Keys, token);
        double rate = (context.Keys - few) / TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        context.Report.Add(Name, $"{context.Keys:N0} objects put one by one", "/s", [rate]);
        double most = await ListAsync(context, node, context.Keys, token);
        context.Report.Add(
            Name, $"LIST, p50 of {context.Keys:N0} / of {few:N0}", "×", [most / least], Target.Below(1.5));

        await OverwriteAsync(context, node, token);
        double resident = ProcessUse.Of(node.ProcessId).ResidentMebibytes * (1 << 20) / 1e6;
        context.Report.Add(
            Name, $"{context.Keys:N0} objects, resident under load", "MB", [resident], Target.Below(400));
        await RestartAsync(context, node, folder, token);
    }

    private async Task RestartAsync(S3Context context, SingleNode node, string folder, CancellationToken token)
    {
        await node.StopAsync("TERM");
        await using var clean = await SingleNode.StartAsync(context.Binary, folder, token);
        context.Report.Add(Name, "start after a clean end", "s", [clean.Start.TotalSeconds], Target.Below(1));
        await OverwriteAsync(context with { Rounds = 1 }, clean, token);
        await clean.StopAsync("KILL");
        await using var killed = await SingleNode.StartAsync(context.Binary, folder, token);
        context.Report.Add(Name, "start after kill -9", "s", [killed.Start.TotalSeconds], Target.Below(5));
    }

    private static Task FillAsync(SingleNode node, int from, int to, CancellationToken token)
    {
        var paths = Enumerable.Range(from, to - from).Select(number => Names.Of(Folder, number));
        return Filling.PutAsync(node.Target, paths, S3Loads.Content(BodyBytes), token);
    }

    private static async Task OverwriteAsync(S3Context context, SingleNode node, CancellationToken token)
    {
        var random = new Random(1);
        var asks = Enumerable.Range(0, 20_000)
            .Select(_ => new Ask("PUT", Names.Of(Folder, random.Next(context.Keys))));
        var load = new LoadShape($"PUT 100 B over {context.Keys:N0}", 32, BodyBytes);
        await S3Loads.RunAsync(context, load, [.. asks], token, context.Measured(node));
    }

    /// <summary>The median time of a page of 1,000 keys after a random key, in milliseconds.</summary>
    private async Task<double> ListAsync(S3Context context, SingleNode node, int keys, CancellationToken token)
    {
        var ambry = context.Measured(node);
        var flat = new LoadShape($"LIST 1,000 of {keys:N0}", 1);
        var row = (await S3Loads.RunAsync(context, flat, Pages(keys), token, ambry))[0];
        context.Report.Add(Name, $"{flat.Name}, p50", "ms", [row.P50], Target.Below(5));

        var folders = new Ask("GET", $"/{S3Context.Bucket}", $"delimiter=%2F&list-type=2&prefix={Folder}%2F");
        await S3Loads.RunAsync(
            context, new LoadShape($"LIST {keys / 1000} folders of {keys:N0}", 1), [folders], token, ambry);
        return row.P50;
    }

    private static Ask[] Pages(int keys)
    {
        var random = new Random(1);
        var numbers = Enumerable.Range(0, 200).Select(_ => random.Next(Math.Max(1, keys - 1000)));
        return [.. numbers.Select(number => Listing.PageAfter(Names.Of(Folder, number)))];
    }
}
