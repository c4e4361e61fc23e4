using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Rebuilds a completely lost metadata store from blob metadata. It changes no blob, fills only an empty store, and
/// never overwrites a key, which would queue a blob for deletion. It scans all replicas, so a key is not lost because
/// one replica lacks its blob. <see cref="RebuildOptions.KeysPerPass"/> bounds the memory. One run at a time, with no
/// other writers.
/// </summary>
public sealed class MetadataRebuilder
{
    private const int PageRecords = 2048;

    private readonly IBlobListing _listing;
    private readonly IMetadataStore _metadata;
    private readonly IBlobRouter _router;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    public MetadataRebuilder(
        IBlobListing listing,
        IMetadataStore metadata,
        IBlobRouter router,
        TimeProvider time,
        ILogger<MetadataRebuilder> logger)
    {
        _listing = listing;
        _metadata = metadata;
        _router = router;
        _time = time;
        _logger = logger;
    }

    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public async ValueTask<RebuildReport> RunAsync(RebuildOptions options, CancellationToken token)
    {
        options.Validate();
        if ((await _metadata.ListBucketsAsync(token)).Count > 0 || await HasTrashAsync(token))
        {
            return RebuildReport.Refused(RebuildError.NotEmpty, options.IsDryRun);
        }

        var run = new RebuildRun(options, new RateLimit(_time, options.BlobsPerSecond))
        {
            Deletions = await KnownDeletions.ReadAsync(_listing, _router, since: default, token),
        };
        var deleted = new RebuiltDeletions(_metadata, _router, run);
        await WalkAsync(run, CountInStatistics, token);
        run.Statistics.NameEarlierBuckets();
        var error = options.IsDryRun
            || (await deleted.HoldLogAsync(_time.GetUtcNow(), token) == MetadataError.None
                && await _metadata.MarkRebuiltAsync(token) == MetadataError.None)
            ? await CreateBucketsAsync(run, token)
            : RebuildError.MetadataUnavailable;
        int passes = (int)Math.Max(1, (run.Statistics.Roots + options.KeysPerPass - 1) / options.KeysPerPass);
        for (int pass = 0; pass < passes && error == RebuildError.None; pass++)
        {
            var winners = new RebuildWinners(pass, passes, run.Deletions);
            run.BeginPass(isFirst: false);
            await WalkAsync(run, (root, blob) => Compete(run, winners, root, blob), token);
            var (won, keyless) = winners.Decide();
            await deleted.AddRowsAsync(keyless, _time.GetUtcNow(), token);
            error = await InstallAsync(run, won, token);
        }

        if (run.HasSharedParts && !options.IsDryRun && error == RebuildError.None)
        {
            run.BeginSharedParts();
            await WalkAsync(run, (_, _) => { }, token);
        }

        if (error == RebuildError.None)
        {
            await deleted.FinishAsync(token);
        }

        var report = run.ToReport(error);
        Log.MetadataRebuilt(
            _logger, report.Buckets.Sum(b => b.Objects), report.Buckets.Count, report.IsComplete, report.Error);
        return report;

        void CountInStatistics(ObjectBlobMetadata root, BlobListItem blob) => run.Statistics.Add(root, blob.CreatedAt);
    }

    /// <summary>The end of a row's retention would delete the blob of the key that was rebuilt from it.</summary>
    private async ValueTask<bool> HasTrashAsync(CancellationToken token) => _metadata is ShardedMetadataStore store
        && await AsyncEnumerable.Range(0, store.ShardCount).AnyAsync(
            async (shard, stop) => (await store.Trash.ListTalliesAsync(shard, stop)).Exists(one => one.Tally.Rows > 0),
            token);

    private static void Compete(
        RebuildRun run, RebuildWinners winners, ObjectBlobMetadata root, BlobListItem blob)
    {
        if (run.Statistics.IsCurrent(root)
            && winners.Add(root, blob.CreatedAt, blob.Id, run.Statistics.HasObjectLock(root.BucketName)) is { } lost)
        {
            run.CountUnused(
                blob.Id, lost == VersionMode.On ? UnusedBlob.OlderVersion : UnusedBlob.Older, root.BucketName);
        }
    }

