using System.Text;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.MetadataStore;
using Ambry.Bench.S3;
using Ambry.Metadata;

namespace Ambry.Bench.Growth;

/// <summary>
/// A bucket of many small objects beside one with a tenth of them, each in its own process.
/// </summary>
/// <param name="kept">A folder that keeps the stores between runs; null for new ones.</param>
/// <param name="isSynthetic">All keys share one blob, so the stores fill quickly and differ only in metadata.</param>
internal sealed class KeysCase(string? kept = null, bool isSynthetic = false) : IS3Case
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
        LoadRow[] rows =
            [await OverwriteAsync(context, stores[0], token), await OverwriteAsync(context, stores[1], token)];
        Report(context, rows);
        double[] requests = [.. rows.Select(row => row.Samples.Sum(sample => sample.Result.Requests))];
        context.Report.Add(Name, "the same over all rounds", "×", [requests[1] / requests[0]], Target.Above(0.8));
    }

    private async Task<LoadRow> RunAsync(
        S3Context context, Store store, LoadShape load, Func<string, Ask> askFor, int seed, CancellationToken token)
    {
        if (isSynthetic)
        {
            await CacheShardsAsync(FolderOf(context, store.Keys), token);
        }

        var random = new Random(HashOf(load.Name) + seed);
        var asks = Enumerable.Range(0, Math.Min(Asked, store.Keys))
            .Select(_ => askFor(Names.Of(Folder, random.Next(store.Keys - 1000))));
        var subject = context.Measured(store.Node) with { Name = $"{store.Keys:N0} keys" };
        return (await S3Loads.RunAsync(context with { Rounds = 1, Loads = [] }, load, [.. asks], token, subject))[0];
    }

    /// <summary>After a start, compaction scans the whole index once. Waits for ten minutes at most.</summary>
    private static async Task WaitUntilIdleAsync(SingleNode node, CancellationToken token)
    {
        var (step, used) = (TimeSpan.FromSeconds(2), TimeSpan.MaxValue);
        for (int turn = 0; turn < 300 && used > step / 5; turn++)
        {
            var before = ProcessUse.Of(node.ProcessId).Processor;
            await Task.Delay(step, token);
            used = ProcessUse.Of(node.ProcessId).Processor - before;
        }
    }

    /// <summary>A warm-up brings only the smaller store into the kernel's cache.</summary>
    private static async Task CacheShardsAsync(string folder, CancellationToken token)
    {
        foreach (string path in Directory.EnumerateFiles(folder, "shard.db", SearchOption.AllDirectories))
        {
            await using var file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            await file.CopyToAsync(Stream.Null, 1 << 20, token);
        }
    }

    private static async Task CopyFirstKeyAsync(string folder, int keys, CancellationToken token)
    {
        BucketRecord bucket;
        ObjectVersion first;
        await using (var member = await SingleMember.OpenAsync(folder, shards: 1, TimeProvider.System, token))
        {
            bucket = (await member.Store.ListBucketsAsync(token))[0];
            first = (await member.Store.FindObjectAsync(bucket, KeyOf(0), token)).Version!;
        }

        await SyntheticStore.AddAsync(folder, bucket, Enumerable.Range(1, keys - 1).Select(KeyOf), first, token);

        static ObjectKey KeyOf(int number) => new(Encoding.UTF8.GetBytes(Names.Of(Folder, number).Split('/', 3)[2]));
    }

    private static int HashOf(string name) => name.Sum(letter => letter) * 1000;

    /// <summary>
    /// A flush follows its writes by up to a minute. So the rounds are long and do not alternate, and the store is
    /// gone before the next one begins.
    /// </summary>
    private async Task<LoadRow> OverwriteAsync(S3Context context, Store store, CancellationToken token)
    {
        var load = new LoadShape("PUT over a random key", 32, BodyBytes);
        var all = new LoadRow(load.Name, $"{store.Keys:N0} keys", load.Connections);
        var timed = context with { Length = context.WarmUp * 4 / 3 };
        for (int round = 0; round <= context.Rounds; round++)
        {
            var row = await RunAsync(timed, store, load, path => new Ask("PUT", path), round, token);
            all.Samples.AddRange(round == 0 ? [] : row.Samples);
        }

        double resident = ProcessUse.Of(store.Node.ProcessId).ResidentMebibytes;
        await store.Node.StopAsync("KILL");
        context.Report.Add(Name, $"{store.Keys:N0} keys, resident under load", "MiB", [resident]);
        await RestartAsync(context, store.Keys, token);
        return all;
    }

    private string FolderOf(S3Context context, int keys) => Path.Combine(kept ?? context.Folder, $"{Name}-{keys}");

    private async Task<SingleNode> StartAsync(S3Context context, int keys, CancellationToken token)
    {
        var node = await SingleNode.StartAsync(context.Binary, FolderOf(context, keys), token);
        node.KeepsFolder = kept is not null;
        return node;
    }

    private async Task<SingleNode> FillAsync(S3Context context, int keys, CancellationToken token)
    {
        var node = await StartAsync(context, keys, token);
        string mark = $"{FolderOf(context, keys)}.filled";
        try
        {
            if (File.Exists(mark))
            {
                await WaitUntilIdleAsync(node, token);
                return node;
            }

            await Buckets.CreateAsync(node.Target, S3Context.Bucket, token);
            if (isSynthetic)
            {
                await Filling.PutAsync(node.Target, [Names.Of(Folder, 0)], S3Loads.Content(BodyBytes), token);
                await node.StopAsync("TERM");
                await CopyFirstKeyAsync(FolderOf(context, keys), keys, token);
                return await StartAsync(context, keys, token);
            }

            long start = TimeProvider.System.GetTimestamp();
            var paths = Enumerable.Range(0, keys).Select(number => Names.Of(Folder, number));
            await Filling.PutAsync(node.Target, paths, S3Loads.Content(BodyBytes), token, connections: 256);
            double seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            context.Report.Add(Name, $"{keys:N0} keys, put one by one", "/s", [keys / seconds]);
            await File.WriteAllTextAsync(mark, "", token);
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
                var timed = round == 0 && load.Connections > 1 ? context with { Length = context.WarmUp } : context;
                var row = await RunAsync(timed, stores[i], load, askFor, round, token);
                rows[i].Samples.AddRange(round == 0 ? [] : row.Samples);
            }
        }

        Report(context, rows);
    }

    private void Report(S3Context context, LoadRow[] rows)
    {
        context.Loads.AddRange(rows);
        string figure = $"{rows[0].Load}, {rows[1].Server} / {rows[0].Server}";
        context.Report.Add(Name, figure, "×", Comparison.Ratios(rows[1], rows[0]), Target.Above(0.8));
    }

    private async Task RestartAsync(S3Context context, int keys, CancellationToken token)
    {
        await using var node = await StartAsync(context, keys, token);
        context.Report.Add(Name, $"{keys:N0} keys, start after kill -9", "s", [node.Start.TotalSeconds]);
        long start = TimeProvider.System.GetTimestamp();
        int listed = await Listing.CountAsync(node.Target, S3Context.Bucket, token);
        double seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        context.Report.Add(Name, $"{keys:N0} keys, listed in full then", "/s", [listed / seconds]);
        context.Report.Add(Name, $"{keys:N0} keys, lost or added", "keys", [Math.Abs(keys - listed)], Target.Below(1));
    }

    private sealed record Store(int Keys, SingleNode Node);
}
