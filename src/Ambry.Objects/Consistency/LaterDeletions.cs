using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Repeats the deletions of the deletion log in a restored store that has its later objects. The versions become rows
/// of undo with their own times. Used once, like <see cref="LaterObjects"/>.
/// </summary>
/// <param name="keepsRows">False if the restored store has no undo. The blobs then stay without a key.</param>
internal sealed class LaterDeletions(
    ShardedMetadataStore metadata, KnownDeletions known, bool keepsRows, TimeProvider time, LaterObjectsReport report)
{
    /// <summary>The blobs that the report names.</summary>
    private readonly HashSet<BlobId> _named = [];

    /// <summary>The needed blobs that have a key or a row.</summary>
    private readonly HashSet<BlobId> _held = [];

    /// <param name="later">All blobs since the restore point.</param>
    public async Task RunAsync(IEnumerable<LaterBlob> later, Func<string, Task> progress, CancellationToken token)
    {
        report.AreDeletionsUnknown = known.IsUnknown;
        report.Notes.LoggedUntil = known.Until;
        foreach (var bucket in known.IsEmpty ? [] : await metadata.ListBucketsAsync(token))
        {
            await foreach (var some in LaterObjects.ListVersionsAsync(metadata, bucket, default, token)
                .Chunk(LaterObjects.InFlight))
            {
                bool?[] outcomes = await Task.WhenAll(some.Select(item => RepeatAsync(bucket, item, token)));
                report.Deleted += outcomes.Count(isDeleted => isDeleted == true);
                report.StillLive.UnionWith(some.Where((_, at) => outcomes[at] == false)
                    .Select(item => $"{bucket.Name}/{new ObjectKey(item.Key)}"));
                _named.UnionWith(some.Where((_, at) => outcomes[at] == false)
                    .Select(item => item.Version!.Blob.Id));
                _held.UnionWith(some.Select(item => item.Version!)
                    .Where(one => known.IsNeeded(one.Blob.Id, one.ReferenceId)).Select(one => one.Blob.Id));
                await progress($"repeated {report.Deleted} later deletions");
            }

            if (known.FindBucket(bucket.Name, bucket.CreatedAt) is { } deletedAt
                && !await LaterObjects.ListVersionsAsync(metadata, bucket, default, token).AnyAsync(token))
            {
                await DeleteBucketAsync(bucket, deletedAt, token);
            }
        }

        await (known.IsEmpty ? Task.CompletedTask : NameKeylessAsync(later, token));
    }

    /// <summary>Names the content that was live at the loss, and is only a row now, or not even that.</summary>
    private async Task NameKeylessAsync(IEnumerable<LaterBlob> later, CancellationToken token)
    {
        var deleted = (await metadata.Trash.ListBucketsAsync(token)).Select(one => one.Record);
        foreach (var bucket in (await metadata.ListBucketsAsync(token)).Concat(deleted))
        {
            await foreach (var row in metadata.Trash.WalkAsync(new(bucket, default), token)
                .Where(one => !one.IsReturned && known.IsNeeded(one.Version.Blob.Id, one.Version.ReferenceId)))
            {
                _held.Add(row.Version.Blob.Id);
                if ((known.Find(row.Version) is null || await HasLostNameAsync(bucket, row.Key, row.Version, token))
                    && _named.Add(row.Version.Blob.Id))
                {
                    report.Notes.AddKeyless($"{bucket.Name}/{row.Key}", hasRow: true);
                }
            }
        }

        foreach (var blob in later.Where(one => known.IsNeeded(one.Id, one.Root.ReferenceId) && _held.Add(one.Id)))
        {
            report.Notes.AddKeyless($"{blob.Root.BucketName}/{blob.Key}", hasRow: false);
        }
    }

    /// <summary>Whether the log shows a live copy, new name or undo of the content that this store lacks.</summary>
    private async Task<bool> HasLostNameAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        known.IsNeeded(version.Blob.Id, version.ReferenceId)
        && known.HasOther(version.Blob.Id, await metadata.Deletions.ListReferencesAsync(bucket, key, version, token));

    /// <summary>Whether the key lived on with a copy that this store lacks, and would lose its object.</summary>
    private async Task<bool> HasLostSurvivorAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        if (known.FindSurvivor(version.ReferenceId) is not { } survivor)
        {
            return false;
        }

        var current = (await metadata.FindObjectAsync(bucket, key, token)).Version;
        return current is { IsDeleteMarker: false } && known.Find(current) is not null
            && !await LaterObjects.ListVersionsAsync(metadata, bucket, key.Bytes, token)
                .TakeWhile(item => item.Key.Span.SequenceEqual(key.Span))
                .AnyAsync(item => item.Version!.ReferenceId == survivor, token);
    }

    /// <summary>Returns whether the version was removed; null unless the log has its deletion.</summary>
    private async Task<bool?> RepeatAsync(BucketRecord bucket, VersionListItem item, CancellationToken token)
    {
        var (key, version) = (new ObjectKey(item.Key), item.Version!);
        if (known.Find(version) is not { } at)
        {
            return null;
        }

        // A successor that this store has would have replaced the version. A lost name may have been this very key.
        if (known.IsOutlived(version.ReferenceId) || await HasLostNameAsync(bucket, key, version, token)
            || await HasLostSurvivorAsync(bucket, key, version, token))
        {
            return false;
        }

        var error = await DeleteAsync(bucket, item, at, token);
        LaterObjects.Require(error == MetadataError.Locked ? MetadataError.None : error);
        return error == MetadataError.None;
    }

    private async Task<MetadataError> DeleteAsync(
        BucketRecord bucket, VersionListItem item, DateTimeOffset at, CancellationToken token)
    {
        KeepAs(at);
        LockCheck? check = BucketLock.Of(bucket) is null ? null : new(time.GetUtcNow(), BypassesGovernance: true);
        var selector = VersionRef.Of(item.Version!);
        return (await metadata.DeleteVersionAsync(bucket, new(item.Key), selector, default, check, token)).Error;
    }

    /// <summary>Only delete markers and uploads are left in it.</summary>
    private async Task DeleteBucketAsync(BucketRecord bucket, DateTimeOffset at, CancellationToken token)
    {
        await foreach (var some in metadata.WalkVersionsAsync(bucket, VersionWalk.All, token)
            .Chunk(LaterObjects.InFlight))
        {
            var errors = await Task.WhenAll(some.Select(marker => DeleteAsync(bucket, marker, at, token)));
            Array.ForEach(errors, LaterObjects.Require);
        }

        KeepAs(at);
        await new BucketOperations(metadata, time).DeleteBucketAsync(bucket.Ref, token);
        if (await metadata.FindBucketAsync(bucket.Name, token) is null)
        {
            report.DeletedBuckets.Add(bucket.Name);
            report.CreatedBuckets.Remove(bucket.Name);
        }
    }

    private void KeepAs(DateTimeOffset at)
    {
        if (keepsRows)
        {
            metadata.Trash.KeepAs(new(at, "a metadata restore"));
        }
    }
}
