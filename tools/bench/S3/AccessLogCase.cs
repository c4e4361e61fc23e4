using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>What small GETs pay for a full access log, and for one that is off beside a build without it.</summary>
internal sealed class AccessLogCase : IS3Case
{
    public string Name => "access-log";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var off = await StartAsync(context, "off", token);
        await using var all = await StartAsync(context, "all", token);
        await using var earlier = context.Baseline is { } binary
            ? await (context with { Binary = binary }).StartAsync("log-baseline", token)
            : null;
        (ObjectSet small, ComparedLoad load) = (Comparison.Stored[0], Comparison.Gets.First());
        List<Subject> subjects = [];
        foreach (var (node, name) in new[] { off, all, earlier }.OfType<SingleNode>().Zip(["off", "all", "baseline"]))
        {
            subjects.Add(context.Measured(node) with { Name = name });
            await Filling.PutAsync(node.Target, small.Paths, S3Loads.Content(small.Bytes), token);
            await Comparison.OptimizeAsync(context, load, subjects[^1], token);
        }

        var rows = await Comparison.RunAsync(context, load, [.. subjects], token);
        Add("all / off", rows[1], rows[0], least: 0.9);
        if (earlier is not null)
        {
            // The margin is for the noise between two processes.
            Add("off / baseline", rows[0], rows[2], least: 0.97);
        }

        // A log that drops its records would look cheap.
        using var http = new HttpClient();
        string metrics = await http.GetStringAsync(new Uri(all.Admin, "/metrics"), token);
        context.Report.Note(
            string.Join("; ", metrics.Split('\n').Where(line => line.Contains("category=\"requests\""))));

        void Add(string ratio, LoadRow row, LoadRow other, double least) => context.Report.Add(
            Name, $"{load.Shape.Name}, {ratio}", "×", Comparison.Ratios(row, other), Target.Above(least));
    }

    private static async Task<SingleNode> StartAsync(S3Context context, string mode, CancellationToken token)
    {
        var node = await SingleNode.StartAsync(
            context.Binary, context.NewFolder($"log-{mode}"), token, "--access-log-mode", mode);
        await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
        return node;
    }
}
