using System.CommandLine;
using Ambry.Bench.Cluster;
using Ambry.Bench.Crowd;
using Ambry.Bench.Engine;
using Ambry.Bench.MetadataStore;

namespace Ambry.Bench.Lifecycle;

/// <summary>`bench lifecycle`: a rule expires every second object of a bucket, beside everyday requests.</summary>
internal static class LifecycleCommand
{
    private const string Case = "lifecycle";

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string?> Binary = BenchOptions.Binary();

    private static readonly Option<int> Objects = new("--objects")
    {
        Description = "The size of the bucket.",
        DefaultValueFactory = _ => 5_000_000,
    };

    private static readonly Option<bool> FillOnly = new("--fill-only")
    {
        Description = "Stop once the bucket is full. The next run with the same --dir and --objects uses it.",
    };

    public static Command Create()
    {
        var command = new Command(Case, "The rate of expiration, and its effect on everyday requests.")
        {
            Dir, Quick, Binary, Objects, FillOnly,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken token)
    {
        int objects = parsed.GetValue(Objects);
        string binary = Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf("."));
        string folder = Directory.CreateDirectory($"{parsed.GetValue(Dir)}/bench-lifecycle-{objects}").FullName;
        var report = new Report();
        report.Note(Machine.Describe(folder));
        await using var node = await SingleNode.StartAsync(binary, folder, token);
        using var bucket = new ExpiringBucket(node, token);
        await bucket.FillAsync(objects);
        if (parsed.GetValue(FillOnly))
        {
            await node.StopAsync("TERM");
            return;
        }

        await bucket.SetRuleAsync(isEnabled: false);
        report.Add(Case, "dry run", "versions/s", [objects / await TimeAsync(
            () => bucket.RequireAsync(objects / 2, objects))]);
        await CompareAsync(node, bucket, report, parsed.GetValue(Quick), token);
        await node.StopAsync("KILL");

        await using var unlimited = await SingleNode.StartAsync(binary, folder, token, "--lifecycle-rate", "0");
        using var rest = new ExpiringBucket(unlimited, token);
        long left = (objects / 2) - await rest.CountRemovedAsync();
        await rest.SetRuleAsync(isEnabled: true);
        double seconds = await TimeAsync(() => rest.WaitForMoreThanAsync((objects / 2) - 1));
        report.Add(Case, "the rest, alone and without a limit", "expirations/h", [left / seconds * 3600]);
        await rest.RequireAsync(due: 0, objects - (objects / 2));
        report.Print(Console.Out);
    }

    /// <summary>
    /// Alternates between the disabled and the enabled rule, so that a noisy machine slows both alike.
    /// </summary>
    private static async Task CompareAsync(
        SingleNode node, ExpiringBucket bucket, Report report, bool isQuick, CancellationToken token)
    {
        var length = TimeSpan.FromSeconds(isQuick ? 1 : 15);
        await Buckets.CreateAsync(node.Target, OrdinaryClient.Bucket, token);
        using var client = new OrdinaryClient(node.Target, node.Admin);
        await client.PrepareAsync(token);
        await client.RunAsync(length, token);
        var rounds = new List<(IReadOnlyDictionary<string, Waits> Alone, IReadOnlyDictionary<string, Waits> Beside)>();
        var rates = new List<double>();
        for (int round = 0; round < (isQuick ? 1 : 3); round++)
        {
            var alone = await client.RunAsync(length, token);
            await bucket.SetRuleAsync(isEnabled: true);

            // The report grows slice by slice, so the rate is taken between two of its changes.
            long from = await bucket.WaitForMoreThanAsync(await bucket.CountRemovedAsync());
            long begun = TimeProvider.System.GetTimestamp();
            rounds.Add((alone, await client.RunAsync(length, token)));
            long to = await bucket.WaitForMoreThanAsync(await bucket.CountRemovedAsync());
            rates.Add((to - from) / TimeProvider.System.GetElapsedTime(begun).TotalHours);
            await bucket.SetRuleAsync(isEnabled: false);
            await Task.Delay(TimeSpan.FromSeconds(2), token);
        }

        report.Add(Case, "beside everyday requests", "expirations/h", rates, Target.Above(1_000_000));
        report.Add(Case, "failed requests", "requests", [client.Failures.Values.Sum()], Target.Below(1));
        foreach (string kind in rounds[0].Alone.Keys)
        {
            var ratios = rounds.Select(round => round.Beside[kind].At(0.99) / round.Alone[kind].At(0.99));
            report.Add(Case, $"{kind}, p99 beside / alone", "ratio", ratios, Target.Below(1.5));
        }
    }

    private static async Task<double> TimeAsync(Func<Task> run)
    {
        long begun = TimeProvider.System.GetTimestamp();
        await run();
        return TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
    }
}
