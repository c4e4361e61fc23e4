using System.Text;
using System.Text.Json;
using Ambry.Feed.Replication;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Admin.Minio;

/// <summary>
/// `mc replicate status` and `backlog`. They read the stored state of every version, so they cover all gateways and
/// restarts. `mc` takes a broken stream for its end, so an answer is sent only when it is whole.
/// </summary>
internal static class MinioReplicaReports
{
    private const int AnswerBytesMax = 4 << 20;
    private const string Advice = "Name a prefix, or use `ambryctl replication status`.";

    public static readonly MinioOperation[] Operations =
    [
        new("GET ?replication-metrics", "GetReplicationConfiguration", CountAsync),
        new("POST replication/diff", "ReplicationDiff", call => ListAsync(call, isFull: true)) { IsChange = false },
        new("GET replication/mrf", "ReplicationDiff", call => ListAsync(call, isFull: false)),
    ];

    /// <summary>Below the minute after which clients and proxies give up.</summary>
    private static readonly TimeSpan WalkLimit = TimeSpan.FromSeconds(45);

    private static async IAsyncEnumerable<Row> WalkAsync(MinioCall call, ReplicatedBucket source, string prefix)
    {
        var (feed, began) = (call.Targets.Services, call.Process.Time.GetTimestamp());
        var targets = (await feed.Catalog.ListAsync(call.Token))
            .ToDictionary(target => target.Name, target => target.ToKnown(feed.GatewayOptions.OwnerId));
        var query = VersionWalk.All with { Prefix = Encoding.UTF8.GetBytes(prefix) };
        await foreach (var item in feed.Metadata.WalkVersionsAsync(source.Bucket, query, call.Token))
        {
            if (feed.Time.GetElapsedTime(began) > WalkLimit)
            {
                throw MinioErrors.Invalid($"The bucket has too many versions for this call. {Advice}");
            }

            var (key, version) = (new ObjectKey(item.Key), item.Version!);
            var copies = source.Rules.ListCopies(
                key, version, feed.Feed.Replication.ShardOf(source.Bucket, key), targets.GetValueOrDefault);
            yield return new Row($"{key}", VersionIds.Format(version), version.SizeBytes, version.LastModified)
            {
                Version = version,
                States = [.. copies.Select(c => (MinioRemotes.ArnOf(c.Rule), ReplicationStatus.Of(c.Copy, version)))],
            };
        }

        await foreach (OpenDeletion open in OpenDeletions.ListAsync(feed, source, call.Token)
            .Where(one => one.Key is "" || one.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            string status = open.Failure is null ? ReplicationStatus.Pending : ReplicationStatus.Failed;
            yield return new(open.Key, open.VersionId, 0, open.Time)
            {
                States = [(MinioRemotes.ArnOf(open.Rule), status)],
            };
        }
    }

    private static async Task<object?> CountAsync(MinioCall call)
    {
        ReplicatedBucket source = await call.ReadRulesAsync();
        var byArn = source.Rules.All.Select(MinioRemotes.ArnOf).Distinct().ToDictionary(arn => arn, _ => new Tally());
        var all = new Tally();
        await foreach (Row row in WalkAsync(call, source, prefix: ""))
        {
            if (row.Version is { } version && ReplicationState.Of(version).IsReplica)
            {
                all.Add(ReplicationStatus.Replica, row.SizeBytes);
            }

            foreach (var (arn, status) in row.States)
            {
                all.Add(status, row.SizeBytes);
                byArn[arn].Add(status, row.SizeBytes);
            }
        }

        object currStats = all.Describe(byArn.ToDictionary(pair => pair.Key, pair => pair.Value.Describe(null)));
        long uptime = (long)call.Process.Uptime.TotalSeconds;
        var node = new { nodeName = call.Host, uptime, queueStats = all.Queue };
        return call["replication-metrics"] == "2"
            ? new { uptime, currStats, queueStats = new { nodes = new[] { node } } }
            : currStats;
    }

    /// <param name="isFull">Whether pending versions count too.</param>
    private static async Task<object?> ListAsync(MinioCall call, bool isFull)
    {
        call.Authorize();
        ReplicatedBucket source = await call.ReadRulesAsync();
        if (call["node"] is not ("" or "all"))
        {
            throw MinioErrors.NotImplemented("A backlog belongs to the whole store, and not to a node.");
        }

        if (call["arn"] is not "" && !source.Rules.All.Select(MinioRemotes.ArnOf).Contains(call["arn"]))
        {
            throw MinioRemotes.NotFound();
        }

        using var lines = new MemoryStream();
        await foreach (Row row in WalkAsync(call, source, call["prefix"]))
        {
            var states = Array.FindAll(row.States, one => (call["arn"] is "" || one.Arn == call["arn"])
                && (one.Status == ReplicationStatus.Failed || call["verbose"] == "true"
                    || (isFull && one.Status == ReplicationStatus.Pending)));
            if (states is not [])
            {
                lines.Write(JsonSerializer.SerializeToUtf8Bytes(Describe(call, row with { States = states })));
                lines.Write("\n"u8);
            }

            if (lines.Length > AnswerBytesMax)
            {
                throw MinioErrors.Invalid($"The backlog is too long for this call. {Advice}");
            }
        }

        return lines.ToArray();
    }

    private static object Describe(MinioCall call, Row row) => new
    {
        nodeName = call.Host,
        bucket = call.Bucket,
        @object = row.Key,
        versionId = row.Id,
        targets = row.States.ToDictionary(one => one.Arn, one => new { rStatus = one.Status }),
        rStatus = new[] { ReplicationStatus.Failed, ReplicationStatus.Pending, ReplicationStatus.Completed }
            .First(status => row.States.Any(one => one.Status == status)),
        dStatus = row.Version is null ? row.States[0].Status : null,
        lastModified = row.Time,
        deletemarker = row.Version?.IsDeleteMarker == true,
    };

    private sealed record Row(string Key, string Id, long SizeBytes, DateTimeOffset Time)
    {
        /// <summary>Null for a deletion.</summary>
        public ObjectVersion? Version { get; init; }

        public required (string Arn, string Status)[] States { get; init; }
    }

    private sealed class Tally
    {
        private readonly Dictionary<string, Usage> _sums = [];

        public object Queue => new { curr = Pair(ReplicationStatus.Pending) };

        private Usage this[string status] => _sums.GetValueOrDefault(status);

        public void Add(string status, long bytes) => _sums[status] = this[status] + new Usage(bytes, 1);

        /// <summary>A failure that still stands counts in every period.</summary>
        public object Describe(object? targets) => new
        {
            Stats = targets,
            replicationCount = this[ReplicationStatus.Completed].Objects,
            completedReplicationSize = this[ReplicationStatus.Completed].Bytes,
            pendingReplicationCount = this[ReplicationStatus.Pending].Objects,
            pendingReplicationSize = this[ReplicationStatus.Pending].Bytes,
            failedReplicationCount = this[ReplicationStatus.Failed].Objects,
            failedReplicationSize = this[ReplicationStatus.Failed].Bytes,
            replicaCount = this[ReplicationStatus.Replica].Objects,
            replicaSize = this[ReplicationStatus.Replica].Bytes,
            failed = ((string[])["lastMinute", "lastHour", "totals"])
                .ToDictionary(period => period, _ => Pair(ReplicationStatus.Failed)),
            queued = Queue,
        };

        private object Pair(string status) => new { count = this[status].Objects, bytes = this[status].Bytes };
    }
}
