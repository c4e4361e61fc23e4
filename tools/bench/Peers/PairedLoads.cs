using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>Runs GETs and PUTs on several stores in turn, and reports each Ambry against each other store.</summary>
/// <param name="name">The case.</param>
/// <param name="suffix">Follows the name of each load.</param>
internal sealed class PairedLoads(S3Context context, string name, Subject[] subjects, string suffix = "")
{
    /// <summary>Also lets the runtime optimize the code, which few large requests would take minutes to do.</summary>
    public async Task RunSmallAsync(CancellationToken token)
    {
        await RunAsync(Comparison.SmallPuts with { OfPeers = 1 }, token);
        await RunAsync(Comparison.Gets.First(), token);
    }

    /// <param name="getTarget">The target, as a multiple of a peer's rate.</param>
    public async Task RunLargeAsync(double getTarget, double putTarget, CancellationToken token)
    {
        var gets = Comparison.Gets.Single(load => load.Shape.Name == "GET 1 MiB");
        await RunAsync(gets with { OfPeers = getTarget }, token);
        await RunAsync(Comparison.MiddlePuts with { OfPeers = putTarget }, token);
    }

    public static async Task FillAsync(IEnumerable<Server> servers, CancellationToken token)
    {
        foreach (var server in servers)
        {
            foreach (var set in Comparison.Stored.Where(set => set.Size is "4 KiB" or "1 MiB"))
            {
                await Filling.PutAsync(server.Target, set.Paths, S3Loads.Content(set.Bytes), token, connections: 16);
            }
        }
    }

    private static bool IsAmbry(string server) => server.StartsWith("ambry", StringComparison.Ordinal);

    private static bool IsBaseline(string server) => server.StartsWith("baseline", StringComparison.Ordinal);

    private async Task RunAsync(ComparedLoad load, CancellationToken token)
    {
        load = load with { Shape = load.Shape with { Name = load.Shape.Name + suffix } };
        var builds = subjects.Where(one => IsAmbry(one.Name) || IsBaseline(one.Name));
        foreach (var subject in builds.Where(one => one.SdkUser is null))
        {
            await Comparison.OptimizeAsync(context, load, subject, token);
        }

        var rows = await Comparison.RunAsync(context, load, subjects, token);
        foreach (var row in rows.Where(row => IsAmbry(row.Server)))
        {
            foreach (var other in rows.Where(other => !IsAmbry(other.Server)))
            {
                Target? target = IsBaseline(other.Server) ? null : Target.Above(load.OfPeers);
                string figure = $"{row.Load}: {row.Server} / {other.Server}";
                context.Report.Add(name, figure, "×", Comparison.Ratios(row, other), target);
            }
        }
    }
}
