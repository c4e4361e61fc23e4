using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Growth;

/// <summary>
/// A bucket of many small objects beside one with a tenth of them, each in its own process, in alternating rounds.
/// </summary>
internal sealed class KeysCase : IS3Case
{
    private const string Folder = "keys";
    private const int BodyBytes = 100;

    /// <summary>So many different keys that a round finds few of them cached by the one before.</summary>
    private const int Asked = 100_000;

    public string Name => "keys";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        int[] sizes = [context.Keys / 10, context.Keys];
        await using var small = await FillAsync(context, sizes[0], token);
        await using var large = await FillAsync(context, sizes[1], token);
        Store[] stores = [new(sizes[0], small), new(sizes[1], large)];
        await CompareAsync(context, stores, new("LIST 1,000 after a random key", 1), Listing.PageAfter, token);
        await CompareAsync(context, stores, new("GET of a random key", 32), path => new Ask("GET", path), token);
        var overwrites = new LoadShape("PUT over a random key", 32, BodyBytes);
        await CompareAsync(context, stores, overwrites, path => new Ask("PUT", path), token);
        foreach (var store in stores)
        {
            await RunAsync(context, store, overwrites, path => new Ask("PUT", path), context.Rounds + 1, token);
            double resident = ProcessUse.Of(store.Node.ProcessId).ResidentMebibytes;
            await store.Node.StopAsync("KILL");
            context.Report.Add(Name, $"{store.Keys:N0} keys, resident under load", "MiB", [resident]);
            await RestartAsync(context, store.Keys, token);
        }
    }

    private static async Task<LoadRow> RunAsync(
        S3Context context, Store store, LoadShape load, Func<string, Ask> askFor, int seed, CancellationToken token)
    {
        var random = new Random(HashOf(load.Name) + seed);
        var asks = Enumerable.Range(0, Math.Min(Asked, store.Keys))
            .Select(_ => askFor(Names.Of(Folder, random.Next(store.Keys - 1000))));
        var subject = context.Measured(store.Node) with { Name = $"{store.Keys:N0} keys" };
        return (await S3Loads.RunAsync(context with { Rounds = 1, Loads = [] }, load, [.. asks], token, subject))[0];
    }

    private static int HashOf(string name) => name.Sum(letter => letter) * 1000;

    private async Task<SingleNode> FillAsync(S3Context context, int keys, CancellationToken token)
    {
        var node = await context.StartAsync($"{Name}-{keys}", token);
        try
        {
            long start = TimeProvider.System.GetTimestamp();
            var paths = Enumerable.Range(0, keys).Select(number => Names.Of(Folder, number));
            await Filling.PutAsync(node.Target, paths, S3Loads.Content(BodyBytes), token, connections: 256);
            double seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            context.Report.Add(Name, $"{keys:N0} keys, put one by one", "/s", [keys / seconds]);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>The first round warms the servers up and is not counted.</summary>
    private async Task CompareAsync(
        S3Context context, Store[] stores, LoadShape load, Func<string, Ask> askFor, CancellationToken token)
    {
        LoadRow[] rows = [.. stores.Select(store => new LoadRow(load.Name, $"{store.Keys:N0} keys", load.Connections))];
        for (int round = 0; round <= context.Rounds; round++)
        {
            for (int i = 0; i < stores.Length; i++)
            {
                var row = await RunAsync(context, stores[i], load, askFor, round, token);
                rows[i].Samples.AddRange(round == 0 ? [] : row.Samples);
            }
        }

        context.Loads.AddRange(rows);
        context.Report.Add(
            Name, $"{load.Name}, {rows[1].Server} / {rows[0].Server}", "×", Comparison.Ratios(rows[1], rows[0]));
    }

    private async Task RestartAsync(S3Context context, int keys, CancellationToken token)
    {
        await using var node = await SingleNode.StartAsync(context.Binary, context.NewFolder($"{Name}-{keys}"), token);
        context.Report.Add(Name, $"{keys:N0} keys, start after kill -9", "s", [node.Start.TotalSeconds]);
        long start = TimeProvider.System.GetTimestamp();
        int listed = await Listing.CountAsync(node.Target, S3Context.Bucket, token);
        double seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        context.Report.Add(Name, $"{keys:N0} keys, listed in full then", "/s", [listed / seconds]);
        context.Report.Add(Name, $"{keys:N0} keys, lost or added", "keys", [Math.Abs(keys - listed)], Target.Below(1));
    }

    private sealed record Store(int Keys, SingleNode Node);
}
