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

        List<(double First, double Later)> rounds = [];
        var once = context with { Rounds = 1, Loads = [], Length = context.WarmUp };
        for (int round = 0; round < context.Rounds; round++)
        {
            await using var node = await SingleNode.StartAsync(context.Binary, folder, token);
            var first = await S3Loads.RunAsync(once, load.Shape, load.Asks, token, context.Measured(node));
            var later = await S3Loads.RunAsync(once, load.Shape, load.Asks, token, context.Measured(node));
            rounds.Add((first[0].PerSecond, later[0].PerSecond));
            await node.StopAsync("TERM");
        }

        string early = $"{load.Shape.Name}, the first {context.WarmUp.TotalSeconds} s";
        context.Report.Add(name, early, "/s", rounds.Select(round => round.First));
        context.Report.Add(
            name, $"{early} / the next", "×", rounds.Select(round => round.First / round.Later), Target.Above(0.8));
    }
}
