using System.CommandLine;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.MetadataStore;
using Ambry.Bench.S3;

namespace Ambry.Bench.Crowd;

/// <summary>`bench crowd`: the effect of hundreds of slow clients on an ordinary one.</summary>
internal static class CrowdCommand
{
    /// <summary>The scale divisor of a quick run, which is only a smoke test.</summary>
    private const int QuickPart = 10;

    private static readonly TimeSpan QuickLength = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BeginLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<string?> Binary = BenchOptions.Binary();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string[]> Only = BenchOptions.Only(CrowdShape.All.Select(shape => shape.Name));

    private static readonly Option<bool> Cluster = new("--cluster")
    {
        Description = "Through a gateway with three nodes of the Release build in this folder, instead of `ambry dev`.",
    };

    private static readonly Option<double> Seconds = new("--seconds")
    {
        Description = "How long the ordinary client asks, alone and beside each crowd.",
        DefaultValueFactory = _ => 15,
    };

    public static Command Create()
    {
        var command = new Command("crowd", "An ordinary client alone, and beside many that are slow or large.")
        {
            Dir, Quick, Only, Binary, Cluster, Seconds,
        };
        command.SetAction(async (parsed, token) =>
        {
            string folder = Path.GetFullPath(
                Path.Combine(parsed.GetValue(Dir)!, $"bench-crowd-{Environment.ProcessId}"));
            Directory.CreateDirectory(folder);
            try
            {
                bool quick = parsed.GetValue(Quick);
                string[] only = parsed.GetValue(Only) ?? [];
                var shapes = CrowdShape.All.Where(shape => only.Length == 0 || only.Contains(shape.Name))
                    .Select(shape => quick ? shape with { Clients = shape.Clients / QuickPart } : shape);
                var length = quick ? QuickLength : TimeSpan.FromSeconds(parsed.GetValue(Seconds));
                var report = new Report();
                report.Note(Machine.Describe(folder));
                foreach (var shape in shapes)
                {
                    await using var server = await StartAsync(parsed, Path.Combine(folder, shape.Name), token);
                    await RunAsync(server, shape, length, report, token);
                }

                report.Print(Console.Out);
                return 0;
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        });
        return command;
    }

    private static async Task<CrowdServer> StartAsync(ParseResult parsed, string folder, CancellationToken token)
    {
        if (parsed.GetValue(Cluster))
        {
            var cluster = await LocalCluster.StartAsync(".", folder, 3, token, build: false);
            return new CrowdServer(cluster, cluster.Target, cluster.Admin, cluster.GatewayProcess);
        }

        Directory.CreateDirectory(folder);
        string binary = Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf("."));
        var node = await SingleNode.StartAsync(binary, folder, token);
        return new CrowdServer(node, node.Target, node.Admin, node.ProcessId);
    }

    private static async Task RunAsync(
        CrowdServer server, CrowdShape shape, TimeSpan length, Report report, CancellationToken token)
    {
        Console.Error.WriteLine($"{shape.Name}: {shape}");
        await Buckets.CreateAsync(server.Target, OrdinaryClient.Bucket, token);
        using var ordinary = new OrdinaryClient(server.Target, server.Admin);
        await ordinary.PrepareAsync(token);
        string[] paths = Enumerable.Range(0, shape.Clients).Select(
            number => $"/{OrdinaryClient.Bucket}/crowd/{(shape.IsUpload ? number : number % 4):D4}").ToArray();
        if (!shape.IsUpload)
        {
            await Filling.PutAsync(server.Target, paths.Distinct(), new byte[shape.ObjectBytes], token);
        }

        // Until the runtime has optimized the server's code, the idle figures are too high and flatter the ratios.
        await ordinary.RunAsync(length > QuickLength ? 2 * length : length / 3, token);
        var alone = await ordinary.RunAsync(length, token);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var signer = new UrlSigner(server.Target, TimeProvider.System.GetUtcNow());
        string method = shape.IsUpload ? "PUT" : "GET";
        CrowdMember[] crowd =
            [.. paths.Select((path, number) =>
                new CrowdMember(server.Target.Endpoint, shape, signer.Sign(method, path, ""), number))];
        Task running = Task.WhenAll(crowd.Select(member => member.RunAsync(stop.Token)));
        await AwaitBeginAsync(crowd, token);
        var peak = ProcessUse.WatchPeakAsync(server.ProcessId, stop.Token);
        long movedBefore = crowd.Sum(member => member.MovedBytes);
        var beside = await ordinary.RunAsync(length, token);
        double moved = (crowd.Sum(member => member.MovedBytes) - movedBefore) / (double)(1 << 20);
        TimeSpan part = await ordinary.PutLargeAsync(token);
        int begun = crowd.Count(member => member.HasBegun);
        await stop.CancelAsync();
        await running;

        Add(report, shape, alone, beside);
        report.Add(shape.Name, "one PUT of 8 MiB", "s", [part.TotalSeconds]);
        report.Add(shape.Name, "requests that failed", "", [ordinary.Failures.Values.Sum()], Target.Below(1));
        report.Add(shape.Name, "clients of the crowd that were served", "", [begun], Target.Above(shape.Clients));
        report.Add(shape.Name, "of them cut off", "", [crowd.Count(one => one.Failure is not null)], Target.Below(1));
        report.Add(shape.Name, "moved by the crowd", "MiB/s", [moved / length.TotalSeconds]);
        report.Add(shape.Name, "resident, peak", "MiB", [await peak], Target.Below(768));
        foreach ((string reason, int count) in ordinary.Failures)
        {
            report.Note($"{shape.Name}: {count} × {reason}");
        }

        foreach (var group in crowd.Where(one => one.Failure is not null).GroupBy(one => one.Failure))
        {
            report.Note($"{shape.Name}: {group.Count()} of the crowd × {group.Key}");
        }
    }

    private static void Add(
        Report report,
        CrowdShape shape,
        IReadOnlyDictionary<string, Waits> alone,
        IReadOnlyDictionary<string, Waits> beside)
    {
        foreach ((string kind, Waits waits) in beside)
        {
            report.Add(shape.Name, $"{kind}, p99 alone", "ms", [alone[kind].At(0.99)]);
            report.Add(shape.Name, $"{kind}, p99 beside the crowd", "ms", [waits.At(0.99)]);
            double ratio = waits.At(0.99) / alone[kind].At(0.99);
            report.Add(shape.Name, $"{kind}, p99 beside / alone", "×", [ratio], Target.Below(10));
        }
    }

    /// <summary>Waits for all clients to be served; the report shows any that are not served in time.</summary>
    private static async Task AwaitBeginAsync(CrowdMember[] crowd, CancellationToken token)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (!crowd.All(member => member.HasBegun || member.Failure is not null)
            && TimeProvider.System.GetElapsedTime(begun) < BeginLimit)
        {
            await Task.Delay(LookEvery, token);
        }
    }
}
