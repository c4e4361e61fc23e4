using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>Multipart uploads: a part is a blob, and Complete writes one metadata blob over them.</summary>
internal sealed class MultipartUploads(
    IMetadataStore metadata,
    IBlobRouter router,
    IIdSource ids,
    ObjectClock clock,
    LockClock locks,
    ObjectReads reads,
    PendingBlobs pending,
    BlobSharedParts sharedParts)
{
    private readonly ContentWriter _content = new(metadata, router);

    public async ValueTask<Outcome<UploadRecord>> CreateUploadAsync(
        ObjectPath path, CreateUploadRequest request, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var now = clock.Now();
        var upload = new UploadRecord
        {
            Id = UploadIds.Create(ids.NextId(), now),
            Key = new ObjectKey(path.Key),
            InitiatedAt = now,
            Owner = request.Owner,
            Headers = request.Headers,
            UserMetadata = request.UserMetadata,
            Tags = request.Tags,
            Fields = request.Fields,
            ChecksumAlgorithm = request.ChecksumAlgorithm,
            ChecksumIsComposite = request.ChecksumIsComposite,
        };
        var error = await metadata.CreateUploadAsync(bucket, upload, token);
        return error == MetadataError.None ? upload : ObjectErrorMap.From(error);
    }

    public async ValueTask<Outcome<UploadRecord>> FindUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token)
    {
        var located = await LocateUploadAsync(path, uploadId, token);
        return located.Upload is null ? located.Error : located.Upload;
    }

    public async ValueTask<Outcome<PartRecord>> PutPartAsync(
        ObjectPath path, string uploadId, int partNumber, ObjectContent content, CancellationToken token)
    {
        var located = await LocateUploadAsync(path, uploadId, token);
        if (located.Upload is null || located.Bucket is null)
        {
            return located.Error;
        }

        var upload = located.Upload;
        var begun = await pending.BeginAsync(located.Bucket, upload.Key, upload.Owner, upload.Id, token);
        var write = new PartWrite(begun, partNumber, content, clock.Now);
        var tier = ObjectPlacement.Of(located.Bucket, upload.Headers);
        var options = PendingBlobs.ToOptions(write.BlobMetadata, content.LengthBytes, write.Describe, tier);
        options = options with { IsLaterPart = partNumber > 1 };
        var claim = new QuotaClaim(located.Bucket, upload.Key, new PartName(upload.Id, partNumber));
        var (refusal, put) = await _content.PutAsync(claim, content, options, token);
        if (refusal != ObjectError.None)
        {
            return refusal;
        }

        if (pending.IsTooLate(write.BlobMetadata, put.Id))
        {
            await pending.DiscardAsync(put.Id, DeleteScope.Unused);
            return ObjectError.Unavailable;
        }

        var part = write.ToRecord(put);
        var error = await metadata.PutPartAsync(
            located.Bucket, located.Upload.Key, located.Upload.Id, part, CancellationToken.None);
        error = await pending.RescueAsync(write.BlobMetadata, put.Id, error);
        if (error.HadNoEffect())
        {
            await pending.DiscardAsync(put.Id, DeleteScope.Unused);
        }

        return error == MetadataError.None ? part : ObjectErrorMap.From(error);
    }

    public async ValueTask<Outcome<PartRecord>> SharePartAsync(
        StoredObject source,
        ObjectPath path,
        string uploadId,
        int partNumber,
        ContentDigest digest,
        CancellationToken token)
    {
        var located = await LocateUploadAsync(path, uploadId, token);
        if (located.Upload is not { } upload || located.Bucket is not { } bucket)
        {
            return located.Error;
        }

        if (source.Version.IsEncrypted() || upload.Fields.Find(VersionFields.Encryption) is not null)
        {
            // All parts of an object have one data key.
            return ObjectError.Conflict;
        }

        var begun = await pending.BeginAsync(bucket, upload.Key, upload.Owner, upload.Id, token);
        var blobMetadata = begun with
        {
            PartNumber = partNumber,
            ETag = digest.ETag,
            LastModified = clock.Now(),
            Checksums = digest.Checksums,
        };
        var share = await sharedParts.ShareAsync(source, blobMetadata, piecesMax: null, groups: null, token);
        if (share.Release is null)
        {
            return share.Error;
        }

        if (pending.IsTooLate(blobMetadata, share.List.Id))
        {
            await sharedParts.UndoAsync(share);
            return ObjectError.Unavailable;
        }

        var part = new PartRecord(
            partNumber,
            share.List.Id,
            share.List.SizeBytes,
            blobMetadata.ETag,
            blobMetadata.LastModified,
            blobMetadata.Checksums);
        var error = await metadata.PutPartAsync(bucket, upload.Key, upload.Id, part, CancellationToken.None);
        if (error.HadNoEffect())
        {
            await sharedParts.UndoAsync(share);
        }

        return error == MetadataError.None ? part : ObjectErrorMap.From(error);
    }

    public async ValueTask<Outcome<PartListPage>> ListPartsAsync(
        ObjectPath path, string uploadId, int afterPart, int maxParts, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        if (!UploadIds.TryParse(uploadId, out var id))
        {
            return ObjectError.NoSuchUpload;
        }

        var page = await metadata.ListPartsAsync(bucket, new ObjectKey(path.Key), id, afterPart, maxParts, token);
        return page.Error == MetadataError.None ? page : ObjectErrorMap.From(page.Error);
    }

    public async ValueTask<Outcome<UploadListPage>> ListUploadsAsync(
        BucketRef bucket, UploadListQuery query, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        if (await IsMarkerOfOtherKeyAsync(record, query, token))
        {
            return ObjectError.NoSuchUpload;
        }

        var page = await metadata.ListUploadsAsync(record, query, token);
        return page.Error == MetadataError.None ? page : ObjectErrorMap.From(page.Error);
    }

    public async ValueTask<ObjectError> AbortUploadAsync(ObjectPath path, string uploadId, CancellationToken token)
    {
        var located = await LocateUploadAsync(path, uploadId, token);
        return located.Upload is null || located.Bucket is null
            ? located.Error
            : ObjectErrorMap.From(
                await metadata.AbortUploadAsync(located.Bucket, located.Upload.Key, located.Upload.Id, token));
    }

    public async ValueTask<Outcome<StoredObject>> CompleteUploadAsync(
        ObjectPath path, string uploadId, CompleteUploadRequest request, CancellationToken token)
    {
        var located = await LocateUploadAsync(path, uploadId, token);
        if (located.Upload is null || located.Bucket is null)
        {
            return located.Error;
        }

        // The list is searched by part number later.
        if (request.Parts.Zip(request.Parts.Skip(1)).Any(pair => pair.First.Number >= pair.Second.Number))
        {
            return ObjectError.InvalidPart;
        }

        var version = DescribeCompleted(located.Upload, request);
        version = version with { Fields = locks.ApplyDefault(located.Bucket, version.Fields) };
        var begun = await pending.BeginAsync(
            located.Bucket, located.Upload.Key, version.Owner, version.ReferenceId, token);
        var blobMetadata = Complete(begun, located.Upload, version);
        var parts = request.Parts.Select(part => new BlobPart(part.Blob, part.StoredBytes())).ToList();
        var stitched = await router.StitchAsync(
            new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, blobMetadata.Encode()), parts, token);
        if (stitched.Error != RouterError.None)
        {
            return ObjectErrorMap.From(stitched.Error);
        }

        version = version with { Blob = new BlobReference(stitched.Id) };
        var result = await metadata.CompleteUploadAsync(
            located.Bucket,
            located.Upload.Key,
            located.Upload.Id,
            request.Parts,
            version,
            request.Condition,
            CancellationToken.None);
        result = await pending.RescueAsync(blobMetadata, stitched.Id, result);

        // If the commit was refused or another Complete of this upload won, delete our list but not the parts.
        bool lostRace = result.Error == MetadataError.None && result.Version?.Blob.Id != stitched.Id;
        if (result.Error.HadNoEffect() || lostRace)
        {
            await pending.DiscardAsync(stitched.Id, DeleteScope.MetadataBlobOnly);
        }

        return StoredObject.OutcomeOf(path, located.Bucket, result);
    }

    public async ValueTask<Outcome<StoredObject>> FindCompletedUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token)
    {
        var found = await reads.FindObjectAsync(path, versionId: null, token);
        bool isTheOne = found.Value is not null && UploadIds.TryParse(uploadId, out var id)
            && found.Value.Version.UploadId == id;
        if (!isTheOne)
        {
            return found.Error == ObjectError.NoSuchBucket ? found : ObjectError.NoSuchUpload;
        }

        // The first answer may have been an error, because a late commit had lost its list to the garbage scan.
        var read = await router.GetPropertiesAsync(found.Value!.Version.Blob.Id, token);
        return read.Error == RouterError.None ? found
            : read.Error == RouterError.NotFound ? ObjectError.NoSuchUpload
            : ObjectErrorMap.From(read.Error);
    }

    /// <summary>
    /// A marker whose upload has ended is valid, because clients abort a page before they list the next. An id does not
    /// name its key, so only finding it under another one proves it wrong; the search ends after one full page.
    /// </summary>
    private async ValueTask<bool> IsMarkerOfOtherKeyAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token)
    {
        var key = new ObjectKey(query.KeyMarker);
        if (query.UploadIdMarker is not { } id || await metadata.FindUploadAsync(bucket, key, id, token) is not null)
        {
            return false;
        }

        var page = await metadata.ListUploadsAsync(
            bucket, new UploadListQuery(query.Prefix, default, default, UploadIdMarker: null, MaxItems: 1000), token);
        return page.Items.Any(item => item.Upload?.Id == id);
    }

    private ObjectVersion DescribeCompleted(UploadRecord upload, CompleteUploadRequest request) => new()
    {
        ReferenceId = ids.NextId(),
        Blob = new BlobReference(default),
        SizeBytes = request.Parts.Sum(part => part.SizeBytes),
        ETag = request.ETag,
        LastModified = clock.Now(),
        Owner = request.Owner,
        Headers = upload.Headers,
        Tags = upload.Tags,
        Fields = upload.Fields.With(request.Fields),
        UserMetadata = upload.UserMetadata,
        Checksum = request.Checksum,
        Parts =
        [
            .. request.Parts.Select(part => new PartSummary(
                part.Number, part.SizeBytes, ChecksumOf(part, request), EncryptedContent.SaltOf(part.Checksums))),
        ],
        UploadId = upload.Id,
    };

    private static string? ChecksumOf(PartRecord part, CompleteUploadRequest request) =>
        part.Checksums.FirstOrDefault(sum => sum.Algorithm == request.Checksum?.Algorithm)?.Value;

    private static ObjectBlobMetadata Complete(ObjectBlobMetadata begun, UploadRecord upload, ObjectVersion version) =>
        begun with
        {
            UploadId = upload.Id,
            ETag = version.ETag,
            LastModified = version.LastModified,
            Headers = version.Headers,
            UserMetadata = version.UserMetadata,
            Fields = version.Fields,
            Checksums = version.Checksum is { } checksum ? [checksum] : [],
        };

    private async ValueTask<LocatedUpload> LocateUploadAsync(ObjectPath path, string uploadId, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(path.Bucket, token);
        if (bucket is null)
        {
            return new LocatedUpload(ObjectError.NoSuchBucket, null, null);
        }

        var upload = UploadIds.TryParse(uploadId, out var id)
            ? await metadata.FindUploadAsync(bucket, new ObjectKey(path.Key), id, token)
            : null;
        if (upload is not null)
        {
            return new LocatedUpload(ObjectError.None, bucket, upload);
        }

        // The upload may be gone with its bucket, whose deletion this process only just learned of.
        bool isBucketThere = await metadata.FindRecordAsync(bucket.Ref, token) is not null;
        return new LocatedUpload(isBucketThere ? ObjectError.NoSuchUpload : ObjectError.NoSuchBucket, bucket, null);
    }

    private readonly record struct LocatedUpload(ObjectError Error, BucketRecord? Bucket, UploadRecord? Upload);
}
