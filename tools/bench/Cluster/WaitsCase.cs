using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Ambry.Bench.Engine;

namespace Ambry.Bench.Cluster;

/// <summary>How long clients wait after a node has failed, and for a change of an access key.</summary>
internal sealed class WaitsCase : IClusterCase
{
    private const string Bucket = "waits";

    /// <summary>Enough to have a key in every shard, and so in one that the failed node led.</summary>
    private const int Keys = 64;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(20);

    /// <summary>A client's timeout, which ends a request that the gateway has sent to a hanging node.</summary>
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromSeconds(1);

    public string Name => "waits";

    public async Task RunAsync(ClusterContext context, CancellationToken token)
    {
        await using var cluster = await LocalCluster.StartAsync(context.Repository, context.NewFolder(Name), 3, token);
        using var http = new HttpClient(cluster.Target.CreateHandler());
        await Buckets.CreateAsync(cluster.Target, Bucket, token);
        await TimeWritesAsync(http, cluster.Target, token);
        List<double> keys = [], hangs = [], kills = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            keys.AddRange(await TimeKeyAsync(http, cluster, token));

            string node = await cluster.FindLeaderAsync(http, token);
            await cluster.SignalAsync(node, "STOP", token);
            try
            {
                hangs.Add(await TimeWritesAsync(http, cluster.Target, token));
            }
            finally
            {
                await cluster.SignalAsync(node, "CONT", CancellationToken.None);
            }

            await Task.Delay(context.Length, token);
            node = await cluster.FindLeaderAsync(http, token);
            await cluster.SignalAsync(node, "KILL", token);
            kills.Add(await TimeWritesAsync(http, cluster.Target, token));
            await cluster.StartNodeAsync(node, token);
            await Task.Delay(context.Length, token);
        }

        context.Report.Add(Name, "a new or disabled key takes effect", "s", keys, Target.Below(1));
        context.Report.Add(Name, "all shards write after a leader hangs", "s", hangs, Target.Below(3));
        context.Report.Add(Name, "all shards write after a leader is killed", "s", kills, Target.Below(3));
    }

    private static async Task<double> TimeWritesAsync(HttpClient http, S3Target target, CancellationToken token) =>
        (await Task.WhenAll(Enumerable.Range(0, Keys).Select(
            key => TimeAsync(http, target, HttpMethod.Put, $"/{Bucket}/{key}", HttpStatusCode.OK, token)))).Max();

    private static async Task<double[]> TimeKeyAsync(HttpClient http, LocalCluster cluster, CancellationToken token)
    {
        using var created = await http.PostAsJsonAsync(new Uri(cluster.Admin, "/credentials"), new object(), token);
        var key = await created.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(token);
        S3Target user = cluster.Target with
        {
            AccessKey = key.GetProperty("accessKey").GetString()!,
            SecretKey = key.GetProperty("secretKey").GetString()!,
        };
        double accepted = await TimeAsync(http, user, HttpMethod.Get, "/", HttpStatusCode.OK, token);
        using var disabled =
            await http.PostAsync(new Uri(cluster.Admin, $"/credentials/{user.AccessKey}/disable"), null, token);
        disabled.EnsureSuccessStatusCode();
        return [accepted, await TimeAsync(http, user, HttpMethod.Get, "/", HttpStatusCode.Forbidden, token)];
    }

    /// <summary>Repeats a request, and returns the seconds until it has the wanted status.</summary>
    private static async Task<double> TimeAsync(
        HttpClient http, S3Target s3, HttpMethod method, string path, HttpStatusCode wanted, CancellationToken token)
    {
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < Limit)
        {
            using var request = new HttpRequestMessage(method, new Uri(s3.Endpoint, path));
            request.Content = method == HttpMethod.Put ? new StringContent(path) : null;
            s3.ToSigner().Sign(request, path, "", TimeProvider.System.GetUtcNow());
            if (await StatusOfAsync(http, request, token) == wanted)
            {
                return clock.Elapsed.TotalSeconds;
            }

            await Task.Delay(Again, token);
        }

        throw new InvalidOperationException($"{method} {path} did not return {(int)wanted} within {Limit}.");
    }

    private static async Task<HttpStatusCode?> StatusOfAsync(
        HttpClient http, HttpRequestMessage request, CancellationToken token)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(token);
        attempt.CancelAfter(AttemptLimit);
        try
        {
            using var answer = await http.SendAsync(request, attempt.Token);
            return answer.StatusCode;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
