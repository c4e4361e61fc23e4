using System.Text.Json.Nodes;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.Peers;
using Ambry.Bench.S3;

namespace Ambry.Bench.DiskSets;

/// <summary>Six delayed disks with none, two and three fast ones, against six fast disks.</summary>
/// <param name="isCooling">Compares each set during a flush with itself instead.</param>
internal sealed class TiersCase(bool isCooling) : IS3Case
{
    private const int CoolingMebibytesPerSecond = 32;

    private static readonly ComparedLoad[] Loads = [Comparison.SmallPuts, Comparison.Gets.First(), Comparison.List];

    public string Name => isCooling ? "cooling" : "tiers";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        if (isCooling)
        {
            await CompareWhileCoolingAsync(context, Three, token);
            await CompareWhileCoolingAsync(context, Two, token);
            return;
        }

        await using var fast = new Set(context, "all fast", "ssd{1...6}");
        await using var slow = new Set(context, "all slow", "hdd{1...6}");
        await using var two = Two(context);
        await using var three = Three(context);
        Set[] sets = [fast, slow, two, three];
        await Task.WhenAll(sets.Select(set => set.Server.CreateBucketAsync(token)));
        await Task.WhenAll(sets.Select(set => set.FillAsync(token)));
        foreach (ComparedLoad load in Loads)
        {
            foreach (Set set in sets)
            {
                await Comparison.OptimizeAsync(context, load, set.Subject, token);
            }

            var rows = await Comparison.RunAsync(context, load, [.. sets.Select(set => set.Subject)], token);
            foreach (LoadRow row in rows.Skip(1))
            {
                Target? target = row == rows[1] ? null : Target.Above(0.8);
                string figure = $"{row.Load}: {row.Server} / all fast";
                context.Report.Add(Name, figure, "×", Comparison.Ratios(row, rows[0]), target);
            }
        }
    }

    private static Set Two(S3Context context) =>
        new(context, "two SSDs", "hdd{1...6}", "--fast=ssd{1...2}", "--tier-fast-majority");

    private static Set Three(S3Context context) => new(context, "three SSDs", "hdd{1...6}", "--fast=ssd{1...3}");

    /// <summary>A second server would share the processors with the cooling, so the set is its own measure.</summary>
    private async Task CompareWhileCoolingAsync(S3Context context, Func<S3Context, Set> start, CancellationToken token)
    {
        await using Set set = start(context);
        await set.Server.CreateBucketAsync(token);
        await set.FillAsync(token);
        foreach (ComparedLoad load in Loads)
        {
            await Comparison.OptimizeAsync(context, load, set.Subject, token);
        }

        double seconds = (Loads.Length * context.Rounds * context.Length.TotalSeconds) + 20;
        var large = new ObjectSet("4 MiB", 4 << 20, (int)seconds * CoolingMebibytesPerSecond / 4, 2, OfNginx: 0);
        await Filling.PutAsync(set.Server.Target, large.Paths, S3Loads.Content(large.Bytes), token, large.Connections);
        List<LoadRow> resting = await MeasureAsync();
        await set.AskAsync(HttpMethod.Post, "/tiers/flush", token);
        await set.UntilAsync(status => (int?)status["progress"]?["conversions"] > 0, token);
        await set.FillAsync(token);
        foreach ((LoadRow row, LoadRow before) in (await MeasureAsync()).Zip(resting))
        {
            string figure = $"{row.Load}: {row.Server}, cooling / at rest";
            context.Report.Add(Name, figure, "×", Comparison.Ratios(row, before), Target.Above(0.7));
        }

        if ((await set.AskAsync(HttpMethod.Get, "/status", token))["progress"] is null)
        {
            throw new InvalidOperationException("The cooling ended before the loads did.");
        }

        async Task<List<LoadRow>> MeasureAsync()
        {
            List<LoadRow> rows = [];
            foreach (ComparedLoad load in Loads)
            {
                rows.AddRange(await S3Loads.RunAsync(context, load.Shape, load.Asks, token, set.Subject));
            }

            return rows;
        }
    }

    private sealed class Set : IAsyncDisposable
    {
        private readonly HttpClient _admin = new(new SocketsHttpHandler { UseProxy = false });
        private readonly string _name;
        private readonly string _folder;

        public Set(S3Context context, string name, params string[] line)
        {
            (_name, _folder) = (name, context.NewFolder(name.Replace(' ', '-')));
            string admin = $"127.0.0.1:{LocalCluster.FreePort()}";
            _admin.BaseAddress = new Uri($"http://{admin}");
            Server = Minio.Start(
                Path.Combine(AppContext.BaseDirectory, "bench"),
                _folder,
                LocalCluster.FreePort(),
                [.. line, "--console-address", admin, "--tier-rate", $"{CoolingMebibytesPerSecond}MiB"]);
        }

        public PeerProcess Server { get; }

        public Subject Subject => new(
            _name, Server.Target.Endpoint, Server.ProcessId, new(Server.Target, TimeProvider.System.GetUtcNow()));

        /// <summary>Writes the objects that are read, once they go to the fast disks.</summary>
        public async Task FillAsync(CancellationToken token)
        {
            ObjectSet small = Comparison.Stored[0];
            await UntilAsync(status => (bool?)status["tiers"]?["takesSmall"] != false, token);
            await Task.Delay(TimeSpan.FromSeconds(3), token);
            await Filling.PutAsync(Server.Target, small.Paths, S3Loads.Content(small.Bytes), token);
        }

        public async Task UntilAsync(Func<JsonNode, bool> holds, CancellationToken token)
        {
            for (int left = 600; await AskAsync(HttpMethod.Get, "/status", token) is var now && !holds(now); left--)
            {
                if (left == 0)
                {
                    throw new InvalidOperationException($"{_name}: {now["findings"]}");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(500), token);
            }
        }

        public async Task<JsonNode> AskAsync(HttpMethod method, string path, CancellationToken token)
        {
            string file = Path.Combine(Directory.GetDirectories(_folder, "??d1")[0], "admin-token");
            using var request = new HttpRequestMessage(method, path);
            request.Headers.Authorization = new("Bearer", (await File.ReadAllTextAsync(file, token)).Trim());
            using HttpResponseMessage answer = await _admin.SendAsync(request, token);
            return JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(token))!;
        }

        public async ValueTask DisposeAsync()
        {
            await Server.DisposeAsync();
            _admin.Dispose();
            Directory.Delete(_folder, recursive: true);
        }
    }
}
