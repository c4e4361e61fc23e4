using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Durable PUTs. Small ones are compared with one fdatasync on this disk, large ones with dd, which writes zeros and
/// syncs once.
/// </summary>
internal sealed class PutCase : IS3Case
{
    // 4,000 per second when one fdatasync takes 0.4 ms.
    private const double PutsInOneSync = 1.6;

    private const int SmallBytes = 4 << 10;
    private const int PartBytes = 8 << 20;
    private const int LargeBytes = DiskCopies.Mebibytes << 20;

    public string Name => "put";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var node = await context.StartAsync(Name, token);
        foreach (int connections in (int[])[1, 32, 256])
        {
            var load = new LoadShape("PUT 4 KiB", connections, SmallBytes);
            var asks = Names.Ask("PUT", "small", 20_000);
            var row = (await S3Loads.RunAsync(context, load, asks, token, context.Measured(node)))[0];
            if (connections == 32)
            {
                await ReportAsync(context, row, token);
            }
        }

        var middle = new LoadShape("PUT 1 MiB", 32, 1 << 20);
        await S3Loads.RunAsync(context, middle, Names.Ask("PUT", "middle", 100), token, context.Measured(node));

        // As the aws CLI sends the parts of a large file.
        var parts = new LoadShape("PUT 8 MiB", 10, PartBytes);
        await S3Loads.RunAsync(context, parts, Names.Ask("PUT", "part", 20), token, context.Measured(node));
        await MeasureLargeAsync(context, context.Measured(node), token);
    }

    private async Task ReportAsync(S3Context context, LoadRow row, CancellationToken token)
    {
        double syncs = await SyncedWrites.CountAsync(
            context.Folder, SmallBytes, context.Length, TimeProvider.System, token);
        context.Report.Add(Name, "fdatasync after 4 KiB", "ms", [1000 / syncs]);
        context.Report.Add(
            Name,
            "PUT 4 KiB, 32 connections, in the time of one fdatasync",
            "",
            row.Samples.Select(sample => sample.Result.PerSecond / syncs),
            Target.Above(PutsInOneSync));
        context.Report.Add(
            Name,
            "PUT 4 KiB, 32 connections, p99 / p50",
            "×",
            row.Samples.Select(sample => sample.Result.P99 / sample.Result.Median),
            Target.Below(10));
    }

    /// <summary>
    /// The baseline writes new files, like an appending store. When overwriting one file, dd reuses its pages in the
    /// page cache; that is also shown, without a target.
    /// </summary>
    private async Task MeasureLargeAsync(S3Context context, Subject ambry, CancellationToken token)
    {
        List<double> toNew = [];
        List<double> toOne = [];
        var load = new LoadShape("PUT 64 MiB", 4, LargeBytes);
        string folder = context.NewFolder("dd");
        for (int round = 0; round < context.Rounds; round++)
        {
            // Keep the files until the end: their freed pages would favour the next writer.
            string name = Path.Combine(folder, $"{round}-");
            double one = await DiskCopies.CountAsync(context.Length, _ => name, token);
            double many = await DiskCopies.CountAsync(context.Length, number => $"{name}{number}", token);
            var once = context with { Rounds = 1 };
            var row = (await S3Loads.RunAsync(once, load, [new Ask("PUT", Names.Of("large", 0))], token, ambry))[0];
            toOne.Add(row.PerSecond / one);
            toNew.Add(row.PerSecond / many);
        }

        Directory.Delete(folder, recursive: true);
        context.Report.Add(
            Name, "PUT 64 MiB, 4 connections / dd conv=fdatasync, new files", "×", toNew, Target.Above(0.7));
        context.Report.Add(Name, "PUT 64 MiB, 4 connections / dd conv=fdatasync, one file", "×", toOne);
    }
}
