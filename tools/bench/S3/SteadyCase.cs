using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Checks that latency, memory and disk usage stay stable over minutes of everyday requests, with many overwrites and
/// deletes, during compaction and metadata flushes. Small segments and zero retention give compaction days' worth of
/// work in minutes.
/// </summary>
internal sealed class SteadyCase : IS3Case
{
    private const int SmallBytes = 4 << 10;
    private const int Connections = 32;
    private const int Lasting = 10_000;
    private const int Empty = 1000;
    private const int Hundreds = 200;

    // The number of puts between an object's put and its delete.
    private const int Lag = 100;

    private static readonly string[] Options = ["--deleted-retention", "0s", "--segment-size", "32MiB"];

    /// <summary>The warm-up excludes JIT time from the measurement.</summary>
    private static readonly TimeSpan WarmUpMax = TimeSpan.FromSeconds(10);

    public string Name => "steady";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        string folder = context.NewFolder(Name);
        await using var node = await SingleNode.StartAsync(context.Binary, folder, token, Options);
        await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
        var asks = await PrepareAsync(node.Target, token);
        var ambry = context.Measured(node);
        var length = context.LongLength;
        var warmUp = length / 10 < WarmUpMax ? length / 10 : WarmUpMax;
        await S3Loads.RunAsync(
            context with { Rounds = 1, Length = warmUp }, Shape("warm-up"), asks, token, ambry);

        using var end = CancellationTokenSource.CreateLinkedTokenSource(token);
        var watch = new SteadyWatch(node, folder, length);
        var watching = watch.RunAsync(end.Token);
        var rows = await S3Loads.RunAsync(
            context with { Rounds = 1, Length = length }, Shape("steady"), asks, token, ambry);
        await end.CancelAsync();
        await watching;
        Report(context.Report, rows[0].Samples[0].Result, watch);
    }

    private static LoadShape Shape(string name) =>
        new($"{name}: 45 GET, 15 PUT, 30 HEAD, 10 DELETE", Connections, SmallBytes);

    /// <summary>
    /// A third of the puts overwrite objects that are being read; the other objects are deleted later. No request
    /// targets a missing object, so every error is real.
    /// </summary>
    private static async Task<IReadOnlyList<Ask>> PrepareAsync(S3Target target, CancellationToken token)
    {
        var heads = Names.Ask("HEAD", "empty", Empty);
        await Filling.PutAsync(target, heads.Select(ask => ask.Path), [], token);
        var gets = Names.Ask("GET", "lasting", Lasting);
        await Filling.PutAsync(target, gets.Select(ask => ask.Path), S3Loads.Content(SmallBytes), token);

        var random = new Random(1);
        int[] hundred = [.. Enumerable.Range(0, 100)];
        int passing = Hundreds * 10;
        int puts = 0;
        int deletes = passing - Lag;
        var asks = new List<Ask>();
        for (int i = 0; i < Hundreds; i++)
        {
            random.Shuffle(hundred);
            asks.AddRange(hundred.Select(number => number switch
            {
                < 45 => gets[random.Next(Lasting)],
                < 50 => gets[random.Next(Lasting)] with { Method = "PUT" },
                < 60 => new Ask("PUT", Names.Of("passing", puts++ % passing)),
                < 90 => heads[random.Next(Empty)],
                _ => new Ask("DELETE", Names.Of("passing", deletes++ % passing)),
            }));
        }

        return asks;
    }

    private void Report(Report report, WrkResult result, SteadyWatch watch)
    {
        report.Add(Name, "p50", "ms", [result.Median]);
        report.Add(Name, "p99", "ms", [result.P99]);
        report.Add(Name, "p99.9", "ms", [result.P999]);
        report.Add(Name, "p99.9 / p50", "×", [result.P999 / result.Median], Target.Below(20));
        report.Add(Name, "requests that failed", "", [result.Errors], Target.Below(1));
        report.Add(Name, "compactions meanwhile", "", [watch.Count(c => c.Compactions)], Target.Above(1));
        report.Add(Name, "given back by them", "MiB", [watch.Count(c => c.ReclaimedMebibytes)]);
        report.Add(Name, "flushes of the metadata store meanwhile", "", [watch.Count(c => c.Flushes)], Target.Above(1));

        // The first quarter still fills caches; from the second on nothing may grow.
        for (int quarter = 0; quarter < SteadyWatch.Quarters; quarter++)
        {
            report.Add(Name, $"resident, quarter {quarter + 1}", "MiB", [watch.Resident(quarter)]);
        }

        report.Add(
            Name, "resident, quarter 4 / 2", "×", [watch.Resident(3) / watch.Resident(1)], Target.Below(1.2));
        report.Add(Name, "resident, quarter 4 / 1", "×", [watch.Resident(3) / watch.Resident(0)]);
        report.Add(Name, "disk, quarter 2", "MiB", [watch.Disk(1)]);
        report.Add(Name, "disk, quarter 4", "MiB", [watch.Disk(3)]);
        report.Add(Name, "mean time of a request, quarter 4 / 2", "×", [watch.MeanTime(3) / watch.MeanTime(1)]);
    }
}
