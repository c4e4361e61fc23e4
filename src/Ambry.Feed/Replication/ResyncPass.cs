using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Metadata;

namespace Ambry.Feed.Replication;

/// <summary>
/// One shard's part of `mc replicate resync`: compares each key with the destination, and makes the versions pending
/// that it has lost. The stored progress moves when a whole page is done. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class ResyncPass(ReplicaRoute route, MinioOrigin origin, ResyncProgress? stored)
{
    private const int PageVersions = 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<TargetItem, Dictionary<Guid, long>> _open = [];
    private volatile ResyncProgress _done = stored is not null && stored.StartedAt == origin.Resync!.StartedAt
        ? stored
        : new(origin.Resync!.StartedAt);

    private ResyncProgress _next = null!;

    public ResyncProgress Progress => _done;

    /// <summary>Returns null while a page is under way, and after the last.</summary>
    public async ValueTask<IReadOnlyList<TargetItem>?> NextAsync(ScanSchedule scans, CancellationToken token)
    {
        lock (_gate)
        {
            if (_open.Count > 0 || _done.EndedAt is not null)
            {
                return null;
            }
        }

        if (await route.FindAsync(new BucketId(origin.Source!.Value), token) is not { Bucket: var bucket })
        {
            return null;
        }

        var page =
            await route.Services.Feed.Replication.ScanAsync(bucket.Id, route.Shard, _done.From, PageVersions, token);
        lock (_gate)
        {
            _next = _done with { From = page.Next };
            foreach (ObjectKey key in page.Versions.Select(one => one.Key).Distinct())
            {
                _open[new ReplicaItem(route, scans, bucket, key, record: null) { Versions = [], Resync = this }] = [];
            }

            SettleLocked();
            return [.. _open.Keys];
        }
    }

    /// <summary>Returns the versions that are due at the destination, which include replicas.</summary>
    public async Task<VersionRef[]> ReopenLostAsync(ReplicaItem item, ReplicatedBucket source, CancellationToken token)
    {
        var to = new ReplicaDestination(
            route.Services, route.Target, route.Known, source.Bucket, item.Id.Key, origin.Destination!);
        KeyHistories both = await KeyHistories.ReadAsync(to, token);
        item.MayBeHidden = both.There is [{ IsDeleteMarker: true }, ..];
        var lost = await LostCopies.ReopenAsync(to, source, both, origin.Resync!.Before, token);
        lock (_gate)
        {
            lost.ForEach(version => _open[item][version.ReferenceId] = version.SizeBytes);
        }

        return [.. lost.Select(VersionRef.Of)];
    }

    public void Finish(TargetItem item, bool hasFailed)
    {
        lock (_gate)
        {
            if (_open.Remove(item, out var sizes))
            {
                var (count, bytes) = (sizes.Count, sizes.Values.Sum());
                _next = hasFailed
                    ? _next with { Failed = _next.Failed + Math.Max(1, count), FailedBytes = _next.FailedBytes + bytes }
                    : _next with { Sent = _next.Sent + count, SentBytes = _next.SentBytes + bytes };
                SettleLocked();
            }
        }
    }

    private void SettleLocked()
    {
        if (_open.Count == 0)
        {
            _done = _next with { EndedAt = _next.From is null ? route.Services.Time.GetUtcNow() : null };
        }
    }
}

/// <param name="StartedAt">Identifies the <see cref="ResyncOrder"/>.</param>
internal sealed record ResyncProgress(
    DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt = null,
    byte[]? From = null,
    long Sent = 0,
    long SentBytes = 0,
    long Failed = 0,
    long FailedBytes = 0);
