using System.Xml.Linq;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Listings;

/// <summary>Deletes all versions of a key in the order of their listing, then kills and starts the server.</summary>
internal static class VersionsCase
{
    public const string Name = "versions";

    public static async Task RunAsync(ListingsContext context, CancellationToken token)
    {
        await using var node = await context.StartAsync(token);
        using var bucket = new BucketClient(node.Target);
        await bucket.EnableVersioningAsync(token);
        var each = new List<double>();
        foreach (int count in context.IsQuick ? [50, 500] : new[] { 10_000, 100_000 })
        {
            await Filling.PutAsync(node.Target, Enumerable.Repeat($"/{BucketClient.Name}/key", count), [1], token);
            long begun = TimeProvider.System.GetTimestamp();
            await DeleteAsync(bucket, count, token);
            double seconds = TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
            context.Report.Add(Name, $"{count:N0} versions, deleted as listed", "s", [seconds]);
            each.Add(seconds / count);
        }

        context.Report.Add(Name, "time for each, ten times as many", "ratio", [each[1] / each[0]], Target.Below(2));
        await node.StopAsync("KILL");
        await using var again = await context.StartAsync(token);
        context.Report.Add(Name, "start after kill -9", "s", [again.Start.TotalSeconds], Target.Below(5));
        using var restarted = new BucketClient(again.Target);
        await DeleteAsync(restarted, expected: 0, token);
    }

    private static async Task DeleteAsync(BucketClient bucket, int expected, CancellationToken token)
    {
        int deleted = 0;
        while (deleted <= expected)
        {
            var page = await bucket.SendAsync(HttpMethod.Get, "?versions=", null, token);
            XElement[] objects = [.. page!.Descendants(BucketClient.S3 + "VersionId").Select(
                id => new XElement("Object", new XElement("Key", "key"), new XElement("VersionId", id.Value)))];
            if (objects.Length == 0)
            {
                break;
            }

            await bucket.SendAsync(HttpMethod.Post, "?delete=", new XElement("Delete", objects), token);
            deleted += objects.Length;
        }

        if (deleted != expected)
        {
            throw new InvalidOperationException($"The listings showed {deleted} versions instead of {expected}.");
        }
    }
}
