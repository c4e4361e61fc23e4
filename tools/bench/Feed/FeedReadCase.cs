using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.MetadataStore;
using Ambry.Bench.S3;

namespace Ambry.Bench.Feed;

/// <summary>The rate of one reader of the HTTP stream, and the delay of a reader that waits at the head.</summary>
internal sealed class FeedReadCase : IS3Case
{
    private const int WaitsPerRound = 200;

    private static readonly byte[] Content = S3Loads.Content(100);

    public string Name => "read";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var node = await context.StartAsync("read", token);
        using var admin = new FeedAdmin(node.Admin);
        await admin.EnableAsync(token);
        await Filling.PutAsync(
            node.Target, Enumerable.Range(0, context.Keys).Select(number => Names.Of("fed", number)), Content, token);

        var rates = new List<double>();
        for (int round = 0; round <= context.Rounds; round++)
        {
            long begun = TimeProvider.System.GetTimestamp();
            using var lines = await admin.OpenAsync("cursor=oldest&follow=false", token);
            int records = 0;
            while (await TryReadRecordAsync(lines, token))
            {
                records++;
            }

            rates.Add(records >= context.Keys
                ? records / TimeProvider.System.GetElapsedTime(begun).TotalSeconds
                : throw new InvalidOperationException($"The feed has {records} records for {context.Keys} PUTs."));
        }

        // The first round warms up.
        context.Report.Add(Name, "one reader", "records/s", rates.Skip(1), Target.Above(50_000));
        var waits = await MeasureWaitsAsync(node, admin, context.Rounds * WaitsPerRound, token);
        context.Report.Add(Name, "from a PUT to its record, p50", "ms", [waits.At(0.5)]);
        context.Report.Add(Name, "from a PUT to its record, p99", "ms", [waits.At(0.99)], Target.Below(50));
    }

    private static async Task<Waits> MeasureWaitsAsync(
        SingleNode node, FeedAdmin admin, int count, CancellationToken token)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var signer = new UrlSigner(node.Target, TimeProvider.System.GetUtcNow());
        string head = (await admin.GetStatusAsync(token)).Cursor;
        using var lines = await admin.OpenAsync($"cursor={head}&follow=true", token);
        var waits = new Waits();
        for (int number = 0; number < count; number++)
        {
            // The pause lets the reader return to waiting.
            await Task.Delay(TimeSpan.FromMilliseconds(5), token);
            var url = new Uri(node.Target.Endpoint, signer.Sign("PUT", Names.Of("awaited", number), ""));
            long begun = TimeProvider.System.GetTimestamp();
            using var answer = await http.PutAsync(url, new ByteArrayContent(Content), token);
            answer.EnsureSuccessStatusCode();
            waits.Add(await TryReadRecordAsync(lines, token).AsTask().WaitAsync(TimeSpan.FromSeconds(30), token)
                ? TimeProvider.System.GetElapsedTime(begun)
                : throw new InvalidOperationException("The stream ended before a record."));
        }

        return waits;
    }

    /// <summary>Skips the lines that hold only a cursor. Returns false at the end of the stream.</summary>
    private static async ValueTask<bool> TryReadRecordAsync(StreamReader lines, CancellationToken token)
    {
        while (await lines.ReadLineAsync(token) is { } line)
        {
            if (line.Contains("\"sequencer\"", StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
