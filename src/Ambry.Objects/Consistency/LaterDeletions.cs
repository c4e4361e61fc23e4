using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Repeats the deletions of the deletion log in a restored store that has its later objects. The versions become rows
/// of undo with their own times. Used once, like <see cref="LaterObjects"/>.
/// </summary>
/// <param name="keepsRows">False if the restored store has no undo. The blobs then stay without a key.</param>
internal sealed class LaterDeletions(
    ShardedMetadataStore metadata, KnownDeletions known, bool keepsRows, TimeProvider time, LaterObjectsReport report)
{
    public async Task RunAsync(Func<string, Task> progress, CancellationToken token)
    {
        report.AreDeletionsUnknown = known.IsUnknown;
        foreach (var bucket in known.IsEmpty ? [] : await metadata.ListBucketsAsync(token))
        {
            await foreach (var some in LaterObjects.ListVersionsAsync(metadata, bucket, default, token)
                .Chunk(LaterObjects.InFlight))
            {
                bool?[] outcomes = await Task.WhenAll(some.Select(item => RepeatAsync(bucket, item, token)));
                report.Deleted += outcomes.Count(isDeleted => isDeleted == true);
                report.StillLive.UnionWith(some.Where((_, at) => outcomes[at] == false)
                    .Select(item => $"{bucket.Name}/{new ObjectKey(item.Key)}"));
                await progress($"repeated {report.Deleted} later deletions");
            }

            if (known.FindBucket(bucket.Name, bucket.CreatedAt) is { } deletedAt
                && !await LaterObjects.ListVersionsAsync(metadata, bucket, default, token).AnyAsync(token))
            {
                await DeleteBucketAsync(bucket, deletedAt, token);
            }
        }
    }

    /// <summary>Returns whether the version was removed; null unless the log has its deletion.</summary>
    private async Task<bool?> RepeatAsync(BucketRecord bucket, VersionListItem item, CancellationToken token)
    {
        var (key, version) = (new ObjectKey(item.Key), item.Version!);
        if (known.Find(version) is not { } at)
        {
            return null;
        }

        // This store lacks later copies and names, so the version may be the only way to their content.
        if (known.IsNeeded(version.Blob.Id, version.ReferenceId)
            && !(await metadata.Deletions.ListReferencesAsync(bucket, key, version, token)).Any(known.IsLive))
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
