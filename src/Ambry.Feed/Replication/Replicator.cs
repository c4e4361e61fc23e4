using Ambry.Feed.Delivery;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>
/// Finds the keys of one shard that one target lacks. Records name the keys that have changed. A scan of each bucket
/// finds all else: existing objects, failures, and the changes behind an overrun.
/// </summary>
/// <param name="head">An earlier worker may have sent the versions of the records up to here.</param>
internal sealed class Replicator(ReplicaRoute route, ReadOnlyMemory<byte> note, FeedPosition head) : IFeedConsumer
{
    private const int ScanVersions = 256;

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(2);

    private readonly ScanSchedule _scans = new(route.Services, ScanProgress.Parse(note, route.Known.Id));
    private readonly ResyncPass? _resync = route.Running.Definition.Minio is { Resync: not null } origin
        ? new(route, origin, ScanProgress.Parse(note, route.Known.Id).Resync)
        : null;

    private long? _lookedAt;

    public ReadOnlyMemory<byte> Note => _scans.Encode(_resync?.Progress);

    public bool HasRetries => _scans.HasRescans || route.Target.Unanswered.HasAny(route.Shard);

    private FeedServices Services => route.Services;

    public void OnOverrun(FeedPosition tail) => _scans.NoteOverrun(tail.Sequence);

    public async ValueTask<IReadOnlyList<TargetItem>> SelectAsync(
        IReadOnlyList<FeedRecord> page, CancellationToken token)
    {
        var (sources, items) = (new Dictionary<BucketId, ReplicatedBucket?>(), new List<TargetItem>());
        foreach (FeedRecord record in page.Where(one => one.IsOfVersion))
        {
            if (!sources.TryGetValue(record.Bucket, out ReplicatedBucket? source))
            {
                sources[record.Bucket] = source = await route.FindAsync(record.Bucket, token);
            }

            if (source is not null && VersionChange.Of(record) is { } change
                && source.Rules.All.Any(rule => rule.Target == route.Known.Name && change.Concerns(rule)))
            {
                items.Add(new VersionChangeItem(route, source.Bucket, record, change));
            }

            if (source is not null && (MayUncover(record) || IsUndoneWrite(record)))
            {
                items.Add(new ReplicaItem(route, _scans, source.Bucket, record.Key, record)
                {
                    Versions = [],
                    MayBeHidden = record.IsDeleteMarker,
                });
            }

            if (source is not null && MayNeedSending(record))
            {
                items.Add(new ReplicaItem(route, _scans, source.Bucket, record.Key, record)
                {
                    Versions = [record.Version],
                    IsNew = record.Position.Sequence > head.Sequence,
                });
            }
        }

        return items;
    }

    public async ValueTask<IReadOnlyList<TargetItem>?> ScanAsync(CancellationToken token)
    {
        if (TakeLooks(Services.Time.GetUtcNow()) is [_, ..] looks)
        {
            return looks;
        }

        if (_resync is not null && await _resync.NextAsync(_scans, token) is { } compared)
        {
            return compared;
        }

        if ((_scans.Running ?? await StartNextAsync(token)) is not { } scan)
        {
            return null;
        }

        _lookedAt = null;
        var source = await route.FindAsync(new BucketId(scan.Bucket), token);
        if (source is null || StampOf(source) != scan.Stamp)
        {
            _scans.Abandon();
            return [];
        }

        var page =
            await Services.Feed.Replication.ScanAsync(source.Bucket.Id, route.Shard, scan.From, ScanVersions, token);
        HashSet<ObjectKey> hidden = await FindSuspectsAsync(source, page, scan.Looks, token);
        ReplicaItem[] items =
        [
            .. from one in page.Versions
            from state in source.ListCopies(route.Known, one.Key, one.Version, route.Shard)
            where ReplicationStatus.IsOwed(state.Copy, one.Version)
            group (Version: VersionRef.Of(one.Version), state.Copy) by one.Key into owed
            select new ReplicaItem(route, _scans, source.Bucket, owed.Key, record: null)
            {
                Versions = [.. owed.Select(one => one.Version).Distinct()],
                IsRepeat = owed.ToArray() is [{ Copy.Failure: not null }],
                IsRecorded = owed.All(one => one.Copy?.Failure is not null),
            },
        ];
        Array.ForEach(items, item => item.MayBeHidden = hidden.Remove(item.Id.Key));
        items =
        [
            .. items,
            .. hidden.Select(key =>
                new ReplicaItem(route, _scans, source.Bucket, key, record: null) { Versions = [], MayBeHidden = true }),
        ];
        _scans.Advance(items, page.Next);
        return items;
    }

