using Ambry.Bench.S3;

namespace Ambry.Bench.Cluster;

/// <summary>
/// Compares PUT and GET through a cluster's gateway with a single unreplicated process, in alternating rounds, and
/// divides the processor time among the roles. All three replicas share one disk here. Needs wrk.
/// </summary>
internal sealed class ThroughputCase : IClusterCase
{
    private const int Nodes = 3;

    public string Name => "throughput";

    public async Task RunAsync(ClusterContext context, CancellationToken token)
    {
        var loads = new S3Context(
            SingleNode.BinaryOf(context.Repository),
            context.Folder,
            context.Rounds,
            context.Length,
            context.Length,
            Keys: 0,
            context.Report);
        if (context.IsQuick)
        {
            loads = loads with { WarmUp = context.Length };
        }

        await using var cluster =
            await LocalCluster.StartAsync(context.Repository, context.NewFolder("cluster"), Nodes, token);
        await using var single = await loads.StartAsync("single", token);
        await using var baseline = context.Baseline is null
            ? null
            : await LocalCluster.StartAsync(
                context.Repository, context.NewFolder("baseline"), Nodes, token, binaries: context.Baseline);
        await Comparison.FillAsync(single.Target, token);
        Subject[] subjects = [loads.Measured(single) with { Name = "1 process" }, await FillAsync(cluster, token)];
        if (baseline is not null)
        {
            subjects = [.. subjects, await FillAsync(baseline, token) with { Name = "baseline" }];
        }

        var gets = Comparison.Gets.Where(load => load.Shape.Name is "GET 4 KiB" or "GET 1 MiB");
        foreach (var load in gets.Concat(Comparison.Puts))
        {
            foreach (var subject in subjects)
            {
                await Comparison.OptimizeAsync(loads, load, subject, token);
            }

            Report(context, await Comparison.RunAsync(loads, load, subjects, token));
        }
    }

    private static async Task<Subject> FillAsync(LocalCluster cluster, CancellationToken token)
    {
        await Buckets.CreateAsync(cluster.Target, S3Context.Bucket, token);
        await Comparison.FillAsync(cluster.Target, token);
        var signer = new UrlSigner(cluster.Target, TimeProvider.System.GetUtcNow());
        return new Subject($"{Nodes} nodes", cluster.Target.Endpoint, cluster.GatewayProcess, signer)
        {
            Nodes = cluster.NodeProcesses,
        };
    }

    /// <param name="rows">Of the single process, the cluster and, if there is one, the baseline.</param>
    private void Report(ClusterContext context, IReadOnlyList<LoadRow> rows)
    {
        foreach (var row in rows)
        {
            string name = $"{row.Load}, {row.Server}";
            context.Report.Add(Name, name, "/s", row.Samples.Select(sample => sample.Result.PerSecond));
            context.Report.Add(
                Name,
                row == rows[0] ? $"{name}, processor time" : $"{name}, processor time of the gateway",
                "µs",
                row.Samples.Select(sample => sample.Processor));
            if (row != rows[0])
            {
                var ofNodes = row.Samples.Select(sample => sample.NodeProcessor);
                context.Report.Add(Name, $"{name}, processor time of all nodes", "µs", ofNodes);
            }

            if (row != rows[1])
            {
                context.Report.Add(
                    Name, $"{row.Load}, {rows[1].Server} / {row.Server}", "×", Comparison.Ratios(rows[1], row));
            }

            if (row.Samples.Sum(sample => sample.Result.Errors) is > 0 and long errors)
            {
                context.Report.Note($"{name}: {errors} errors.");
            }
        }
    }
}
