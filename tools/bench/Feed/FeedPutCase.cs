using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Feed;

/// <summary>The rate of small PUTs while the feed is on and is trimmed, beside a process without it.</summary>
internal sealed class FeedPutCase : IS3Case
{
    public string Name => "put";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var off = await context.StartAsync("off", token);
        await using var on = await SingleNode.StartAsync(
            context.Binary, context.NewFolder("on"), token, "--feed-bytes-max", "4MiB");
        await Buckets.CreateAsync(on.Target, S3Context.Bucket, token);
        using var admin = new FeedAdmin(on.Admin);
        await admin.EnableAsync(token);

        var load = Comparison.SmallPuts;
        Subject[] subjects = [context.Measured(off) with { Name = "off" }, context.Measured(on) with { Name = "on" }];
        foreach (var subject in subjects)
        {
            await Comparison.OptimizeAsync(context, load, subject, token);
        }

        var rows = await S3Loads.RunAsync(context, load.Shape, load.Asks, token, subjects);
        context.Report.Add(Name, "PUT 4 KiB, on / off", "×", Comparison.Ratios(rows[1], rows[0]), Target.Above(0.97));
        context.Report.Add(
            Name,
            "processor time, on / off",
            "×",
            rows[1].Samples.Zip(rows[0].Samples, (with, without) => with.Processor / without.Processor));

        // Failed requests, or a feed that is never trimmed, would look cheap.
        double errors = rows.SelectMany(row => row.Samples).Sum(sample => (double)sample.Result.Errors);
        context.Report.Add(Name, "failed requests", "requests", [errors], Target.Below(1));
        long puts = rows[1].Samples.Sum(sample => sample.Result.Requests);
        long kept = (await admin.GetStatusAsync(token)).Records;
        context.Report.Note($"The feed keeps {kept:N0} records after a warm-up and {puts:N0} measured PUTs.");
    }
}