    private async ValueTask WalkAsync(
        RebuildRun run, Action<ObjectBlobMetadata, BlobListItem> found, CancellationToken token)
    {
        foreach (var partition in _listing.Partitions)
        {
            var replicas = _listing.ReplicasOf(partition);
            int walked = 0;
            run.BeginPartition();
            foreach (var node in replicas)
            {
                walked += await TryWalkAsync(run, BlobListPosition.Start(partition, node), found, token) ? 1 : 0;
            }

            run.EndPartition(partition, walked, replicas.Count);
            await RestoreReferencesAsync(run, token);
        }
    }

    /// <summary>
    /// Restores the references of shared parts, so that deleting a source keeps their bytes. A source without a key
    /// needs none: its blob is older than the store, so no garbage scan deletes it.
    /// </summary>
    private async ValueTask RestoreReferencesAsync(RebuildRun run, CancellationToken token)
    {
        foreach (var sharedPart in run.SharedParts)
        {
            var error = run.SharedSources[sharedPart.Blob] is var (bucket, source)
                ? await _metadata.AddReferenceAsync(
                    bucket, sharedPart.OwningKey.Key, source, sharedPart.ReferenceId, token)
                : MetadataError.None;
            if (error != MetadataError.None)
            {
                throw new IOException($"A shared blob could not get its reference back: {error}.");
            }
        }

        run.SharedParts.Clear();
    }

    private async ValueTask<bool> TryWalkAsync(
        RebuildRun run, BlobListPosition position, Action<ObjectBlobMetadata, BlobListItem> found,
        CancellationToken token)
    {
        while (true)
        {
            var page = await _listing.ReadAsync(position, PageRecords, token);
            if (page.Error != RouterError.None)
            {
                return false;
            }

            foreach (var blob in page.Blobs)
            {
                await ExamineAsync(run, blob, found, token);
            }

            if (page.Next.Token.Lsn >= page.LastLsn || page.Next == position)
            {
                return page.Next.Token.Lsn >= page.LastLsn;
            }

            position = page.Next;
        }
    }

    private async ValueTask ExamineAsync(
        RebuildRun run, BlobListItem blob, Action<ObjectBlobMetadata, BlobListItem> found, CancellationToken token)
    {
        // Chunks are reached through their composite.
        bool isOfUse = run.IsOfSharedParts ? blob.Id.Kind == BlobKind.Loan : blob.Id.Kind != BlobKind.Chunk;
        if (!isOfUse || BackupBlobs.Contains(blob.Id) || DeletionLog.Contains(blob.Id) || !run.IsNew(blob.Id))
        {
            return;
        }

        if (blob.Id.Account != ObjectStore.Account || blob.Id.Container != ObjectStore.Container)
        {
            run.CountUnused(blob.Id, UnusedBlob.Foreign, "");
            return;
        }

        await run.RateLimit.SpendAsync(1, token);
        var read = await _router.GetPropertiesOfReadableAsync(blob.Id, token);
        if (read.Error != RouterError.None)
        {
            if (read.Error != RouterError.NotFound)
            {
                run.CountUnused(blob.Id, UnusedBlob.Unreadable, "");
            }

            return;
        }

        if (!ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata) || blobMetadata is null)
        {
            run.CountUnused(blob.Id, UnusedBlob.Unannotated, "");
            return;
        }

        blobMetadata = run.Statistics.Rename(blobMetadata);
        if (blobMetadata.SharedPart is { } sharedPart)
        {
            run.AddSharedPart(sharedPart);
        }

        if (blobMetadata.PartNumber > 0 || blobMetadata.IsChunk)
        {
            run.CountUnused(blob.Id, UnusedBlob.Part, blobMetadata.BucketName);
            return;
        }

