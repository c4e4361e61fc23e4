using System.Xml.Linq;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Listings;

/// <summary>Lists and reads 1,000 objects of 1,000 parts each, compared with 1,000 objects without parts.</summary>
internal static class PartsCase
{
    public const string Name = "parts";

    private const int AtOnce = 32;

    public static async Task RunAsync(ListingsContext context, CancellationToken token)
    {
        await using var node = await context.StartAsync(token);
        using var bucket = new BucketClient(node.Target);
        int count = context.IsQuick ? 200 : 1000;
        await Filling.PutAsync(node.Target, [$"/{BucketClient.Name}/small"], new byte[100], token);
        await Filling.PutAsync(node.Target, [$"/{BucketClient.Name}/part"], new byte[5 << 20], token);
        await FillAsync(bucket, count, token);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        double before = ProcessUse.Of(node.ProcessId).ResidentMebibytes;
        var peak = ProcessUse.WatchPeakAsync(node.ProcessId, stop.Token);
        await CompareAsync("listings", HttpMethod.Get, prefix => $"?list-type=2&prefix={prefix}");
        await CompareAsync("listings of versions", HttpMethod.Get, prefix => $"?prefix={prefix}&versions=");
        await stop.CancelAsync();
        context.Report.Add(Name, "resident, more at the peak", "MiB", [await peak - before], Target.Below(95));
        await CompareAsync("HEADs", HttpMethod.Head, prefix => $"{prefix}000000");
        await CompareAsync("GETs of 100 bytes", HttpMethod.Get, prefix => $"{prefix}000000");

        Task CompareAsync(string requests, HttpMethod method, Func<string, string> resource) => context.CompareAsync(
            Name,
            $"{AtOnce} {requests} at once",
            () => bucket.TimeAsync(method, resource("plain"), AtOnce, token),
            () => bucket.TimeAsync(method, resource("large"), AtOnce, token),
            resource("").StartsWith('?') ? Target.Below(2) : null);
    }

    /// <summary>Parts and objects are copies, which share their bytes: real ones would take 5 TiB.</summary>
    private static async Task FillAsync(BucketClient bucket, int count, CancellationToken token)
    {
        var created = await bucket.SendAsync(HttpMethod.Post, "source?uploads=", null, token);
        string upload = Uri.EscapeDataString(created!.Element(BucketClient.S3 + "UploadId")!.Value);
        var parts = new XElement[count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = token };
        await Parallel.ForAsync(0, count, options, async (i, stop) =>
        {
            var part = await bucket.CopyAsync("part", $"source?partNumber={i + 1}&uploadId={upload}", stop);
            string tag = part!.Element(BucketClient.S3 + "ETag")!.Value;
            parts[i] = new XElement("Part", new XElement("PartNumber", i + 1), new XElement("ETag", tag));
        });
        await bucket.SendAsync(
            HttpMethod.Post, $"source?uploadId={upload}", new XElement("CompleteMultipartUpload", parts), token);
        await Parallel.ForAsync(0, count, options, async (i, stop) =>
        {
            // A copy also stores its owning key. Both kinds are copies, so that they differ in their parts alone.
            await bucket.CopyAsync("source", $"large{i:D6}", stop);
            await bucket.CopyAsync("small", $"plain{i:D6}", stop);
        });

        // This fails unless a copy keeps the parts of its source.
        await bucket.SendAsync(HttpMethod.Head, $"large000000?partNumber={count}", null, token);
    }
}
