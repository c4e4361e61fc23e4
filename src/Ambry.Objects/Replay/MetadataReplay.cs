using System.Runtime.CompilerServices;
using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Replay;

/// <summary>
/// Brings a metadata store up to the blobs and the deletion log. In a restore the store has a <i>base</i>: a backup,
/// or the state of surviving replicas. A rebuild is a replay without one. <see cref="KeyReplay"/> decides each key.
/// The replay changes no blob, and leaves none queued for deletion. It holds one share of the blobs in memory, besides
/// the buckets and the deletion log. Used once, with no other writer; with a base, also without garbage collection.
/// </summary>
public sealed class MetadataReplay
{
    /// <summary>Enough to keep the disks busy, and to let commits share a sync.</summary>
    internal const int InFlight = 32;

    private const int PageItems = 1000;

    private readonly IBlobListing _listing;
    private readonly IBlobRouter _router;
    private readonly ShardedMetadataStore _metadata;
    private readonly TimeProvider _time;
    private readonly RestorePoint? _point;
    private readonly RebuildOptions _options;
    private readonly ReplayCensus _census;
    private readonly ReplayTally _tally;

    /// <param name="point">Describes the base; null for an empty store.</param>
    /// <param name="progress">Receives a line after each small step.</param>
    public MetadataReplay(
        IBlobListing listing,
        IBlobRouter router,
        ShardedMetadataStore metadata,
        TimeProvider time,
        RestorePoint? point,
        RebuildOptions options,
        Func<string, Task> progress)
    {
        options.Validate();
        (_listing, _router, _metadata, _time, _point, _options) = (listing, router, metadata, time, point, options);
        Report = new ReplayReport { ListMax = options.ListMax };
        _tally = new ReplayTally(Report);
        _census = new ReplayCensus(listing, router, point, options, Report)
        {
            Rate = new RateLimit(time, options.BlobsPerSecond),
            Progress = progress,
        };
    }

    public ReplayReport Report { get; }

    /// <summary>Those of the base, and those that any blob names.</summary>
    internal IEnumerable<ReplayBucket> Buckets => _census.Buckets;

    /// <summary>Runs after the first reading of the disks, before the first change.</summary>
    internal Func<Task> BeforeChanges { get; init; } = () => Task.CompletedTask;

    /// <exception cref="IOException">The metadata store failed, and must be discarded.</exception>
    public async Task<ReplayReport> RunAsync(CancellationToken token)
    {
        var log = await KnownDeletions.ReadAsync(_listing, _router, _point?.BornAt ?? default, token);
        (Report.AreDeletionsUnknown, Report.Notes.LoggedUntil) = (log.IsUnknown, log.Until);
        await _census.TakeAsync(_point is null ? [] : await _metadata.ListBucketsAsync(token), token);
        await BeforeChanges();

        var undo = await _metadata.Trash.RefreshAsync(token);
        var rules = new KeyRules(log, _time.GetUtcNow())
        {
            Caller = _point is null ? "a metadata rebuild" : "a metadata restore",
            KeepsRows = undo?.Since is not null && !_options.IsDryRun,
            BaseUndo = _point is null ? null : undo,
        };
        var buckets = new ReplayBuckets(_metadata, _time, Report) { Rules = rules, IsDryRun = _options.IsDryRun };
        var chosen = ReplayBuckets.Choose(_census);

        // A bucket of the base gives its name to a later one only after its own keys are complete.
        var succeeded = chosen.FindAll(bucket => bucket.Successor is not null);
        await ReplayAsync(succeeded, buckets, isLast: false, token);
        foreach (var bucket in succeeded)
        {
            await buckets.MakeWayAsync(bucket, token);
        }

        chosen.RemoveAll(bucket => bucket.Successor is not null);
        await buckets.CreateAsync(chosen, token);
        await ReplayAsync(chosen.FindAll(bucket => !bucket.IsLeftOut), buckets, isLast: true, token);
        foreach (var bucket in chosen)
        {
            await buckets.RepeatDeletionAsync(bucket, token);
        }

        if (_point is not null)
        {
            await _tally.NameRowsAsync(_metadata, log, token);
            await KeepBlobsAsync(token);
        }

        return Report;
    }

    /// <summary>Replays the keys of some buckets, one share after the other.</summary>
    /// <param name="isLast">Whether all other buckets are done.</param>
    private async Task ReplayAsync(
        List<ReplayBucket> targets, ReplayBuckets buckets, bool isLast, CancellationToken token)
    {
        for (int share = 0; share < _census.Shares && (isLast || targets.Count > 0); share++)
        {
            var found = await _census.ReadAsync(share, token);
            var byBucket = found.Blobs.ToLookup(blob => Counts(blob, buckets.Rules) ? blob.Bucket.Main : null);
            var parts = found.SharedParts.Where(part => !_census.IsStranger(part.StoreId))
                .ToLookup(part => part.Reference.Blob, part => part.Reference);
            var references = new SharedPartReferences(_router, _metadata);
            var open = _point is null ? [] : await references.AddToKeysAsync(parts.SelectMany(part => part), token);
            HashSet<BlobId> added = [];
            foreach (var bucket in targets)
            {
                var keys = ReadKeysAsync(bucket, byBucket[bucket], share, token);
                await ReplayBucketAsync(bucket, keys, buckets, parts, added, token);
            }

            foreach (var blob in isLast ? byBucket[null] : [])
            {
                Report.CountUnused(blob.Id, UnusedBlob.EarlierBucket, blob.Bucket.Main);
            }

            if (isLast)
            {
                await references.AddToSetsAsync(open.FindAll(part => !added.Contains(part.Blob)), token);
            }

            // The census may have missed a shared part that could be read later.
            if (_point is not null && (Report.Unreadable > 0 || Report.Unlisted.Count > 0))
            {
                await new SharedPartReferences(_router, _metadata).AddOfObjectsAsync(added, token);
            }
        }
    }

