using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Ambry.Tests.Objects.Replay;

/// <summary>Runs the former algorithms and the replay on the same histories, and writes down each difference.</summary>
public sealed class ReplayComparison
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Compare(bool rebuilds)
    {
        List<string> lines = [];
        for (int seed = 1; seed <= 300; seed++)
        {
            await using var history = new RandomHistory(seed);
            await history.RunAsync();
            var (world, named) = (history.World, new List<string>());
            string fault = "";
            try
            {
                if (rebuilds)
                {
                    await history.LoseAsync();
                    var old = await new MetadataRebuilder(world.Listing, history.Store, world.Routing.Router,
                        world.Routing.Time, NullLogger<MetadataRebuilder>.Instance).RunAsync(new(), default);
                    named = [.. old.StillLive];
                    fault = old.Error == RebuildError.None ? "" : $"{old.Error}";
                }
                else
                {
                    await history.RestoreAsync(async (store, point) =>
                    {
                        var old = await new LaterObjects(world.Listing, world.Routing.Router, store, world.Routing.Time,
                            _ => Task.CompletedTask).RunAsync(point, default);
                        named = [.. old.StillLive, .. old.RefusedBuckets];
                    });
                }
            }
            catch (IOException failure)
            {
                fault = failure.Message;
            }

            object? before = fault.Length > 0 ? null : await DescribeAsync(history, named);
            var report = await ReplayModelTests.ReplayAsync(history, rebuilds, seed % 13 < 4 ? 7 : 1000);
            lines.Add(System.Text.Json.JsonSerializer.Serialize(new
            {
                seed, history.HasUndo, history.Lags, history.IsSkewed, history.Steps, fault,
                Truth = history.AtLoss.Select(one => $"{one}"),
                Old = before,
                New = await DescribeAsync(history, [.. report.StillLive, .. report.RefusedBuckets]),
            }));
        }

        File.WriteAllLines($"/tmp/replay-compare-{rebuilds}.json", lines);
    }

    private static async Task<object> DescribeAsync(RandomHistory history, List<string> named)
    {
        var (store, rows) = (history.Store, new List<string>());
        var buckets = await store.ListBucketsAsync(default);
        foreach (var bucket in buckets.Concat((await store.Trash.ListBucketsAsync(default)).Select(one => one.Record)))
        {
            await foreach (var row in store.Trash.WalkAsync(new(bucket, default), default))
            {
                byte[] content = await history.World.Routing.ReadAsync(row.Version.Blob.Id);
                rows.Add($"{bucket.Name}/{row.Key}={string.Join('.', content)}");
            }
        }

        var seen = await history.ListAsync();
        return new
        {
            Versions = seen.Select(one => $"{one}"),
            Held = seen.Where(one => ObjectLock.Of(one.Version).LegalHold == true).Select(one => $"{one}"),
            Nulls = seen.Where(one => one.Version.IsNull).Select(one => $"{one}"),
            Buckets = buckets.Select(one => $"{one.Name} {one.Versioning} {BucketLock.Of(one) is not null}"),
            Rows = rows,
            Named = named,
            Marked = await store.IsRebuiltAsync(default),
        };
    }
}