    /// <summary>Returns the items that look whether an unanswered upload has arrived late.</summary>
    public TargetItem[] TakeLooks(DateTimeOffset now) =>
    [
        .. route.Target.Unanswered.TakeDue(route.Shard, now).Select(late =>
            new ReplicaItem(route, _scans, late.Bucket, late.Key, null) { Versions = [], LateMark = late.Mark }),
    ];

    /// <summary>One merge can change several attributes, and its record then names none of them.</summary>
    internal static bool MayNeedSending(FeedRecord record) => record.Origin.Cause != ChangeCause.Replication
        && record is { Kind: RecordKind.Added } or { Part: VersionPart.Tags or VersionPart.Lock }
            or { Part: VersionPart.Other, Origin.Cause: ChangeCause.Site };

    /// <summary>Whether a restore with --delete-newer has removed an object.</summary>
    internal static bool IsUndoneWrite(FeedRecord? record) =>
        record is { Kind: RecordKind.Removed, IsDeleteMarker: false, Origin.IsOfUndo: true };

    /// <summary>A client's removal of a marker stays here, as at AWS. No tombstone shows who has made it.</summary>
    private static bool MayUncover(FeedRecord record) => record is { Kind: RecordKind.Removed, IsDeleteMarker: true }
        and ({ Origin.IsOfUndo: true } or { Origin.Cause: ChangeCause.Site });

    /// <summary>Returns the keys of a page that a scan looks for at the destination.</summary>
    private async Task<HashSet<ObjectKey>> FindSuspectsAsync(
        ReplicatedBucket source, ShardVersions page, ScanLooks looks, CancellationToken token)
    {
        HashSet<ObjectKey> keys = [];
        foreach (var (key, version) in looks == ScanLooks.None ? [] : page.Versions.DistinctBy(one => one.Key))
        {
            var rows = Services.Metadata.Trash.WalkAsync(
                new(source.Bucket, key.Bytes, IsKey: true) { HasMarkers = true }, token);
            if (!version.IsDeleteMarker
                && (looks == ScanLooks.All || await rows.AnyAsync(row => row.Version.IsDeleteMarker, token)))
            {
                keys.Add(key);
            }
        }

        return keys;
    }

    /// <summary>The end of a hold starts a scan, which finds the delete markers.</summary>
    private ulong StampOf(ReplicatedBucket source) => source.Rules.Stamp ^ (route.Known.HoldsDeletions ? 1UL : 0);

    private async ValueTask<BucketScan?> StartNextAsync(CancellationToken token)
    {
        if (_lookedAt is { } at && Services.Time.GetElapsedTime(at) < LookInterval)
        {
            return null;
        }

        Dictionary<uint, (ulong, bool)> buckets = [];
        foreach (BucketRecord bucket in await Services.Metadata.ListBucketsAsync(token))
        {
            if (await route.FindAsync(bucket.Id, token) is { } source)
            {
                buckets[bucket.Id.Value] = (StampOf(source), await Services.IsImportingAsync(bucket, token));
            }
        }

        _scans.StartNext(buckets);
        _lookedAt = Services.Time.GetTimestamp();
        return _scans.Running;
    }
}
