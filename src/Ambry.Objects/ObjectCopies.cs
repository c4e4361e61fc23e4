using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>Copies an object by giving its blob another key; no bytes move. Thread safe.</summary>
internal sealed class ObjectCopies(
    IMetadataStore metadata, IIdSource ids, ObjectClock clock, LockClock locks, ObjectReads reads, SharedBlobs shared)
{
    public async ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        ObjectPath source,
        string? sourceVersionId,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token)
    {
        for (int attempt = 0; attempt < SharedBlobs.CopyAttempts; attempt++)
        {
            var sourceBucket = await metadata.FindRecordAsync(source.Bucket, token);
            var targetBucket = await metadata.FindRecordAsync(target.Bucket, token);
            if (sourceBucket is null || targetBucket is null)
            {
                return ObjectError.NoSuchBucket;
            }

            var found = await reads.FindObjectAsync(source, sourceVersionId, token);
            if (found.Error != ObjectError.None || found.Value is null)
            {
                return found;
            }

            var request = decide(found.Value);
            var sourceKey = new ObjectKey(source.Key);
            var version = found.Value.Version;
            if (reads.Failed.Lost.Contains(version.Blob.Id))
            {
                // A copy reads nothing, and would report a success for another key without content.
                return ObjectError.Corrupt;
            }

            Invariant.Check(version.IsEncrypted() == request.Fields.Find(VersionFields.Encryption).HasValue);
            var referenceId = SharingId.Create(ids, clock.Now());
            var added = await metadata.AddReferenceAsync(sourceBucket, sourceKey, version, referenceId, token);
            if (added == MetadataError.NoSuchKey)
            {
                continue;
            }

            return added == MetadataError.None
                ? await InstallCopyAsync(sourceBucket, version, targetBucket, target, request, referenceId, sourceKey)
                : ObjectErrorMap.From(added);
        }

        return ObjectError.Conflict;
    }

    /// <summary>Commits the second key, and releases the reference if the commit is refused.</summary>
    private async ValueTask<Outcome<StoredObject>> InstallCopyAsync(
        BucketRecord sourceBucket,
        ObjectVersion source,
        BucketRecord targetBucket,
        ObjectPath target,
        CopyObjectRequest request,
        Guid referenceId,
        ObjectKey sourceKey)
    {
        var owningKey = source.Blob.OwningKey ?? new OwningKey(sourceBucket, sourceKey, source.ReferenceId);
        var version = new ObjectVersion
        {
            ReferenceId = referenceId,
            Blob = new BlobReference(source.Blob.Id, owningKey),
            SizeBytes = source.SizeBytes,
            ETag = source.ETag,
            LastModified = clock.Now(),
            Owner = request.Owner,
            Headers = request.Headers,
            UserMetadata = request.UserMetadata,
            Tags = request.Tags,
            Fields = locks.ApplyDefault(targetBucket, request.Fields),
            Checksum = request.Checksum,
            Parts = source.Parts,
        };
        var sharing = new SharedBlobs.Sharing(
            sourceBucket, sourceKey, source, new ReferenceRelease(source.Blob.Id, owningKey, referenceId));
        var result = await shared.CommitSharedAsync(sharing, () => metadata.CommitObjectAsync(
            targetBucket,
            new ObjectKey(target.Key),
            version,
            request.Condition,
            CancellationToken.None));
        return StoredObject.OutcomeOf(target, targetBucket, result);
    }
}
