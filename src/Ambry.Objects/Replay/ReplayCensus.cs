using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Replay;

/// <summary>The live blobs of some keys.</summary>
/// <param name="SharedParts">The references of the shared parts that list the content of these keys.</param>
internal sealed record KeyShare(List<ReplayBlob> Blobs, List<(ReferenceRelease Reference, Guid StoreId)> SharedParts);

/// <summary>
/// Finds the live blobs that a base may lack, and their buckets. It lists every replica, because one may lack a blob.
/// If the blobs exceed <see cref="RebuildOptions.KeysPerPass"/>, it divides the keys into shares by their hash, and
/// reads all blobs again for each share. Changes nothing. Not thread safe.
/// </summary>
/// <param name="point">Null without a base.</param>
internal sealed class ReplayCensus(
    IBlobListing listing, IBlobRouter router, RestorePoint? point, RebuildOptions options, ReplayReport report)
{
    /// <summary>A blob is stored before its commit, which may wait for an election. Clocks differ too.</summary>
    public static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    /// <summary>A blob counts once more for each so many bytes of its key and its fields.</summary>
    private const int WeightBytes = 256;

    private readonly Dictionary<(string Name, DateTimeOffset CreatedAt, uint Id), ReplayBucket> _buckets = [];
    private readonly HashSet<Guid> _strangers = [];
    private KeyShare? _all = new([], []);
    private long _weight;
    private long _failures;
    private long _failuresMax;

    /// <summary>Null for no limit.</summary>
    public RateLimit? Rate { get; init; }

    public Func<string, Task> Progress { get; init; } = _ => Task.CompletedTask;

    /// <summary>Those of the base, and those that any blob names.</summary>
    public IEnumerable<ReplayBucket> Buckets => _buckets.Values;

    public int Shares => (int)Math.Max(1, (_weight + options.KeysPerPass - 1) / options.KeysPerPass);

    /// <summary>Reads all blobs for the first time. Call it once, before the other members.</summary>
    public async Task TakeAsync(IEnumerable<BucketRecord> ofBase, CancellationToken token)
    {
        foreach (var record in ofBase)
        {
            _buckets[(record.Name, record.CreatedAt, 0)] =
                new(record.Name, record.CreatedAt) { Base = record, Record = record };
        }

        await WalkAsync(share: null, _all!, token);

        // A generation that the base does not know belongs to the store whose buckets it wrote to.
        _strangers.UnionWith(Buckets.Where(bucket => bucket.IsGone).SelectMany(bucket => bucket.Writers));
        _strangers.ExceptWith(Buckets.Where(bucket => bucket.Base is not null).SelectMany(bucket => bucket.Writers));
        _strangers.ExceptWith(point?.Generations ?? []);
    }

    /// <summary>Whether a generation belongs to another store on the same disks.</summary>
    public bool IsStranger(Guid storeId) => _strangers.Contains(storeId);

    public async ValueTask<KeyShare> ReadAsync(int share, CancellationToken token) =>
        _all ?? await WalkAsync(share, new([], []), token);

    /// <summary>The bucket does not count, because a shared part may know it by another name.</summary>
    public int ShareOf(ObjectKey key)
    {
        ulong hash = 0;
        foreach (byte one in Shares == 1 ? default : key.Span)
        {
            hash = (hash ^ one) * 0x9E3779B97F4A7C15UL;
            hash ^= hash >> 29;
        }

        return (int)(hash % (ulong)Shares);
    }

    /// <param name="share">Null in the first walk, which counts, and keeps the blobs while they fit.</param>
    private async ValueTask<KeyShare> WalkAsync(int? share, KeyShare found, CancellationToken token)
    {
        _failures = 0;
        foreach (var (done, partition) in listing.Partitions.Index())
        {
            await Progress($"searched {done} of {listing.Partitions.Count} partitions for later objects");
            foreach (var some in (await ListAsync(partition, token)).Chunk(MetadataReplay.InFlight))
            {
                await (Rate?.SpendAsync(some.Length, token) ?? ValueTask.CompletedTask);
                foreach (var read in await Task.WhenAll(some.Select(blob => ExamineAsync(blob, token))))
                {
                    Add(read, share, found);
                }
            }

            if (share is null && Shares > 1)
            {
                (_all, found) = (null, new([], []));
            }
        }

        return found;
    }

    /// <summary>Chunks are reached through their lists. Backups and the deletion log are no objects.</summary>
    private async ValueTask<IEnumerable<BlobListItem>> ListAsync(PartitionId partition, CancellationToken token)
    {
        var since = point is null ? default : new[] { point.ShardTimes.Min() - Overlap, point.BornAt }.Max();
        Dictionary<BlobId, BlobListItem> blobs = [];
        int listed = await listing.ListAsync(partition, Keep, token);
        if (listed < listing.ReplicasNeededFor(partition))
        {
            report.Unlisted.Add(partition);
        }

        report.IsComplete &= report.Unlisted.Count == 0 && listed >= listing.ReplicasOf(partition).Count;
        return blobs.Values;

        void Keep(BlobListItem blob)
        {
            if (blob.CreatedAt >= since && blob.Id.Kind != BlobKind.Chunk
                && !BackupBlobs.Contains(blob.Id) && !DeletionLog.Contains(blob.Id))
            {
                blobs[blob.Id] = blob;
            }
        }
    }

    private async Task<Examined> ExamineAsync(BlobListItem blob, CancellationToken token)
    {
        if (blob.Id.Account != ObjectStore.Account || blob.Id.Container != ObjectStore.Container)
        {
            return new(blob, Unused: UnusedBlob.Foreign);
        }

        var read = await router.GetPropertiesOfReadableAsync(blob.Id, token);
        if (read.Error != RouterError.None)
        {
            return new(blob, Unused: read.Error == RouterError.NotFound ? null : UnusedBlob.Unreadable);
        }

        if (!ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root))
        {
            return new(blob, Unused: UnusedBlob.Unannotated);
        }

        if (root is not { PartNumber: 0, IsChunk: false, IsPartGroup: false, SharedPart: null })
        {
            return new(blob, root, UnusedBlob.Part);
        }

        if (root is not { IsAppended: true, Mode: not VersionMode.On })
        {
            return new(blob, root);
        }

        // Without versioning, an append takes over the blob before it as its first part.
        var list = await router.GetPartsAsync(blob.Id, ReadScope.Live, token);
        list = await new PartGroups(router).ExpandAsync([.. list.Parts.Take(1)], token);
        return list.Parts is [var first, ..]
            ? new(blob, root, Extends: first.Id)
            : new(blob, root, UnusedBlob.Unreadable);
    }

    private void Add(Examined read, int? share, KeyShare found)
    {
        var (item, root, unused, extends) = read;
        var bucket = root is null ? null : BucketOf(root);

        // A later walk meets the same unused blobs, but may fail to read more of them.
        bool isNew = unused == UnusedBlob.Unreadable ? ++_failures > _failuresMax : share is null;
        _failuresMax = Math.Max(_failuresMax, _failures);
        if (unused is { } reason && isNew)
        {
            report.CountUnused(item.Id, reason, bucket);
        }

        if (root?.SharedPart is { } shared && Takes(shared.OwningKey.Key, share, bytes: WeightBytes))
        {
            found.SharedParts.Add((shared, root.StoreId));
        }

        if (root is null || unused is not null)
        {
            return;
        }

        var blob = ReplayBlob.Of(item.Id, item.CreatedAt, root, bucket!);
        bucket!.Add(root, item.CreatedAt);
        var known = bucket.Base is null ? (DateTimeOffset?)null : point!.TimeOf(bucket.Base, blob.Key);
        if (!(item.CreatedAt < known - Overlap) && Takes(blob.Key, share, root.Fields.Sum(one => one.Value.Length)))
        {
            found.Blobs.Add(blob with { Extends = extends, MayBeEarlier = item.CreatedAt < known });
        }
    }

    private bool Takes(ObjectKey key, int? share, int bytes)
    {
        _weight += share is null ? 1 + ((key.Span.Length + bytes) / WeightBytes) : 0;
        return share is null ? Shares == 1 : ShareOf(key) == share;
    }

    private ReplayBucket BucketOf(ObjectBlobMetadata root)
    {
        var name = (root.BucketName, root.BucketCreatedAt, root.BucketCreatedAt == default ? root.BucketId : 0);
        if (!_buckets.TryGetValue(name, out var bucket))
        {
            _buckets[name] = bucket = new(root.BucketName, root.BucketCreatedAt)
            {
                IsGone = point is not null && (root.BucketId <= point.LastBucket.Value
                    || root.BucketCreatedAt < point.ShardTimes[0] - Overlap),
            };
        }

        return bucket;
    }

    private readonly record struct Examined(
        BlobListItem Item, ObjectBlobMetadata? Root = null, UnusedBlob? Unused = null, BlobId? Extends = null);
}
