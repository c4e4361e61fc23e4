using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>Puts, tags and deletes objects, each with one metadata command. Thread safe.</summary>
internal sealed class ObjectWrites(
    IMetadataStore metadata,
    IBlobRouter router,
    IIdSource ids,
    ObjectClock clock,
    LockClock locks,
    ObjectReads reads,
    PendingBlobs pending)
{
    private readonly ContentWriter _content = new(metadata, router);

    public async ValueTask<Outcome<StoredObject>> PutObjectAsync(
        ObjectPath path, PutObjectRequest request, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var key = new ObjectKey(path.Key);
        var early = await CheckConditionEarlyAsync(bucket, key, request.Condition, token);
        if (early != ObjectError.None)
        {
            return early;
        }

        var begun = await pending.BeginAsync(bucket, key, request.Owner, ids.NextId(), token);
        var write = new ObjectWrite(begun, request, bucket, clock, locks);
        var tier = ObjectPlacement.Of(bucket, request.Headers);
        var options = PendingBlobs.ToOptions(write.BlobMetadata, request.Content.LengthBytes, write.Describe, tier);
        var (error, put) = await _content.PutAsync(new QuotaClaim(bucket, key), request.Content, options, token);
        if (error != ObjectError.None)
        {
            return error;
        }

        bucket = await pending.FindBucketAgainAsync(bucket, put.Id);
        var version = await pending.DiscardOnFaultAsync(put.Id, write.ToVersionAsync(put, bucket));
        if (pending.IsTooLate(write.BlobMetadata, put.Id))
        {
            await pending.DiscardAsync(put.Id, DeleteScope.Unused);
            return ObjectError.Unavailable;
        }

        // Not cancellable: a client that disconnects now must not leave the outcome unknown.
        var result = await metadata.CommitObjectAsync(bucket, key, version, request.Condition, CancellationToken.None);
        result = await pending.RescueAsync(write.BlobMetadata, put.Id, result);
        if (result.Error.HadNoEffect())
        {
            await pending.DiscardAsync(put.Id, DeleteScope.Unused);
        }

        return StoredObject.OutcomeOf(path, bucket, result);
    }

    public async ValueTask<Outcome<StoredObject>> SetTagsAsync(
        ObjectPath path,
        string? versionId,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token)
    {
        // Check the bucket and the full version id: the number alone could match a later version.
        var found = versionId is null ? default : await reads.FindObjectAsync(path, versionId, token);
        if (found.Error != ObjectError.None)
        {
            return found;
        }

        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        VersionRef? version = found.Value is { } named ? VersionRef.Of(named.Version) : null;
        var result = await metadata.SetTagsAsync(
            bucket, new ObjectKey(path.Key), version, tags, token);
        return StoredObject.OutcomeOf(path, bucket, result);
    }

    public async ValueTask<Outcome<StoredObject>> SetFieldAsync(
        StoredObject found, int number, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        if (await metadata.FindRecordAsync(found.Path.Bucket, token) is not { } bucket)
        {
            return ObjectError.NoSuchBucket;
        }

        var result = await metadata.SetFieldAsync(
            bucket, new ObjectKey(found.Path.Key), found.Version, new VersionField(number, value ?? default), token);
        return result.Error == MetadataError.NoSuchVersion
            ? ObjectError.Conflict
            : StoredObject.OutcomeOf(found.Path, bucket, result);
    }

    public async ValueTask<Outcome<StoredObject>> SetLockAsync(
        StoredObject found, ObjectLock change, bool bypassesGovernance, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(found.Path.Bucket, token);
        if (bucket is null || BucketLock.Of(bucket) is null)
        {
            return bucket is null ? ObjectError.NoSuchBucket : ObjectError.InvalidBucketState;
        }

        var result = await metadata.SetLockAsync(
            bucket, new ObjectKey(found.Path.Key), found.Version, change, locks.Check(bypassesGovernance), token);
        return StoredObject.OutcomeOf(found.Path, bucket, result);
    }

    public async ValueTask<Outcome<StoredObject>> DeleteObjectAsync(
        ObjectPath path, DeleteObjectRequest request, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var key = new ObjectKey(path.Key);
        var condition = request.Condition;
        if (request.VersionId is null)
        {
            var marker = new MarkerSeed(ids.NextId(), clock.Now(), request.Owner);
            return ToDeleted(path, bucket, await metadata.DeleteObjectAsync(bucket, key, condition, marker, token));
        }

        var version = VersionRef.Null;
        if (request.VersionId != VersionIds.Null)
        {
            // A running store never reuses a version number, so the version found is the one deleted.
            var found = await reads.FindVersionAsync(bucket, key, request.VersionId, token);
            if (found?.Version is not { } named)
            {
                return found is { } missed ? ObjectErrorMap.From(missed.Error) : ObjectError.InvalidVersionId;
            }

            version = VersionRef.Of(named);
        }

        LockCheck? check = BucketLock.Of(bucket) is null ? null : locks.Check(request.BypassesGovernance);
        return ToDeleted(
            path, bucket, await metadata.DeleteVersionAsync(bucket, key, version, condition, check, token));
    }

    /// <summary>A delete marker in the result, whether removed or created, is not an error.</summary>
    private static Outcome<StoredObject> ToDeleted(ObjectPath path, BucketRecord bucket, ObjectResult result) =>
        result switch
        {
            { Error: not MetadataError.None } => ObjectErrorMap.From(result.Error),
            { Version: { } version } => StoredObject.Of(path, bucket, version),
            _ => ObjectError.NoSuchVersion,
        };

    /// <summary>
    /// Checks a write condition before the body is read, so that a lost race costs no upload. The shard checks again at
    /// commit.
    /// </summary>
    private async ValueTask<ObjectError> CheckConditionEarlyAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, CancellationToken token)
    {
        if (condition is { IfMatch: null, IfNoneMatch: null })
        {
            return ObjectError.None;
        }

        var found = await metadata.FindObjectAsync(bucket, key, token);
        if (found.Error is not (MetadataError.None or MetadataError.NoSuchKey))
        {
            return ObjectErrorMap.From(found.Error);
        }

        return ObjectErrorMap.From(condition.Check(found.Version));
    }
}
