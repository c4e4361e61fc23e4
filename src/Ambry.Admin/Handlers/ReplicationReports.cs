using System.Buffers.Text;
using Ambry.Admin.Api;
using Ambry.Feed;
using Ambry.Feed.Replication;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Admin.Handlers;

/// <summary>Counts the versions of a bucket by their replication status, a page at a time.</summary>
internal static class ReplicationReports
{
    private const int VersionsPerPage = 10_000;
    private const int VersionsPerScan = 1000;
    private const int FailuresMax = 100;
    private const int PositionLengthMax = 2048;

    /// <param name="from">A shard and a place in it, from the former page.</param>
    public static async Task<ReplicationPage> CountAsync(
        TargetHost host, BucketRecord bucket, string? from, CancellationToken token)
    {
        var source = await ReplicatedBucket.FindAsync(host.Services.Metadata, bucket, token);
        var rules = source is null ? null : new ReplicationStatus(source.Rules, host);
        var (shard, next) = Parse(from, host.Feed.ShardCount);
        var seen = new List<(ObjectKey Key, ObjectVersion Version, string? Status)>();
        while (shard < host.Feed.ShardCount && seen.Count < VersionsPerPage)
        {
            ShardVersions page = await host.Feed.Replication.ScanAsync(bucket.Id, shard, next, VersionsPerScan, token);
            seen.AddRange(page.Versions.Select(
                one => (one.Key, one.Version with { Parts = [] }, ReplicationStatus.Of(
                    rules, bucket, one.Key, one.Version))));
            (shard, next) = (page.Next is null ? shard + 1 : shard, page.Next);
        }

        var general =
            source is null || from is not null ? [] : await ReplicationWarnings.ListAsync(host, source, token);
        string[] warnings =
        [
            // MinIO keeps no versions of a folder's key, even with versioning.
            .. seen.Where(one => !one.Version.IsDeleteMarker && !one.Key.Span.EndsWith("/"u8))
                .SelectMany(one => CopiesOf(one.Key, one.Version))
                .Where(one => one.Copy?.VersionId is "" or "null").Select(one => one.Rule).DistinctBy(rule => rule.Id)
                .Select(ReplicationWarnings.OfNoVersioning)
                .Union(general),
        ];
        int uncovered = seen.Count(one => !CopiesOf(one.Key, one.Version).Any() && LacksCopy(one.Version));
        var byStatus = seen.ToLookup(one => one.Status);
        var counted = new ReplicationPage(
            byStatus[ReplicationStatus.Completed].Count(),
            byStatus[ReplicationStatus.Pending].Count(),
            byStatus[ReplicationStatus.Pending].Sum(one => one.Version.SizeBytes),
            byStatus[ReplicationStatus.Failed].Count(),
            byStatus[ReplicationStatus.Replica].Count(),
            [
                .. byStatus[ReplicationStatus.Failed].Take(FailuresMax).Select(one => new FailedVersion(
                    $"{one.Key}",
                    VersionIds.Format(one.Version),
                    ReplicationState.Of(one.Version).Copies.Last(copy => copy.Failure is not null).Failure!)),
            ],
            shard < host.Feed.ShardCount ? $"{shard}.{Base64Url.EncodeToString(next)}" : null)
        {
            Uncovered = uncovered > 0 ? uncovered : null,
            Warnings = warnings is [] ? null : warnings,
        };
        return source is null || from is not null
            ? counted
            : await OpenDeletions.ListAsync(host.Services, source, token).AggregateAsync(counted, Add, token);

        IEnumerable<(ReplicationRule Rule, RemoteCopy? Copy)> CopiesOf(ObjectKey key, ObjectVersion version) =>
            rules?.ListCopies(bucket, key, version) ?? [];
    }

    private static ReplicationPage Add(ReplicationPage page, OpenDeletion open) => open.Failure is null
        ? page with { Pending = page.Pending + 1 }
        : page with
        {
            Failed = page.Failed + 1,
            Failures = [.. page.Failures.Append(new(open.Key, open.VersionId, open.Failure)).Take(FailuresMax)],
        };

    private static bool LacksCopy(ObjectVersion version) => ReplicationState.Of(version) is { Exemption: null } state
        && !state.Copies.Any(copy => !copy.IsSkipped && !ReplicationStatus.IsOwed(copy, version));

    public static (int Shard, byte[]? Next) Parse(string? from, int shards) => from?.Split('.') switch
    {
        null => (0, null),
        [var number, { Length: <= PositionLengthMax } place] when int.TryParse(number, out int shard)
            && shard >= 0 && shard < shards && Base64Url.IsValid(place) => (shard, Base64Url.DecodeFromChars(place)),
        _ => throw new AdminException(AdminError.Invalid("from must be the next of an earlier page")),
    };
}
