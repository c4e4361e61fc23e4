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

    public const string Gone = "its content is no longer kept";

    public const string Paused = "undo is paused, and would not keep the present object";

    private const string NotUpgraded =
        "its history returns only once every metadata replica is up and runs this release";

    private readonly DeletionLog _log = new(metadata, router);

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
        var target = plan.TargetOf(key);
        var current = target.Bytes.Length is 0 or > ObjectKey.MaxBytes
            ? null
            : await FindAsync(plan.Target, target, token);
        if (current is not null && IsSame(current, source))
        {
            return await GrantAsync(plan, key, source, current, check, token);
        }

        if (current is not null && FindObstacle(plan, source, current) is { } obstacle)
        {
            return new(target, RestoreOutcome.Skipped, Problem: obstacle);
        }

        if (await FindProblemAsync(plan, key, source, check, token) is { } problem)
        {
            return new(target, RestoreOutcome.Failed, Problem: problem);
        }

        var done = new RestoredKey(target, RestoreOutcome.Restored, source.SizeBytes)
            .Omit(plan.DropsGrants(source) ? Omissions.Acl : null)
            .Omit(AddsRetention(plan, source) ? Omissions.Retention : null);
        if (plan.IsDryRun)
        {
            return done;
        }

        if (await ShareAsync(plan, key, source, row, token) is not { } sharing)
        {
            // A live version has become a row, which the restore reaches later.
            return row is null ? new(target, RestoreOutcome.Unchanged) : new(target, RestoreOutcome.Failed, 0, Gone);
        }

        var error = await CommitAsync(plan, sharing, current);
        if (row is not null)
        {
            metadata.Trash.NoteRestored();
        }

        return Report(done, error);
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

    /// <summary>Returns why a version cannot return; null if it can.</summary>
    public async ValueTask<string?> FindProblemAsync(
        RestorePlan plan, ObjectKey key, ObjectVersion source, RestoreCheck check, CancellationToken token)
    {
        var (bucket, target) = (plan.Source.Bucket, plan.TargetOf(key));
        return target.Bytes.Length is 0 or > ObjectKey.MaxBytes ? "its new key would be empty or too long"
            : await check(StoredObject.Of(new(bucket.Ref, key.Bytes), bucket, source), target)
                ?? (source.IsDeleteMarker ? null : await CheckContentAsync(source, token));
    }

    /// <summary>Puts a row's version back at its place.</summary>
    public async ValueTask<ObjectResult> ReturnAsync(
        RestorePlan plan, TrashRow row, ObjectVersion? replaced, CancellationToken token)
    {
        await _log.NoteReturnAsync(row);
        var result = await metadata.Trash.ReturnAsync(plan.Target!, row, plan.AccessOf(row.Version), replaced, token);
        await (result.Error == MetadataError.None ? _log.NoteReturnAsync(row) : Task.CompletedTask);
        return result;
    }

    /// <summary>Adds a copy of a row's version to the target, below all versions that its key has there.</summary>
    /// <param name="version">The row's version, with the date and the kind of id that the copy gets.</param>
    /// <returns>NoSuchKey if the row is gone.</returns>
    public async ValueTask<ObjectResult> InsertAsync(
        RestorePlan plan, TrashRow row, ObjectVersion version, ObjectVersion? below, CancellationToken token)
    {
        var (bucket, target) = (plan.Target!, plan.TargetOf(row.Key));
        if (version.IsDeleteMarker)
        {
            string owner = bucket.Owner == plan.Source.Bucket.Owner ? version.Owner : bucket.Owner;
            var marker = version with { ReferenceId = SharingId.Create(ids, clock.Now()), Owner = owner, Fields = [] };
            return await metadata.Trash.InsertOldestAsync(bucket, target, marker, below, token);
        }

        if (await ShareAsync(plan, row.Key, row.Version, row, token) is not { } sharing)
        {
            return new(MetadataError.NoSuchKey, null);
        }

        var copy = ToCopy(plan, sharing) with { LastModified = version.LastModified, IsNull = version.IsNull };
        return await shared.CommitSharedAsync(
            sharing, () => metadata.Trash.InsertOldestAsync(bucket, target, copy, below, CancellationToken.None));
    }

    /// <summary>Completes an object that an earlier restore has brought back without its grants.</summary>
    public async Task<RestoredKey> GrantAsync(
        RestorePlan plan,
        ObjectKey key,
        ObjectVersion source,
        ObjectVersion present,
        RestoreCheck check,
        CancellationToken token)
    {
        var target = plan.TargetOf(key);
        var bare = plan with { RestoresAcls = false };
        var access = present.Fields.Find(VersionFields.Access).GetValueOrDefault();
        if (!bare.DropsGrants(source) || !access.Span.SequenceEqual(bare.AccessOf(source).Span))
        {
            return new(target, RestoreOutcome.Unchanged);
        }

        if (!plan.RestoresAcls)
        {
            return new RestoredKey(target, RestoreOutcome.Unchanged).Omit(Omissions.Acl);
        }

        // The content is in the target already, so the rules for another bucket's objects do not apply.
        var within = plan with { Source = plan.Source with { Bucket = plan.Target! }, TargetPrefix = null };
        if (await FindProblemAsync(within, target, source with { Blob = present.Blob }, check, token) is { } problem)
        {
            return new(target, RestoreOutcome.Failed, Problem: problem);
        }

        ChangeOrigin.Current = OriginOf(ChangeCause.PutAcl);
        var result = plan.IsDryRun ? default : await metadata.SetFieldAsync(
            plan.Target!, target, present, new(VersionFields.Access, plan.AccessOf(source)), token);
        return Report(new(target, RestoreOutcome.Restored), result.Error);
    }

    /// <summary>Null for a bucket without object lock.</summary>
    public LockCheck? LockCheckOf(BucketRecord bucket) =>
        BucketLock.Of(bucket) is null ? null : locks.Check(bypassesGovernance: false);

    public DateTimeOffset Now() => clock.Now();

    /// <summary>Whether a copy that stands for a version gets a retention which the version lacked.</summary>
    public bool AddsRetention(RestorePlan plan, ObjectVersion source) => KeepsLocks(plan) && !source.IsDeleteMarker
        && ObjectLock.Of(source).Retention is null && BucketLock.Of(plan.Target!)?.RetentionFrom(Now()) is not null;

    /// <summary>An append may keep the install time of its object.</summary>
    public static bool IsLater(RestorePlan plan, ObjectVersion version) =>
        InstallTime.Of(version) > plan.StartedAt || version.LastModified > plan.StartedAt;

    public static IOException Unavailable(MetadataError error) => new($"the metadata store cannot answer: {error}");

    public static ChangeOrigin OriginOf(ChangeCause cause) =>
        (ChangeOrigin.Current ?? new(cause)) with { Cause = cause };

    /// <summary>A copy onto itself changes the attributes, and keeps the blob.</summary>
    public static bool IsSame(ObjectVersion current, ObjectVersion source) =>
        !current.IsDeleteMarker && current.Blob.Id == source.Blob.Id && current.Headers.SequenceEqual(source.Headers)
        && current.UserMetadata.SequenceEqual(source.UserMetadata) && current.Tags.SequenceEqual(source.Tags);

    public static RestoredKey Report(RestoredKey done, MetadataError error) => error switch
    {
        MetadataError.None => done,
        MetadataError.PreconditionFailed or MetadataError.NoSuchKey or MetadataError.NoSuchVersion =>
            new(done.Key, RestoreOutcome.Skipped, Problem: Changed),
        MetadataError.BucketQuotaExceeded or MetadataError.OwnerQuotaExceeded =>
            new(done.Key, RestoreOutcome.Failed, Problem: "it does not fit the quota"),
        MetadataError.Locked => new(done.Key, RestoreOutcome.Failed, Problem: "a newer version is locked"),
        MetadataError.NotUpgraded => new(done.Key, RestoreOutcome.Failed, Problem: NotUpgraded),
        MetadataError.NoSuchBucket => new(done.Key, RestoreOutcome.Failed, Problem: "the bucket was deleted"),
        _ => throw Unavailable(error),
    };

    /// <summary>Whether the copies stand for the history of a bucket, and not for single objects.</summary>
    private static bool KeepsLocks(RestorePlan plan) => plan is { HasHistory: true, Target: { } target }
        && (plan.IsSourceDeleted || plan.IsInPlace) && BucketLock.Of(target) is not null;

    private string? FindObstacle(RestorePlan plan, ObjectVersion source, ObjectVersion current)
    {
        bool isVersioned = plan.Target!.Versioning != VersioningMode.Off;
        bool isUncovered = plan.IsInPlace
            ? isVersioned && VersionOrder.IsNewer(source.Number, current.Number)
            : current.IsDeleteMarker;
        bool isKept = plan.Target.Versioning == VersioningMode.Enabled || metadata.Trash.Policy?.Since is not null;
        return IsLater(plan, current) ? Changed
            : plan is { Id: null, At: null } && !isUncovered ? "it has a newer version"
            : !isKept && !current.IsDeleteMarker ? Paused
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

    /// <summary>Adds a reference to a version's blob. Returns null if the version no longer has its own.</summary>
    private async ValueTask<SharedBlobs.Sharing?> ShareAsync(
        RestorePlan plan, ObjectKey key, ObjectVersion source, TrashRow? row, CancellationToken token)
    {
        var bucket = plan.Source.Bucket;
        if (row is not null && !await metadata.Trash.TryShareAsync(bucket, row, token))
        {
            return null;
        }

        var referenceId = SharingId.Create(ids, clock.Now());
        var owningKey = source.Blob.OwningKey ?? new OwningKey(bucket, key, source.ReferenceId);
        var added = await metadata.AddReferenceAsync(bucket, key, source, referenceId, token);
        if (added == MetadataError.None && row is not null)
        {
            await _log.NoteRestoreAsync(new(source.Blob.Id, referenceId));
        }

        return added switch
        {
            MetadataError.None => new(bucket, key, source, new(source.Blob.Id, owningKey, referenceId)),
            MetadataError.NoSuchKey or MetadataError.NoSuchBucket => null,
            var error => throw Unavailable(error),
        };
    }

    private ObjectVersion ToCopy(RestorePlan plan, SharedBlobs.Sharing sharing)
    {
        var (bucket, source) = (plan.Target!, sharing.Source);
        IReadOnlyList<VersionField> kept =
        [
            .. source.Fields.Where(field =>
                field.Number == VersionFields.Encryption || (field.Number == VersionFields.Lock && KeepsLocks(plan))),
        ];
        return source with
        {
            Number = 0,
            ReferenceId = sharing.Release.ReferenceId,
            Blob = new BlobReference(
                source.Blob.Id,
                source.Blob.OwningKey ?? new OwningKey(plan.Source.Bucket, sharing.Key, source.ReferenceId)),
            Owner = bucket.Owner == plan.Source.Bucket.Owner ? source.Owner : bucket.Owner,
            UploadId = null,

            // With its old date, a lifecycle rule would expire it again.
            LastModified = clock.Now(),
            Fields = locks.ApplyDefault(bucket, kept.With(VersionFields.Access, plan.AccessOf(source))),
        };
    }

    private async ValueTask<MetadataError> CommitAsync(
        RestorePlan plan, SharedBlobs.Sharing sharing, ObjectVersion? current)
    {
        var (bucket, target, version) = (plan.Target!, plan.TargetOf(sharing.Key), ToCopy(plan, sharing));
        ChangeOrigin.Current = OriginOf(ChangeCause.Copy);
        var result = await shared.CommitSharedAsync(sharing, () => current is { IsDeleteMarker: false }
            ? metadata.ExchangeObjectAsync(
                bucket, target, current.ReferenceId, version, absorbs: false, keepsTags: false, CancellationToken.None)
            : metadata.CommitObjectAsync(
                bucket, target, version, new WriteCondition(IfNoneMatch: "*"), CancellationToken.None));
        return result.Error;
    }
}
