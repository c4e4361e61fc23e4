using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>Compares the listings of a process's first seconds, before its code is optimized, with later ones.
/// </summary>
internal static class FirstListings
{
    public static async Task MeasureAsync(S3Context context, string name, CancellationToken token)
    {
        var (load, listed, folder) = (Comparison.List, Comparison.Stored[0], context.NewFolder("first"));
        await using (var filled = await context.StartAsync("first", token))
        {
            await Filling.PutAsync(filled.Target, listed.Paths, S3Loads.Content(listed.Bytes), token);
            await filled.StopAsync("TERM");
        }

        var (shape, seconds) = (load.Shape, context.WarmUp.TotalSeconds);
        var early = new LoadRow($"{shape.Name}, the first {seconds} s", "ambry", shape.Connections);
        var late = new LoadRow($"{shape.Name}, the next {seconds} s", "ambry", shape.Connections);
        var once = context with { Rounds = 1, Loads = [], Length = context.WarmUp };
        for (int round = 0; round < context.Rounds; round++)
        {
            await using var node = await SingleNode.StartAsync(context.Binary, folder, token);
            var first = await S3Loads.RunAsync(once, load.Shape, load.Asks, token, context.Measured(node));
            var later = await S3Loads.RunAsync(once, load.Shape, load.Asks, token, context.Measured(node));
            early.Samples.AddRange(first[0].Samples);
            late.Samples.AddRange(later[0].Samples);
            await node.StopAsync("TERM");
        }

        context.Loads.AddRange([early, late]);
        context.Report.Add(name, early.Load, "/s", early.Samples.Select(sample => sample.Result.PerSecond));
        context.Report.Add(name, $"{early.Load} / the next", "×", Comparison.Ratios(early, late), Target.Above(0.8));
    }
}