    /// <summary>Without undo, later objects would only keep a deleted bucket of the base from making way.</summary>
    private bool Counts(ReplayBlob blob, KeyRules rules) =>
        blob.Bucket.Main is { IsGone: false, IsLeftOut: false } bucket && !_census.IsStranger(blob.StoreId)
        && (bucket.Successor is null || rules.KeepsRows);

    /// <param name="added">Receives the blobs that get a version or a row.</param>
    private async Task ReplayBucketAsync(
        ReplayBucket bucket,
        IAsyncEnumerable<KeyInput> keys,
        ReplayBuckets buckets,
        ILookup<BlobId, ReferenceRelease> parts,
        HashSet<BlobId> added,
        CancellationToken token)
    {
        // The locks of a bucket had ended before it was deleted and created again.
        var rules = buckets.Rules with
        {
            BaseBucket = bucket.Base,
            HasLock = bucket.Successor is null
                && (bucket.HasLockedBlob || (bucket.Base is { } record && BucketLock.Of(record) is not null)),
        };
        var reader = new KeyReader(_router, _metadata, _point, Report.Unlisted, _options.ETagBytesMax);
        var writer = new KeyWriter(_metadata, bucket, rules, parts);
        await foreach (var some in keys.Chunk(InFlight))
        {
            await _census.Rate!.SpendAsync(some.Sum(key => key.Blobs.Count), token);
            var planned = await Task.WhenAll(some.Select(key => reader.PlanAsync(key, rules, parts, token)));
            List<KeyEntry> adding = [.. planned.SelectMany(key => key.Plan.Entries).Where(entry => entry.IsAdded)];
            await buckets.PrepareAsync(bucket, adding, rules.HasLock, token);
            var refused = await Task.WhenAll(planned.Select(
                key => _options.IsDryRun ? Task.FromResult<HashSet<BlobId>>([]) : writer.WriteAsync(key, token)));
            added.UnionWith(adding.Select(entry => entry.Id).Except(refused.SelectMany(blobs => blobs)));
            foreach (var (key, ofKey) in planned.Zip(refused))
            {
                _tally.Add(bucket, rules, key, ofKey);
            }

            await _census.Progress($"checked {Report.Checked} versions, and added {Report.Added} later objects");
        }
    }

    /// <summary>Returns the base's keys of a share with their blobs, and then the keys that only blobs have.</summary>
    private async IAsyncEnumerable<KeyInput> ReadKeysAsync(
        ReplayBucket bucket, IEnumerable<ReplayBlob> blobs, int share, [EnumeratorCancellation] CancellationToken token)
    {
        var byKey = blobs.GroupBy(blob => blob.Key).ToDictionary(key => key.Key, key => key.ToList());
        var versions = bucket.Base is null
            ? AsyncEnumerable.Empty<VersionListItem>()
            : _metadata.WalkVersionsAsync(bucket.Base, VersionWalk.All, token);
        KeyInput? input = null;
        await foreach (var item in versions.Where(item => _census.ShareOf(new(item.Key)) == share))
        {
            var key = new ObjectKey(item.Key);
            if (input is not null && input.Key != key)
            {
                yield return input;
            }

            input = input?.Key == key ? input : new(key, [], byKey.Remove(key, out var ofKey) ? ofKey : []);
            input.Versions.Add(item.Version!);
        }

        var later = byKey.OrderBy(key => key.Key).Select(key => new KeyInput(key.Key, [], key.Value));
        foreach (var key in input is null ? later : later.Prepend(input))
        {
            yield return key;
        }
    }

    /// <summary>A replaced blob or an upload's part may be a piece of a later object.</summary>
    private async ValueTask KeepBlobsAsync(CancellationToken token)
    {
        for (int shard = 0; shard < _metadata.ShardCount; shard++)
        {
            ulong after = 0;
            while (await _metadata.ReadGarbageQueueAsync(shard, after, PageItems, token) is [.., var last] items)
            {
                ulong[] deletions = [.. items.Where(item => item.DeleteBlob is not null).Select(item => item.Sequence)];
                ReplayRefusedException.ThrowIfAny(await _metadata.AcknowledgeGarbageAsync(shard, deletions, token));
                after = last.Sequence;
            }
        }
    }
}
