using Ambry.Bench.S3;

namespace Ambry.Bench.Listings;

/// <summary>Compares listing 1,000 objects after 200,000 delete markers and after none.</summary>
internal static class MarkersCase
{
    public const string Name = "markers";

    public static async Task RunAsync(ListingsContext context, CancellationToken token)
    {
        await using (var filled = await context.StartAsync(token))
        {
            using var versioned = new BucketClient(filled.Target);
            await versioned.EnableVersioningAsync(token);
            (int objects, int markers) = context.IsQuick ? (20, 500) : (1000, 200_000);
            await Filling.PutAsync(filled.Target, ListingsContext.Paths("plain-live", objects), [1], token);
            await Filling.PutAsync(filled.Target, ListingsContext.Paths("mixed-live", objects), [1], token);
            await Filling.DeleteAsync(filled.Target, ListingsContext.Paths("mixed-gone", markers), token);

            // The case measures old markers: a stop flushes them and empties the caches.
            await filled.StopAsync("TERM");
        }

        await using var node = await context.StartAsync(token);
        using var bucket = new BucketClient(node.Target);
        context.Report.Add(Name, "first listing after a start", "ms", [await ListAsync("mixed")]);
        await context.CompareAsync(Name, "listing", () => ListAsync("plain"), () => ListAsync("mixed"), target: null);

        Task<double> ListAsync(string prefix) =>
            bucket.TimeAsync(HttpMethod.Get, $"?list-type=2&prefix={prefix}", atOnce: 1, token);
    }
}
