using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Brings a restored metadata store up to the blobs: adds the objects that were written after its source, and removes
/// the versions that were deleted since. It changes no blob and leaves none queued for deletion. The rules:
/// docs/adr/0089-restore-from-survivors.md. Used once, with no other writer and no garbage collection.
/// </summary>
/// <param name="progress">Receives a line after each small step.</param>
public sealed class LaterObjects(
    IBlobListing listing,
    IBlobRouter router,
    ShardedMetadataStore metadata,
    TimeProvider time,
    Func<string, Task> progress)
{
    /// <summary>Enough to keep the disks busy, and to let commits share a sync.</summary>
    internal const int InFlight = 32;

    private const int PageItems = 1000;

    private readonly LaterObjectsReport _report = new();
    private readonly VersionRebuilder _versions = new(router, new RebuildOptions().ETagBytesMax);

    /// <summary>The logged deletions that become rows. None if the store has no undo.</summary>
    private KnownDeletions _kept = KnownDeletions.None;

    /// <exception cref="IOException">The metadata store failed, and must be discarded.</exception>
    public async Task<LaterObjectsReport> RunAsync(RestorePoint point, CancellationToken token)
    {
        var undo = await metadata.Trash.RefreshAsync(token);
        metadata.Trash.StopKeeping();
        var deletions = await KnownDeletions.ReadAsync(listing, router, point.BornAt, token);
        _kept = undo?.Since is null ? KnownDeletions.None : deletions;
        var search = new LaterBlobSearch(listing, router, metadata, undo, point, _report) { Deletions = deletions };
        var keys = await search.RunAsync(progress, token);
        var buckets = ChooseBuckets(keys, keepsEarlier: undo?.Since is not null);
        foreach (var bucket in await metadata.ListBucketsAsync(token))
        {
            await RemoveDeletedAsync(bucket, token);
        }

        List<LaterBlob> added = [];
        foreach (var ofBucket in buckets)
        {
            if (await PrepareBucketAsync([.. ofBucket.SelectMany(key => key)], token) is not { } bucket)
            {
                continue;
            }

            if (ofBucket.Exists(key => key.Exists(blob => blob.IsImported)))
            {
                bucket = await AllowImportsAsync(bucket, token);
            }

            // The null versions from before versioning was enabled must be committed before it is enabled here.
            added.AddRange(await AddAsync(bucket, ofBucket.Select(key => key.TakeWhile(IsUnversioned)), token));
            bucket = await EnableVersioningAsync(bucket, [.. ofBucket.SelectMany(key => key)], token);
            added.AddRange(await AddAsync(bucket, ofBucket.Select(key => key.SkipWhile(IsUnversioned)), token));
        }

        await new LaterSharedParts(router, metadata).AddReferencesAsync(added.Select(blob => blob.Id), token);
        await new LaterDeletions(metadata, deletions, undo?.Since is not null, time, _report)
            .RunAsync(search.Found, progress, token);
        await KeepBlobsAsync(token);
        return _report;

        static bool IsUnversioned(LaterBlob blob) => blob.Root.Mode != VersionMode.On;
    }

    internal static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The restored store does not take the later objects: {error}.");
        }
    }

    internal static IAsyncEnumerable<VersionListItem> ListVersionsAsync(
        IMetadataStore store, BucketRecord bucket, ReadOnlyMemory<byte> prefix, CancellationToken token) =>
        store.WalkVersionsAsync(bucket, VersionWalk.All with { Prefix = prefix }, token)
            .Where(item => !item.Version!.IsDeleteMarker);

    /// <summary>
    /// Returns the keys by bucket, oldest bucket first. An earlier bucket of a name is filled and deleted again,
    /// because undo may have restored its objects into the next one. A lock would prevent that deletion.
    /// </summary>
    private List<List<List<LaterBlob>>> ChooseBuckets(List<List<LaterBlob>> keys, bool keepsEarlier)
    {
        HashSet<string> names = [];
        List<List<List<LaterBlob>>> chosen = [];
        foreach (var bucket in keys.GroupBy(key => (key[0].Root.BucketName, key[0].Root.BucketCreatedAt))
            .OrderByDescending(bucket => bucket.Key.BucketCreatedAt))
        {
            if (names.Add(bucket.Key.BucketName) || (keepsEarlier && !bucket.Any(key => key.Exists(IsLocked))))
            {
                chosen.Add([.. bucket]);
            }
            else
            {
                _report.Foreign += bucket.Sum(key => key.Count);
            }
        }

        return [.. chosen.OrderBy(bucket => bucket[0][0].Root.BucketCreatedAt)];
    }

    private static bool IsLocked(LaterBlob blob) => blob.Root.Fields.Find(VersionFields.Lock) is not null;

    /// <summary>A deleted blob stays readable until its compaction, so its key would serve outdated content.</summary>
    private async ValueTask RemoveDeletedAsync(BucketRecord bucket, CancellationToken token)
    {
        long done = 0;
        await foreach (var some in ListVersionsAsync(metadata, bucket, default, token).Chunk(InFlight))
        {
            bool?[] outcomes = await Task.WhenAll(some.Select(item => RemoveIfDeletedAsync(bucket, item, token)));
            _report.Removed += outcomes.Count(isRemoved => isRemoved == true);
            _report.WithoutContent += outcomes.Count(isRemoved => isRemoved == false);
            _report.Checked += some.Length;
            done += some.Length;
            await progress($"checked {done} versions in {bucket.Name}");
        }
    }

    /// <summary>Returns whether the version was removed; null unless its blob is missing.</summary>
    private async Task<bool?> RemoveIfDeletedAsync(BucketRecord bucket, VersionListItem item, CancellationToken token)
    {
        var blob = item.Version!.Blob.Id;
        RouterError error = _report.Unlisted.Contains(blob.Partition)
            ? RouterError.Unavailable
            : (await router.GetPropertiesAsync(blob, token)).Error;
        if (error == RouterError.None)
        {
            _report.HasFoundAny = true;
        }

        if (error != RouterError.NotFound)
        {
            return null;
        }

        // A blob that is only absent may be on a disk that returns.
        if ((await router.GetPropertiesAsync(blob, ReadScope.IncludeDeleted, token)).Error != RouterError.None)
        {
            return false;
        }

        _report.HasFoundAny = true;
        LockCheck? check = BucketLock.Of(bucket) is null ? null : new(time.GetUtcNow(), BypassesGovernance: true);
        var result = await metadata.DeleteVersionAsync(
            bucket, new ObjectKey(item.Key), VersionRef.Of(item.Version), default, check, token);
        return result.Error == MetadataError.None;
    }

    /// <summary>Finds or creates the bucket of some blobs. An earlier bucket's policy must not apply to them.</summary>
    private async ValueTask<BucketRecord?> PrepareBucketAsync(List<LaterBlob> blobs, CancellationToken token)
    {
        var first = blobs.MinBy(blob => blob.CreatedAt)!.Root;
        if (await LaterBlobSearch.FindBucketAsync(metadata, first, token) is not { } bucket)
        {
            var seed = new BucketSeed(first.BucketName, first.Owner, first.BucketRegion, 0, first.BucketCreatedAt);
            bool isFree = await metadata.FindBucketAsync(seed.Name, token) is not { } earlier
                || await TryDeleteAsync(earlier, seed.CreatedAt, token);
            if (!isFree || await metadata.CreateBucketAsync(seed, token) is not (MetadataError.None, { } created))
            {
                _report.RefusedBuckets.Add(seed.Name);
                return null;
            }

            _report.CreatedBuckets.Add(seed.Name);
            bucket = created;
        }

        if (blobs.Exists(blob => blob.Root.BucketId != bucket.Id.Value))
        {
            // A garbage scan would look for these blobs' keys under the other id.
            Require(await metadata.MarkRebuiltAsync(token));
        }

        return bucket;
    }

    /// <summary>
    /// Undo keeps the blobs of a deleted bucket live, so only its successor shows the deletion. Its versions become
    /// rows. Other removals make none by default, because a later append may have taken over the content.
    /// </summary>
    private async ValueTask<bool> TryDeleteAsync(BucketRecord bucket, DateTimeOffset successor, CancellationToken token)
    {
        var check = new LockCheck(successor, BypassesGovernance: true);
        if (await metadata.Trash.RefreshAsync(token) is { Since: not null } && bucket.CreatedAt < successor
            && !await ListAsync().AnyAsync(item => ObjectLock.Of(item.Version!).Protects(check), token))
        {
            await foreach (var some in ListAsync().Chunk(InFlight))
            {
                var results = await Task.WhenAll(some.Select(item => metadata
                    .DeleteVersionAsync(bucket, new(item.Key), VersionRef.Of(item.Version!), default, check, token)
                    .AsTask()));
                Array.ForEach(results, result => Require(result.Error));
                _report.Removed += some.Length;
            }

            await new BucketOperations(metadata, time).DeleteBucketAsync(bucket.Ref, token);
        }

        metadata.Trash.StopKeeping();
        return await metadata.DeleteBucketAsync(bucket, token) is MetadataError.None or MetadataError.NoSuchBucket;

        IAsyncEnumerable<VersionListItem> ListAsync() => metadata.WalkVersionsAsync(bucket, VersionWalk.All, token);
    }

    private async ValueTask<BucketRecord> AllowImportsAsync(BucketRecord bucket, CancellationToken token)
    {
        if (bucket.HasSetting(BucketSettings.Imported))
        {
            return bucket;
        }

        Require(await metadata.Imports.RequireUpgradeAsync(token));
        var result = await metadata.SetBucketSettingAsync(bucket, BucketSettings.Imported, new byte[] { 0 }, token);
        Require(result.Error);
        return result.Bucket!;
    }

    private async ValueTask<BucketRecord> EnableVersioningAsync(
        BucketRecord bucket, List<LaterBlob> blobs, CancellationToken token)
    {
        bool isLocked = blobs.Exists(IsLocked);
        if (bucket.Versioning != VersioningMode.Enabled
            && (isLocked || blobs.Exists(blob => blob.Root.Mode == VersionMode.On)))
        {
            await SetAsync(BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled));
        }

        if (isLocked && BucketLock.Of(bucket) is null)
        {
            await SetAsync(BucketSettings.ObjectLock, default(BucketLock).Encode());
        }

        return bucket;

        async Task SetAsync(string name, ReadOnlyMemory<byte>? value)
        {
            var result = await metadata.SetBucketSettingAsync(bucket, name, value, token);
            Require(result.Error);
            bucket = result.Bucket!;
            _report.ChangedBuckets.Add(bucket.Name);
        }
    }

    /// <summary>Commits several keys at once, and the versions of each in order. Returns the readable ones.</summary>
    private async ValueTask<List<LaterBlob>> AddAsync(
        BucketRecord bucket, IEnumerable<IEnumerable<LaterBlob>> keys, CancellationToken token)
    {
        List<LaterBlob> all = [];
        foreach (var some in keys.Chunk(InFlight))
        {
            LaterBlob[] added = [.. (await Task.WhenAll(some.Select(AddKeyAsync))).SelectMany(key => key)];
            all.AddRange(added);
            _report.Added += added.Count(blob => !blob.IsReplaced);
            _report.Unreadable += some.Sum(key => key.Count()) - added.Length;
            await progress($"added {_report.Added} later objects");
        }

        return all;

        Task<List<LaterBlob>> AddKeyAsync(IEnumerable<LaterBlob> key) => key.ToAsyncEnumerable()
            .Where((blob, stop) => TryAddAsync(bucket, blob, stop)).ToListAsync(token).AsTask();
    }

    private async ValueTask<bool> TryAddAsync(BucketRecord bucket, LaterBlob blob, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(blob.Id, token);
        if (read.Properties is not { } properties || !ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root)
            || (await _versions.MakeAsync(blob.Id, root!, properties, token)).Version is not { } version)
        {
            return false;
        }

        // A copy of a running store may have a list without its chunks, which must not replace a readable object.
        var unlimited = new RateLimit(time, 0);
        if (blob.Id.IsList && await new BlobCheck(router, new VerifyOptions(), unlimited, unlimited)
            .CheckAsync(blob.Id, properties.SizeBytes, token) is { Fault: MetadataFaultKind.PartMissing })
        {
            return false;
        }

        if (blob.IsImported)
        {
            return await TryInsertAsync(bucket, blob, version, token);
        }

        if (BucketLock.Of(bucket) is { } locks && ObjectLock.Of(version) is { Retention: null } own)
        {
            // The default may have been set while the content was uploaded.
            var held = own with { Retention = locks.RetentionFrom(blob.CreatedAt) };
            version = version with { Fields = held.AddTo(version.Fields) };
        }

        // An upload that stayed open would delete the object's parts when it is aborted or expires.
        if (version.UploadId is { } id && await metadata.FindUploadAsync(bucket, blob.Key, id, token) is { } upload)
        {
            version = version with { Tags = upload.Tags };
            Require(await metadata.AbortUploadAsync(bucket, blob.Key, id, token));
        }

        if (blob.KeepsReplaced || await ReplacesRowAsync(bucket, blob, token))
        {
            // With the write's own time, a restore of a moment can be repeated.
            var at = version.LastModified > blob.CreatedAt ? version.LastModified : blob.CreatedAt;
            metadata.Trash.KeepAs(new(at, "a metadata restore"));
        }

        Require((await metadata.CommitObjectAsync(bucket, blob.Key, version, default, token)).Error);
        return true;
    }

    /// <summary>No append has taken over the content of a version that the log shows as a row.</summary>
    private async ValueTask<bool> ReplacesRowAsync(BucketRecord bucket, LaterBlob blob, CancellationToken token) =>
        !_kept.IsEmpty && blob.Root.Mode != VersionMode.On
        && (await metadata.FindVersionAsync(bucket, blob.Key, VersionRef.Null, token)).Version
            is { IsDeleteMarker: false } replaced
        && _kept.Find(replaced) is not null && _kept.IsNeeded(replaced.Blob.Id, replaced.ReferenceId);

    /// <summary>The source may be gone, so the blob can be the only copy of the version.</summary>
    private async ValueTask<bool> TryInsertAsync(
        BucketRecord bucket, LaterBlob blob, ObjectVersion version, CancellationToken token)
    {
        bool isNull = blob.Root.Fields.Find(VersionFields.SourceId) is null;
        version = version with { Number = blob.Root.ImportedNumber, IsNull = isNull, Fields = blob.Root.Fields };
        var same = isNull
            ? (await metadata.FindVersionAsync(bucket, blob.Key, VersionRef.Null, token)).Version
            : null;
        var replaced = same is { IsImported: true } && same.LastModified <= version.LastModified ? same : null;
        var error = (await metadata.Imports.InsertAsync(bucket, blob.Key, Guid.Empty, version, replaced, token)).Error;
        Require(error is MetadataError.PreconditionFailed or MetadataError.Locked ? MetadataError.None : error);
        return error == MetadataError.None;
    }

    /// <summary>A replaced blob or an upload's part may be a piece of a later object.</summary>
    private async ValueTask KeepBlobsAsync(CancellationToken token)
    {
        for (int shard = 0; shard < metadata.ShardCount; shard++)
        {
            ulong after = 0;
            while (await metadata.ReadGarbageQueueAsync(shard, after, PageItems, token) is [.., var last] items)
            {
                ulong[] deletions = [.. items.Where(item => item.DeleteBlob is not null).Select(item => item.Sequence)];
                Require(await metadata.AcknowledgeGarbageAsync(shard, deletions, token));
                after = last.Sequence;
            }
        }
    }
}
