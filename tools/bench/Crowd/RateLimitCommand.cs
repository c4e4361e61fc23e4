using System.CommandLine;
using System.Net;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Crowd;

/// <summary>`bench rate-limit`: what a client at ten times its rate limit leaves to another one.</summary>
internal static class RateLimitCommand
{
    private const string Case = "rate-limit";
    private const int Excess = 10;

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<string?> Binary = BenchOptions.Binary();
    private static readonly Option<bool> Quick = BenchOptions.Quick();

    private static readonly Option<int> Limit = new("--limit")
    {
        Description = "The hasty client's limit, in downloads of 1 MiB a second.",
        DefaultValueFactory = _ => 100,
    };

    public static Command Create()
    {
        var command = new Command(Case, "A client alone, and beside one at ten times its rate limit.")
        {
            Dir, Binary, Quick, Limit,
        };
        command.SetAction(async (parsed, token) =>
        {
            string folder = Path.Combine(parsed.GetValue(Dir)!, $"bench-rates-{Environment.ProcessId}");
            string binary = Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf("."));
            await using var node = await SingleNode.StartAsync(binary, Path.GetFullPath(folder), token);
            (await RunAsync(node, parsed.GetValue(Limit), parsed.GetValue(Quick) ? 1 : 15, token)).Print(Console.Out);
            return 0;
        });
        return command;
    }

    private static async Task<Report> RunAsync(SingleNode node, int limit, int rounds, CancellationToken token)
    {
        using var http = new HttpClient(node.Target.CreateHandler());
        await Buckets.CreateAsync(node.Target, "rates", token);
        await Filling.PutAsync(node.Target, ["/rates/a"], new byte[1 << 20], token);
        Uri other = await AddAsync("other-key"), hasty = await AddAsync("hasty-key"), free = await AddAsync("free-key");
        await PostAsync("/rate-limits", new { scope = "key", name = "hasty-key", requests = limit });

        // The three loads take turns, so that a change in the machine's speed affects them alike.
        List<(Rates Alone, Rates Limited, Rates Free)> all = [];
        for (int round = -Math.Min(rounds, 2); round < rounds; round++)
        {
            var alone = await MeasureAsync(http, other, hasty, perSecond: 0, token);
            await SpendBurstAsync(http, hasty, token);
            var limited = await MeasureAsync(http, other, hasty, Excess * limit, token);
            all.Add((alone, limited, await MeasureAsync(http, other, free, Excess * limit, token)));
        }

        all = all[^rounds..];
        var report = new Report();
        report.Add(Case, "other client alone", "/s", all.Select(one => one.Alone.Other));
        report.Add(Case, "hasty client, sent", "/s", all.Select(one => one.Limited.Sent));
        report.Add(Case, "hasty client, served", "/s", all.Select(one => one.Limited.Served));
        var ratios = all.Select(one => one.Limited.Other / one.Alone.Other);
        report.Add(Case, "other client, beside it / alone", "ratio", ratios, Target.Above(0.8));
        report.Add(Case, "the same without the limit", "ratio", all.Select(one => one.Free.Other / one.Alone.Other));
        return report;

        async Task PostAsync(string path, object body) =>
            (await http.PostAsJsonAsync(new Uri(node.Admin, path), body, token)).EnsureSuccessStatusCode().Dispose();

        async Task<Uri> AddAsync(string accessKey)
        {
            await PostAsync("/credentials", new { accessKey, secretKey = node.Target.SecretKey });
            var signer = new UrlSigner(node.Target with { AccessKey = accessKey }, TimeProvider.System.GetUtcNow());
            return new Uri(node.Target.Endpoint, signer.Sign("GET", "/rates/a", ""));
        }
    }

    /// <summary>A client that is always too fast saves nothing up, but this one pauses between its rounds.</summary>
    private static async Task SpendBurstAsync(HttpClient http, Uri url, CancellationToken token)
    {
        for (int sent = 0, refused = 0; refused < 10 && sent < 10_000; sent++)
        {
            refused += await GetAsync(http, url, token) ? 0 : 1;
        }
    }

    /// <summary>The other client uses four connections. The hasty one keeps its pace whatever the answers.</summary>
    private static async Task<Rates> MeasureAsync(
        HttpClient http, Uri other, Uri hasty, int perSecond, CancellationToken token)
    {
        long began = TimeProvider.System.GetTimestamp();
        var counts = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(CountAsync, token)));
        List<Task<bool>> sent = [];
        while (sent.Count < perSecond)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), token);
            while (sent.Count < Math.Min(1, Seconds()) * perSecond)
            {
                sent.Add(GetAsync(http, hasty, token));
            }
        }

        (int done, double seconds) = ((await counts).Sum(), Seconds());
        return new(done / seconds, sent.Count / seconds, (await Task.WhenAll(sent)).Count(one => one) / seconds);

        double Seconds() => TimeProvider.System.GetElapsedTime(began).TotalSeconds;

        async Task<int> CountAsync()
        {
            int count = 0;
            while (Seconds() < 1)
            {
                count += await GetAsync(http, other, token) ? 1 : throw new IOException("The other client got 503.");
            }

            return count;
        }
    }

    /// <summary>False for SlowDown.</summary>
    private static async Task<bool> GetAsync(HttpClient http, Uri url, CancellationToken token)
    {
        using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, token);
        await answer.Content.CopyToAsync(Stream.Null, token);
        return answer.StatusCode != HttpStatusCode.ServiceUnavailable
            && answer.EnsureSuccessStatusCode().IsSuccessStatusCode;
    }

    private readonly record struct Rates(double Other, double Sent, double Served);
}
