using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Undo;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Undo;

/// <summary>
/// Restores single keys. Like a copy, it adds a reference and then commits, on the condition that the key is still as
/// it was seen. So an interruption leaks at most a reference, and a repeated call changes nothing. Throws
/// <see cref="IOException"/> for a fault that may pass. Thread safe.
/// </summary>
internal sealed class KeyRestores(
    ShardedMetadataStore metadata,
    IBlobRouter router,
    IIdSource ids,
    ObjectClock clock,
    LockClock locks,
    SharedBlobs shared)
{
    public const string Changed = "it has changed since the restore began";

    private const string Gone = "its content is no longer kept";

    /// <summary>Returns the current version, which may be a delete marker.</summary>
    public async ValueTask<ObjectVersion?> FindAsync(BucketRecord? bucket, ObjectKey key, CancellationToken token) =>
        (bucket is null ? default : await metadata.FindObjectAsync(bucket, key, token)) switch
        {
            { Error: MetadataError.None or MetadataError.NoSuchKey or MetadataError.NoSuchBucket } found =>
                found.Version,
            var failed => throw Unavailable(failed.Error),
        };

    /// <param name="row">Null if the version is live.</param>
    public async Task<RestoredKey> RestoreAsync(
        RestorePlan plan,
        ObjectKey key,
        ObjectVersion source,
        TrashRow? row,
        RestoreCheck check,
        CancellationToken token)
    {
        var (bucket, target) = (plan.Source.Bucket, plan.TargetOf(key));
        if (target.Bytes.Length is 0 or > ObjectKey.MaxBytes)
        {
            return new(key, RestoreOutcome.Failed, Problem: "its new key would be empty or too long");
        }

        var current = await FindAsync(plan.Target, target, token);
        if (current is not null && IsSame(current, source))
        {
            return new(target, RestoreOutcome.Unchanged);
        }

        if (current is not null && FindObstacle(plan, source, current) is { } obstacle)
        {
            return new(target, RestoreOutcome.Skipped, Problem: obstacle);
        }

        if ((await check(StoredObject.Of(new(bucket.Ref, key.Bytes), bucket, source), target)
            ?? await CheckContentAsync(source, token)) is { } problem)
        {
            return new(target, RestoreOutcome.Failed, Problem: problem);
        }

        if (plan.IsDryRun)
        {
            return new(target, RestoreOutcome.Restored, source.SizeBytes);
        }

        if (row is not null && !await metadata.Trash.TryShareAsync(bucket, row, token))
        {
            return new(target, RestoreOutcome.Failed, Problem: Gone);
        }

        var referenceId = SharingId.Create(ids, clock.Now());
        var added = await metadata.AddReferenceAsync(bucket, key, source, referenceId, token);
        if (added == MetadataError.NoSuchKey)
        {
            // A live version has become a row, which the restore reaches later.
            return row is null ? new(target, RestoreOutcome.Unchanged) : new(target, RestoreOutcome.Failed, 0, Gone);
        }

        var error = added == MetadataError.None ? await CommitAsync(plan, key, source, current, referenceId) : added;
        if (row is not null)
        {
            metadata.Trash.NoteRestored();
        }

        return Report(new(target, RestoreOutcome.Restored, source.SizeBytes), error);
    }

    /// <summary>Deletes exactly this version, which gets a row.</summary>
    public async Task<RestoredKey> DeleteAsync(
        RestorePlan plan, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        var deleted = new RestoredKey(key, RestoreOutcome.Deleted, version.SizeBytes);
        if (plan.IsDryRun)
        {
            return deleted;
        }

        ChangeOrigin.Current = OriginOf(ChangeCause.Delete);
        var result = await metadata.ExchangeObjectAsync(
            plan.Target!, key, version.ReferenceId, version: null, absorbs: false, keepsTags: false, token);
        return Report(deleted, result.Error);
    }

    /// <summary>Removes the plan's delete markers from the top of a key's versions.</summary>
    public async Task<RestoredKey> UncoverAsync(RestorePlan plan, ObjectKey key, CancellationToken token)
    {
        var bucket = plan.Target!;
        var top = await FindAsync(bucket, key, token);
        while (!plan.IsDryRun && IsDue(plan, top))
        {
            // The condition keeps an object that has meanwhile replaced a null marker.
            LockCheck? check = BucketLock.Of(bucket) is null ? null : locks.Check(bypassesGovernance: false);
            var removed = await metadata.DeleteVersionAsync(
                bucket, key, VersionRef.Of(top!), new WriteCondition(IfNoneMatch: "*"), check, token);
            if (removed.Error != MetadataError.None)
            {
                return Report(new(key, RestoreOutcome.Failed), removed.Error);
            }

            top = await FindAsync(bucket, key, token);
        }

        bool isBack = plan.IsDryRun || top is { IsDeleteMarker: false };
        return new(key, isBack ? RestoreOutcome.Restored : RestoreOutcome.Unchanged, top?.SizeBytes ?? 0);
    }

    /// <summary>An append may keep the install time of its object.</summary>
    public static bool IsLater(RestorePlan plan, ObjectVersion version) =>
        InstallTime.Of(version) > plan.StartedAt || version.LastModified > plan.StartedAt;

    public static bool IsDue(RestorePlan plan, ObjectVersion? marker) => marker is { IsDeleteMarker: true }
        && marker.LastModified >= plan.MarkersSince && marker.LastModified <= plan.StartedAt;

    public static IOException Unavailable(MetadataError error) => new($"the metadata store cannot answer: {error}");

    private static ChangeOrigin OriginOf(ChangeCause cause) =>
        (ChangeOrigin.Current ?? new(cause)) with { Cause = cause };

    /// <summary>A copy onto itself changes the attributes, and keeps the blob.</summary>
    private static bool IsSame(ObjectVersion current, ObjectVersion source) =>
        !current.IsDeleteMarker && current.Blob.Id == source.Blob.Id && current.Headers.SequenceEqual(source.Headers)
        && current.UserMetadata.SequenceEqual(source.UserMetadata) && current.Tags.SequenceEqual(source.Tags);

    private static RestoredKey Report(RestoredKey done, MetadataError error) => error switch
    {
        MetadataError.None => done,
        MetadataError.PreconditionFailed or MetadataError.NoSuchKey =>
            new(done.Key, RestoreOutcome.Skipped, Problem: Changed),
        MetadataError.BucketQuotaExceeded or MetadataError.OwnerQuotaExceeded =>
            new(done.Key, RestoreOutcome.Failed, Problem: "it does not fit the quota"),
        MetadataError.NoSuchBucket => new(done.Key, RestoreOutcome.Failed, Problem: "the bucket was deleted"),
        _ => throw Unavailable(error),
    };

    private string? FindObstacle(RestorePlan plan, ObjectVersion source, ObjectVersion current)
    {
        bool isVersioned = plan.Target!.Versioning != VersioningMode.Off;
        bool isUncovered = plan.IsInPlace
            ? isVersioned && VersionOrder.IsNewer(source.Number, current.Number)
            : current.IsDeleteMarker;
        bool isKept = plan.Target.Versioning == VersioningMode.Enabled || metadata.Trash.Policy?.Since is not null;
        return IsLater(plan, current) ? Changed
            : plan is { Id: null, At: null } && !isUncovered ? "it has a newer version"
            : !isKept && !current.IsDeleteMarker ? "undo is paused, and would not keep the present object"
            : null;
    }

    /// <summary>A metadata store from a backup has rows whose blobs were deleted since. A drop leaves rows
    /// that lack a chunk.</summary>
    private async ValueTask<string?> CheckContentAsync(ObjectVersion source, CancellationToken token) =>
        (await BlobCheck.Unpaced(router).CheckAsync(source.Blob.Id, null, token)).Fault switch
        {
            null => null,
            MetadataFaultKind.BlobMissing or MetadataFaultKind.PartMissing => Gone,
            var fault => $"its content cannot be read now ({fault})",
        };

    private async ValueTask<MetadataError> CommitAsync(
        RestorePlan plan, ObjectKey key, ObjectVersion source, ObjectVersion? current, Guid referenceId)
    {
        var (bucket, target) = (plan.Target!, plan.TargetOf(key));
        var owningKey = source.Blob.OwningKey ?? new OwningKey(plan.Source.Bucket, key, source.ReferenceId);
        var version = source with
        {
            Number = 0,
            ReferenceId = referenceId,
            Blob = new BlobReference(source.Blob.Id, owningKey),
            Owner = bucket.Owner,
            UploadId = null,

            // With its old date, a lifecycle rule would expire it again.
            LastModified = clock.Now(),
            Fields = locks.ApplyDefault(bucket, [.. source.Fields.Where(f => f.Number == VersionFields.Encryption)]),
        };
        ChangeOrigin.Current = OriginOf(ChangeCause.Copy);
        var sharing = new SharedBlobs.Sharing(
            plan.Source.Bucket, key, source, new(source.Blob.Id, owningKey, referenceId));
        var result = await shared.CommitSharedAsync(sharing, () => current is { IsDeleteMarker: false }
            ? metadata.ExchangeObjectAsync(
                bucket, target, current.ReferenceId, version, absorbs: false, keepsTags: false, CancellationToken.None)
            : metadata.CommitObjectAsync(
                bucket, target, version, new WriteCondition(IfNoneMatch: "*"), CancellationToken.None));
        return result.Error;
    }
}
