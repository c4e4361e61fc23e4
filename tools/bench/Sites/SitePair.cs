using System.Text.Json;
using Ambry.Bench.Cluster;
using Ambry.Bench.Feed;
using Ambry.Bench.S3;

namespace Ambry.Bench.Sites;

/// <summary>Two processes in one group. Clients write at the near one, and the far one's feed shows arrivals.</summary>
internal sealed record SitePair(SingleNode Near, SingleNode Far)
{
    private static readonly TimeSpan ArrivalLimit = TimeSpan.FromSeconds(60);

    /// <param name="side">See <see cref="SlowLink.Open"/>.</param>
    public static Task<SingleNode> StartAsync(S3Context context, SlowLink link, int side, CancellationToken token)
    {
        int port = LocalCluster.FreePort();
        string[] options =
            ["--site-listen", $"127.0.0.1:{port}", "--site-address", $"127.0.0.1:{link.Open(side, port)}"];
        return SingleNode.StartAsync(context.Binary, context.NewFolder($"site{side}"), token, options);
    }

    /// <summary>Returns once a first object has arrived.</summary>
    public async Task JoinAsync(CancellationToken token)
    {
        await Buckets.CreateAsync(Near.Target, S3Context.Bucket, token);
        var added = JsonElement.Parse(await PostAsync(Near, "/sites/peers/far", null, token));
        var invitation = JsonContent.Create(new { invitation = added.GetProperty("invitation").GetString() });
        await PostAsync(Far, "/sites/join", invitation, token);
        var arrived = await WatchAsync("first", 1, token);
        await Filling.PutAsync(Near.Target, [Names.Of("first", 0)], [0], token);
        await arrived;
    }

    /// <summary>
    /// Starts to read the far site's feed. The inner task returns the timestamp at which each path appeared there.
    /// </summary>
    /// <param name="kind">As for <see cref="Names.Of"/>.</param>
    public async Task<Task<Dictionary<string, long>>> WatchAsync(string kind, int count, CancellationToken token)
    {
        var admin = new FeedAdmin(Far.Admin);
        string head = (await admin.GetStatusAsync(token)).Cursor;
        var lines = await admin.OpenAsync($"cursor={head}&follow=true&prefix={kind}/", token);
        return Task.Run(ReadAsync, token);

        async Task<Dictionary<string, long>> ReadAsync()
        {
            using (admin)
            using (lines)
            {
                var arrivals = new Dictionary<string, long>();
                long last = TimeProvider.System.GetTimestamp();
                while (arrivals.Count < count)
                {
                    // The stream has a cursor every second, so the limit is checked.
                    if (await lines.ReadLineAsync(token) is not { } line
                        || TimeProvider.System.GetElapsedTime(last) > ArrivalLimit)
                    {
                        throw new InvalidOperationException($"Only {arrivals.Count} of {count} objects have arrived.");
                    }

                    using var record = JsonDocument.Parse(line);
                    if (record.RootElement.GetProperty("kind").ValueEquals("added"))
                    {
                        last = TimeProvider.System.GetTimestamp();
                        arrivals.TryAdd($"/{S3Context.Bucket}/{record.RootElement.GetProperty("key")}", last);
                    }
                }

                return arrivals;
            }
        }
    }

    private static async Task<string> PostAsync(
        SingleNode node, string path, HttpContent? body, CancellationToken token)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var answer = await http.PostAsync(new Uri(node.Admin, path), body, token);
        string text = await answer.Content.ReadAsStringAsync(token);
        return answer.IsSuccessStatusCode
            ? text
            : throw new InvalidOperationException($"POST {path}: {(int)answer.StatusCode} {text}");
    }
}
