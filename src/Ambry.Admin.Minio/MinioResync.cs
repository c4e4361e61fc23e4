using Ambry.Access.Records;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;

namespace Ambry.Admin.Minio;

/// <summary>`mc replicate resync`. The order is a part of the target, and its workers store the progress.</summary>
internal static class MinioResync
{
    public static readonly MinioOperation[] Operations =
    [
        new("PUT ?replication-reset", "ResetBucketReplicationState", StartAsync),
        new("GET ?replication-reset-status", "GetReplicationConfiguration", DescribeAsync),
    ];

    private static async Task<IEnumerable<TargetDefinition>> SelectAsync(MinioCall call, ReplicatedBucket source) =>
        (await MinioRemotes.ListOwnAsync(call, source.Bucket))
        .Where(target => source.Names(target.Name) && (call["arn"] is "" || MinioRemotes.ArnOf(target) == call["arn"]));

    private static async Task<object?> StartAsync(MinioCall call)
    {
        call.Authorize(action: MinioRemotes.Action);
        var (feed, source) = (call.Targets.Services, await call.ReadRulesAsync());
        if ((await SelectAsync(call, source)).ToList() is not [var target])
        {
            throw MinioRemotes.NotFound();
        }

        await MinioRemotes.AuthorizeRulesAsync(call, target.Name);
        if (!source.Rules.All.Any(rule => rule.IsEnabled && rule.SendsExisting && rule.Target == target.Name))
        {
            throw MinioErrors.Of(
                "XMinioReplicationNoExistingObjects", 400, "No enabled rule sends existing objects to this target.");
        }

        var now = feed.Time.GetUtcNow();
        string id = AccessRecord.Cut(call["reset-id"]) ?? $"{feed.Ids.NextId()}";
        var origin = target.Minio! with { Resync = new(id, now, now - GoDuration.Parse(call["older-than"])) };
        TargetSettings settings = await feed.Catalog.OpenAsync(target, call.Token);
        await call.DefineAsync(target with { Minio = origin }, settings, target);
        return new { target = new[] { new { arn = MinioRemotes.ArnOf(target), resetid = id } } };
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        ReplicatedBucket source = await call.ReadRulesAsync();
        var started = (await SelectAsync(call, source)).Where(one => one.Minio!.Resync is not null);
        return new { target = await Task.WhenAll(started.Select(one => DescribeAsync(call, one, one.Minio!.Resync!))) };
    }

    private static async Task<object> DescribeAsync(MinioCall call, TargetDefinition target, ResyncOrder order)
    {
        List<ResyncProgress> shards = [];
        for (int shard = 0; shard < call.Targets.Feed.ShardCount; shard++)
        {
            var reader = await call.Targets.Feed.Readers.FindAsync(shard, target.Name, call.Token);
            ResyncProgress? stored = ScanProgress.Parse(reader?.Note ?? default, target.Id).Resync;
            shards.Add(stored?.StartedAt == order.StartedAt ? stored : new(order.StartedAt));
        }

        bool hasEnded = shards.TrueForAll(one => one.EndedAt is not null);
        return new
        {
            arn = MinioRemotes.ArnOf(target),
            resetid = order.Id,
            startTime = order.StartedAt,
            endTime = hasEnded ? shards.Max(one => one.EndedAt) : null,
            resyncStatus = !hasEnded ? "Ongoing" : shards.Exists(one => one.Failed > 0) ? "Failed" : "Completed",
            replicationCount = shards.Sum(one => one.Sent),
            completedReplicationSize = shards.Sum(one => one.SentBytes),
            failedReplicationCount = shards.Sum(one => one.Failed),
            failedReplicationSize = shards.Sum(one => one.FailedBytes),
            bucket = call.Bucket,
        };
    }
}
