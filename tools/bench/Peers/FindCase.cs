using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>`ambryctl find` beside `mc find` on one store. Each time includes the start of the program.</summary>
/// <param name="kept">A folder that keeps the store between runs; null for a new one.</param>
internal sealed class FindCase(string? kept) : IS3Case
{
    private const string Folder = "photos";

    /// <summary>One key in a thousand has it.</summary>
    private const string Wanted = "777.jpg";

    private const int Repeats = 10;

    public string Name => "find";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        string folder = Path.Combine(kept ?? context.Folder, $"{Name}-{context.Keys}");
        await FillAsync(context, folder, token);

        // A new process, so that its memory is not that of the filling.
        await using var node = await SingleNode.StartAsync(context.Binary, folder, token);
        node.KeepsFolder = true;
        string beside = Path.Combine(Path.GetDirectoryName(context.Binary)!, "ambryctl");
        string program = File.Exists(beside) ? beside : "tools/ambryctl/bin/Release/net11.0/ambryctl";
        string[] find = [program, "find", S3Context.Bucket, "--admin", node.Admin.Authority];
        await MeasureMemoryAsync(context, node, [.. find, "--name", Wanted], token);
        await CompareAsync(context, node, [.. find, "--name", Wanted], token);
        foreach (string flags in (string[])["--summary", "--sort newest", "--tag keep=yes"])
        {
            double[] seconds = await RepeatAsync([.. find, .. flags.Split(' ')], context.Rounds, token);
            context.Report.Add(Name, $"ambryctl find {flags}", "s", seconds);
        }

        await MeasureClientAsync(context, node, [.. find, "--name", Wanted], token);
    }

    private static string PathOf(int number) => $"{Names.Of(Folder, number)}.jpg";

    private static async Task FillAsync(S3Context context, string folder, CancellationToken token)
    {
        if (!File.Exists($"{folder}.filled"))
        {
            await using var node = await SingleNode.StartAsync(context.Binary, folder, token);
            node.KeepsFolder = true;
            await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
            var paths = Enumerable.Range(0, context.Keys).Select(PathOf);
            await Filling.PutAsync(node.Target, paths, S3Loads.Content(100), token, connections: 256);
            await File.WriteAllTextAsync($"{folder}.filled", "", token);
        }
    }

    private static async Task<(double Seconds, string[] Keys)> TimeAsync(string[] command, CancellationToken token)
    {
        long began = TimeProvider.System.GetTimestamp();
        string output = await PeerProcess.RunAsync(command, token);
        double seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        return (seconds, [.. output.Split('\n').SelectMany(line => line.Split(Folder).Skip(1))]);
    }

    private static async Task<double[]> RepeatAsync(string[] command, int times, CancellationToken token)
    {
        double[] seconds = new double[times];
        for (int i = 0; i < times; i++)
        {
            (seconds[i], _) = await TimeAsync(command, token);
        }

        return seconds;
    }

    private async Task MeasureMemoryAsync(S3Context context, SingleNode node, string[] find, CancellationToken token)
    {
        double fresh = ProcessUse.Of(node.ProcessId).ResidentMebibytes;
        double[] first = await RepeatAsync(find, 1, token);
        double once = ProcessUse.Of(node.ProcessId).ResidentMebibytes;
        using var done = new CancellationTokenSource();
        var peak = ProcessUse.WatchPeakAsync(node.ProcessId, done.Token);
        await RepeatAsync(find, Repeats, token);
        await done.CancelAsync();
        context.Report.Add(Name, "the first search after a start", "s", first);
        context.Report.Add(Name, "resident after the start", "MiB", [fresh]);
        context.Report.Add(Name, "resident after one search", "MiB", [once]);
        context.Report.Add(Name, $"peak in {Repeats} more / that", "×", [await peak / once], Target.Below(1.25));
    }

    private async Task CompareAsync(S3Context context, SingleNode node, string[] find, CancellationToken token)
    {
        string[] mc =
        [
            .. FolderCopies.EnvironmentOf(node.Target), "mc", "--config-dir", context.NewFolder("mc"), "find",
            FolderCopies.Remote("mc", ""), "--name", $"*{Wanted}*",
        ];
        var (ours, theirs) = (new double[context.Rounds], new double[context.Rounds]);
        for (int round = 0; round < context.Rounds; round++)
        {
            (ours[round], string[] found) = await TimeAsync(find, token);
            (theirs[round], string[] expected) = await TimeAsync(mc, token);
            if (found.Length == 0 || !found.SequenceEqual(expected))
            {
                throw new InvalidOperationException($"ambryctl found {found.Length} keys, and mc {expected.Length}.");
            }
        }

        context.Report.Add(Name, $"{context.Keys:N0} keys, ambryctl find --name", "s", ours);
        context.Report.Add(Name, $"{context.Keys:N0} keys, mc find --name", "s", theirs);
        context.Report.Add(Name, "mc / ambryctl", "×", [.. theirs.Zip(ours, (a, b) => a / b)], Target.Above(10));
    }

    private async Task MeasureClientAsync(S3Context context, SingleNode node, string[] find, CancellationToken token)
    {
        Ask[] asks = [.. Enumerable.Range(0, 1000).Select(number => new Ask("GET", PathOf(number)))];
        await LoadAsync("GET to warm up", context with { Rounds = 1, Length = context.WarmUp, Loads = [] });
        LoadRow alone = await LoadAsync("GET alone", context);
        Task<LoadRow> beside = LoadAsync("GET beside searches", context);
        while (!beside.IsCompleted)
        {
            await TimeAsync(find, token);
        }

        context.Report.Add(Name, "GET beside searches / alone", "×", Comparison.Ratios(await beside, alone));

        async Task<LoadRow> LoadAsync(string name, S3Context timed) =>
            (await S3Loads.RunAsync(timed, new LoadShape(name, 32), asks, token, context.Measured(node)))[0];
    }
}
