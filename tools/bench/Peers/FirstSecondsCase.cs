using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>
/// Compares small PUTs in the first seconds of a new store with those of a store that has been under load. Each round
/// starts a new store, and then measures the warm one.
/// </summary>
internal sealed class FirstSecondsCase : IS3Case
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(4);

    private delegate Task<Server> Start(ServerGroup group, CancellationToken token);

    public string Name => "first";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        foreach (var (name, binary) in context.Builds)
        {
            await MeasureAsync(context, (group, stop) => group.StartOneAsync(name, binary, stop), token);
            await MeasureAsync(context, (group, stop) => group.StartNodesAsync(name, binary, stop), token);
        }
    }

    private static async Task<LoadRow> LoadAsync(
        S3Context context, Server server, TimeSpan length, CancellationToken token)
    {
        var (load, once) = (Comparison.SmallPuts, context with { Rounds = 1, Loads = [], Length = length });
        return (await S3Loads.RunAsync(once, load.Shape, load.Asks, token, server.Subject))[0];
    }

    private async Task MeasureAsync(S3Context context, Start start, CancellationToken token)
    {
        await using var lasting = new ServerGroup(context);
        var warm = await start(lasting, token);

        // Each process of a cluster compiles its own code on the same cores.
        var load = await LoadAsync(context, warm, context.WarmUp * (warm.Nodes.Length == 0 ? 1.5 : 3), token);
        var early = new LoadRow($"{load.Load}, the first {First.TotalSeconds} s", warm.Name, load.Connections);
        var late = new LoadRow($"{load.Load}, warm", warm.Name, load.Connections);
        for (int round = 0; round < context.Rounds; round++)
        {
            await using (var group = new ServerGroup(context))
            {
                early.Samples.AddRange((await LoadAsync(context, await start(group, token), First, token)).Samples);
            }

            late.Samples.AddRange((await LoadAsync(context, warm, First, token)).Samples);
        }

        context.Loads.AddRange([early, late]);
        context.Report.Add(
            Name, $"{early.Load} / warm: {warm.Name}", "×", Comparison.Ratios(early, late), Target.Above(0.7));
    }
}
