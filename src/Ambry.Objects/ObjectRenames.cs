using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// Renames objects: adds a reference to the blob, commits the new key, and removes the old key. Each step is durable
/// before the next, so the object always has a key. A crash leaves an extra reference or both keys; retrying the
/// request removes the old key. With versioning, the new key gets a new version and the old key a delete marker.
/// </summary>
internal sealed class ObjectRenames(
    IMetadataStore metadata, IIdSource ids, ObjectClock clock, LockClock locks, SharedBlobs shared)
{
    public async ValueTask<Outcome<StoredObject>> RenameObjectAsync(
        ObjectPath source, ObjectPath target, RenameObjectRequest request, CancellationToken token)
    {
        for (int attempt = 0; attempt < SharedBlobs.CopyAttempts; attempt++)
        {
            var bucket = await metadata.FindRecordAsync(source.Bucket, token);
            if (bucket is null)
            {
                return ObjectError.NoSuchBucket;
            }

            var found = await metadata.FindObjectAsync(bucket, new ObjectKey(source.Key), token);
            var present = await metadata.FindObjectAsync(bucket, new ObjectKey(target.Key), token);
            foreach (var error in new[] { found.Error, present.Error })
            {
                if (error is not (MetadataError.None or MetadataError.NoSuchKey))
                {
                    return ObjectErrorMap.From(error);
                }
            }

            var displaced = present.Error == MetadataError.None ? present.Version : null;
            var renaming = new Renaming(bucket, source, target, found.Version, displaced);
            if (FindEarlier(renaming, request) is { } earlier)
            {
                return earlier.Error == ObjectError.None
                    ? await FinishAsync(renaming, earlier.Source, mayKeep: null)
                    : earlier.Error;
            }

            if (found.Version is null || found.Error != MetadataError.None)
            {
                return ObjectError.NoSuchKey;
            }

            request.Check(
                StoredObject.Of(source, bucket, found.Version),
                displaced is null ? null : StoredObject.Of(target, bucket, displaced));
            var installed = await InstallRenamedAsync(renaming, found.Version, request, token);
            if (installed.Error == MetadataError.None)
            {
                return await FinishAsync(
                    renaming with { Target = installed.Version }, found.Version.ReferenceId, request.MayKeep);
            }

            if (installed.Error is not (MetadataError.PreconditionFailed or MetadataError.NoSuchKey))
            {
                return ObjectErrorMap.From(installed.Error);
            }
        }

        return ObjectError.Conflict;
    }

    /// <summary>Detects a retry of this request, or another request with the same token.</summary>
    private static (ObjectError Error, Guid Source)? FindEarlier(Renaming renaming, RenameObjectRequest request)
    {
        if (request.ClientToken is null || RenameMark.Find(renaming.Target) is not { } mark)
        {
            return null;
        }

        var same = RenameMark.Of(renaming.SourcePath, request, mark.Source);
        return mark.Token != same.Token ? null
            : mark.Parameters != same.Parameters ? (ObjectError.ParametersDiffer, default)
            : (ObjectError.None, mark.Source);
    }

    /// <summary>Returns PreconditionFailed or NoSuchKey if either key changed since its look-up.</summary>
    private async ValueTask<ObjectResult> InstallRenamedAsync(
        Renaming renaming, ObjectVersion source, RenameObjectRequest request, CancellationToken token)
    {
        // The last step needs the upgrade, and must not fail for it once both keys exist.
        if (renaming.IsVersioned && await metadata.RequireUpgradeAsync(token) is not MetadataError.None and var refusal)
        {
            return new ObjectResult(refusal, null);
        }

        var key = new ObjectKey(renaming.SourcePath.Key);
        var referenceId = SharingId.Create(ids, clock.Now());
        var added = await metadata.AddReferenceAsync(renaming.Bucket, key, source, referenceId, token);
        if (added != MetadataError.None)
        {
            return new ObjectResult(added, null);
        }

        var owningKey = source.Blob.OwningKey ?? new OwningKey(renaming.Bucket, key, source.ReferenceId);
        var mark = request.ClientToken is null ? null : RenameMark.Of(renaming.SourcePath, request, source.ReferenceId);
        var fields = RenameMark.Replace(source.Fields, mark).With(VersionFields.Lock, null);
        var version = source with
        {
            ReferenceId = referenceId,
            Blob = new BlobReference(source.Blob.Id, owningKey),
            Fields = locks.ApplyDefault(renaming.Bucket, fields),

            // Lifecycle rules date a noncurrent version by its successor.
            LastModified = renaming.IsVersioned ? clock.Now() : source.LastModified,
            UploadId = null,
        };
        var target = new ObjectKey(renaming.TargetPath.Key);
        var sharing = new SharedBlobs.Sharing(
            renaming.Bucket, key, source, new ReferenceRelease(source.Blob.Id, owningKey, referenceId));
        return await shared.CommitSharedAsync(sharing, () => renaming.Target is { } displaced
            ? metadata.ExchangeObjectAsync(
                renaming.Bucket,
                target,
                displaced.ReferenceId,
                version,
                absorbs: false,
                keepsTags: false,
                CancellationToken.None)
            : metadata.CommitObjectAsync(
                renaming.Bucket, target, version, new WriteCondition(IfNoneMatch: "*"), CancellationToken.None));
    }

    /// <summary>Removes the old key, unless it has been overwritten since.</summary>
    /// <param name="mayKeep">Null if an earlier request installed the new key.</param>
    private async ValueTask<Outcome<StoredObject>> FinishAsync(
        Renaming renaming, Guid source, Func<ObjectVersion, bool>? mayKeep)
    {
        var target = renaming.Target!;
        var gone = await metadata.ExchangeObjectAsync(
            renaming.Bucket,
            new ObjectKey(renaming.SourcePath.Key),
            source,
            renaming.IsVersioned ? ObjectVersion.Marker(new(ids.NextId(), clock.Now(), target.Owner)) : null,
            absorbs: false,
            keepsTags: false,
            CancellationToken.None);
        if (gone is { Error: MetadataError.None, Version: { } last } && mayKeep is not null
            && !(last.Tags.SequenceEqual(target.Tags) && HasSameAccess(last, target)) && mayKeep(last))
        {
            target = await KeepTagsAsync(renaming, target, last);
            target = await KeepAccessAsync(renaming, target, last);
        }

        return gone.Error is MetadataError.None or MetadataError.NoSuchKey or MetadataError.PreconditionFailed
            ? StoredObject.Of(renaming.TargetPath, renaming.Bucket, target)
            : ObjectErrorMap.From(gone.Error);
    }

    /// <summary>Tagging creates no version, so the old key's tags may have changed before its removal.</summary>
    private async ValueTask<ObjectVersion> KeepTagsAsync(Renaming renaming, ObjectVersion target, ObjectVersion last)
    {
        if (last.Tags.SequenceEqual(target.Tags))
        {
            return target;
        }

        var set = await metadata.SetTagsAsync(
            renaming.Bucket,
            new ObjectKey(renaming.TargetPath.Key),
            VersionRef.Of(target),
            last.Tags,
            CancellationToken.None);
        return set.Error == MetadataError.None && set.Version is { } tagged ? tagged : target;
    }

    /// <summary>The ACL changes in place too.</summary>
    private async ValueTask<ObjectVersion> KeepAccessAsync(Renaming renaming, ObjectVersion target, ObjectVersion last)
    {
        if (HasSameAccess(last, target))
        {
            return target;
        }

        var access = new VersionField(VersionFields.Access, last.Fields.Find(VersionFields.Access) ?? default);
        var set = await metadata.SetFieldAsync(
            renaming.Bucket, new ObjectKey(renaming.TargetPath.Key), target, access, CancellationToken.None);
        return set.Version ?? target;
    }

    private static bool HasSameAccess(ObjectVersion one, ObjectVersion other) =>
        one.Fields.Find(VersionFields.Access).GetValueOrDefault().Span
            .SequenceEqual(other.Fields.Find(VersionFields.Access).GetValueOrDefault().Span);

    private sealed record Renaming(
        BucketRecord Bucket,
        ObjectPath SourcePath,
        ObjectPath TargetPath,
        ObjectVersion? Source,
        ObjectVersion? Target)
    {
        public bool IsVersioned => Bucket.Versioning != VersioningMode.Off;
    }
}