        found(blobMetadata, blob);
        if (!run.IsCounting && !run.Statistics.IsCurrent(blobMetadata))
        {
            run.CountUnused(blob.Id, UnusedBlob.EarlierBucket, blobMetadata.BucketName);
        }
    }

    private async ValueTask<RebuildError> CreateBucketsAsync(RebuildRun run, CancellationToken token)
    {
        foreach (var facts in run.Statistics.Buckets)
        {
            if (run.Options.IsDryRun)
            {
                run.AddBucket(facts);
                continue;
            }

            var seed = new BucketSeed(facts.Name, facts.Owner, facts.Region, ShardCount: 0, facts.CreatedAt);
            var settings = seed.Settings.AddRange(facts.HasObjectLock ? BucketLock.InitialSettings() : []);
            var created = await _metadata.CreateBucketAsync(seed with { Settings = settings }, token);
            if (created.Error == MetadataError.TooManyBuckets && facts.FormerName is not null)
            {
                run.Statistics.LeaveOut(facts);
                continue;
            }

            if (created.Error != MetadataError.None || created.Bucket is null)
            {
                return RebuildError.MetadataUnavailable;
            }

            run.AddBucket(facts);
            run.Records[facts.Name] = created.Bucket;
        }

        return RebuildError.None;
    }

    private async ValueTask<RebuildError> InstallAsync(RebuildRun run, List<BlobId> winners, CancellationToken token)
    {
        var maker = new VersionRebuilder(_router, run.Options.ETagBytesMax);
        foreach (var blob in winners)
        {
            await run.RateLimit.SpendAsync(1, token);
            var read = await _router.GetPropertiesAsync(blob, token);
            var made = default(RebuiltVersion);
            if (read.Properties is { } properties
                && ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata) && blobMetadata is not null)
            {
                blobMetadata = run.Statistics.Rename(blobMetadata);
                made = await maker.MakeAsync(blob, blobMetadata, properties, token);
                var error = made.Version is null
                    ? MetadataError.None
                    : await CommitAsync(run, blobMetadata, made.Version);
                if (error is not (MetadataError.None or MetadataError.PreconditionFailed))
                {
                    return RebuildError.MetadataUnavailable;
                }

                Count(run, blob, blobMetadata, made, error);
            }
            else
            {
                run.CountUnused(blob, UnusedBlob.Unreadable, "");
            }
        }

        return RebuildError.None;
    }

    private static void Count(
        RebuildRun run, BlobId blob, ObjectBlobMetadata blobMetadata, RebuiltVersion made, MetadataError error)
    {
        if (made.Version is null || error != MetadataError.None)
        {
            run.CountUnused(
                blob, made.Version is null ? UnusedBlob.Unreadable : UnusedBlob.Refused, blobMetadata.BucketName);
            return;
        }

        run.CountObject(blobMetadata.BucketName, new(blobMetadata.Key), made.Version, made.ETag);
    }

    /// <summary>Commits without replacing any version, because that would delete its blob.</summary>
    private async ValueTask<MetadataError> CommitAsync(
        RebuildRun run, ObjectBlobMetadata blobMetadata, ObjectVersion version)
    {
        if (run.Options.IsDryRun)
        {
            return MetadataError.None;
        }

        bool isLocked = run.Statistics.HasObjectLock(blobMetadata.BucketName);
        if (isLocked)
        {
            // The blob has the lock as first written. A hold stands in for any that was extended or added since.
            var held = ObjectLock.Of(version) with { LegalHold = true };
            version = version with { Fields = held.AddTo(version.Fields) };
        }

        var result = await _metadata.CommitObjectAsync(
            run.Records[blobMetadata.BucketName],
            new ObjectKey(blobMetadata.Key),
            version,
            isLocked ? default : new WriteCondition(IfNoneMatch: "*"),
            CancellationToken.None);
        if (run.SharedSources.ContainsKey(version.Blob.Id) && result.Version is not null)
        {
            run.SharedSources[version.Blob.Id] = (run.Records[blobMetadata.BucketName], result.Version);
        }

        return result.Error;
    }
}
