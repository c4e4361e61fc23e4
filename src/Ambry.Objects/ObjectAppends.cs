using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Appends to objects. Stores the new bytes, writes a list of the old content and the new bytes, and swaps the observed
/// version for the longer one in one command. Until then readers and the old blob are unaffected; afterwards the new
/// blob owns the old content. A crash before the command leaks the new bytes; a crash after it leaks old lists.
/// </summary>
internal sealed class ObjectAppends(
    IMetadataStore metadata,
    IBlobRouter router,
    IIdSource ids,
    ObjectClock clock,
    LockClock locks,
    PendingBlobs pending,
    BlobSharedParts sharedParts)
{
    /// <summary>S3's limit on the parts of an object; each append makes one.</summary>
    private const int PartsMax = 10_000;

    private readonly PartGroups _groups = new(router);
    private readonly ContentWriter _content = new(metadata, router);

    public async ValueTask<Outcome<StoredObject>> AppendObjectAsync(
        StoredObject current, AppendObjectRequest request, CancellationToken token)
    {
        var bucket = await metadata.FindRecordAsync(current.Path.Bucket, token);
        if (bucket is null)
        {
            return ObjectError.NoSuchBucket;
        }

        // A copy's shared content becomes a single part on append, unless its parts are encrypted separately.
        if (current.Version.Parts.Count >= PartsMax
            && (current.Version.Blob.OwningKey is null || current.Version.IsEncrypted()))
        {
            return ObjectError.TooManyParts;
        }

        var key = new ObjectKey(current.Path.Key);
        var begun = await pending.BeginAsync(bucket, key, current.Version.Owner, ids.NextId(), token);
        var write = new PartWrite(begun, Math.Max(current.Version.Parts.Count, 1) + 1, request.Content, clock.Now);
        var tier = ObjectPlacement.Of(bucket, current.Version.Headers);
        var options = PendingBlobs.ToOptions(write.BlobMetadata, request.Content.LengthBytes, write.Describe, tier);
        var claim = new QuotaClaim(bucket, key, KeptBytes: current.Version.SizeBytes);
        var (error, put) = await _content.PutAsync(claim, request.Content, options, token);
        if (error != ObjectError.None)
        {
            return error;
        }

        bucket = await pending.FindBucketAgainAsync(bucket, put.Id);
        var appending = new Appending(bucket, key, current, begun, write.ToRecord(put), request);
        var result = pending.IsTooLate(begun, put.Id)
            ? new Appended(ObjectError.Unavailable)
            : await AbsorbAsync(appending, token);
        if (result.IsShared)
        {
            result = await ShareAsync(appending, token);
        }

        if (result.HadNoEffect)
        {
            await pending.DiscardAsync(put.Id, DeleteScope.Unused);
        }

        return result.Version is { } version ? StoredObject.Of(current.Path, bucket, version) : result.Error;
    }

    /// <summary>Makes the old blob, or its parts, parts of the new one.</summary>
    private async ValueTask<Appended> AbsorbAsync(Appending appending, CancellationToken token)
    {
        var old = appending.Current.Version;
        if (old.Blob.OwningKey is not null || appending.Bucket.Versioning != VersioningMode.Off)
        {
            return new Appended(ObjectError.Conflict, IsShared: true);
        }

        var (error, parts) = await sharedParts.PartsOfAsync(old, token);
        if (error != ObjectError.None)
        {
            return new Appended(error);
        }

        IReadOnlyList<PartSummary> summaries =
            old.Parts.Count > 0 ? old.Parts : [new PartSummary(1, old.SizeBytes, null)];
        var grouped = await _groups.GroupAsync(parts, appending.Begun, token);
        var result = await InstallAsync(appending, grouped.Parts, summaries, absorbs: true, token);
        IReadOnlyList<BlobId> unusedLists =
            result.Error == ObjectError.None && parts[0].Id != old.Blob.Id ? [old.Blob.Id, .. grouped.Merged]
            : result.HadNoEffect && grouped.Group is { } group ? [group]
            : [];
        foreach (var list in unusedLists)
        {
            await pending.DiscardAsync(list, DeleteScope.MetadataBlobOnly);
        }

        return result;
    }

    /// <summary>Lists the old content as one shared part, because it has other references or versions.</summary>
    private async ValueTask<Appended> ShareAsync(Appending appending, CancellationToken token)
    {
        // Every version lists its large pieces singly; only small ones form groups.
        int? piecesMax = appending.Bucket.Versioning == VersioningMode.Off ? null : PartsMax - 1;
        var share = await sharedParts.ShareAsync(
            appending.Current, appending.Begun with { PartNumber = 1 }, piecesMax, _groups, token);
        if (share.Release is null)
        {
            return new Appended(share.Error);
        }

        var old = appending.Current.Version;
        var summaries = old.IsEncrypted() ? EncryptedContent.PartsOf(old) : [new PartSummary(1, old.SizeBytes, null)];
        var result = await InstallAsync(appending, [share.List], summaries, absorbs: false, token);
        if (result.HadNoEffect)
        {
            await sharedParts.UndoAsync(share);
        }
        else if (share.Group is { } group
            && await pending.RescueAsync(appending.Begun, group, MetadataError.None) != MetadataError.None)
        {
            return new Appended(ObjectError.Unavailable, IsOpen: true);
        }

        return result;
    }

    private async ValueTask<Appended> InstallAsync(
        Appending appending,
        IReadOnlyList<BlobPart> parts,
        IReadOnlyList<PartSummary> summaries,
        bool absorbs,
        CancellationToken token)
    {
        var version = Describe(appending, summaries);
        var blobMetadata = appending.Begun with
        {
            IsAppended = true,
            ETag = version.ETag,
            LastModified = version.LastModified,
            Headers = version.Headers,
            UserMetadata = version.UserMetadata,
            Fields = version.Fields,
            Checksums = version.Checksum is { } checksum ? [checksum] : [],
        };
        var stitched = await router.StitchAsync(
            new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, blobMetadata.Encode()),
            [.. parts, new BlobPart(appending.Added.Blob, appending.Added.StoredBytes())],
            token);
        if (stitched.Error != RouterError.None)
        {
            return new Appended(ObjectErrorMap.From(stitched.Error));
        }

        var result = await metadata.ExchangeObjectAsync(
            appending.Bucket,
            appending.Key,
            appending.Current.Version.ReferenceId,
            version with { Blob = new BlobReference(stitched.Id) },
            absorbs,
            keepsTags: true,
            CancellationToken.None);
        result = await pending.RescueAsync(blobMetadata, stitched.Id, result);
        if (result.Error.HadNoEffect())
        {
            await pending.DiscardAsync(stitched.Id, DeleteScope.MetadataBlobOnly);
        }

        // The version has changed: another writer appended to the object or replaced it.
        bool isOther = result.Error is MetadataError.PreconditionFailed or MetadataError.NoSuchKey;
        return new Appended(
            isOther ? ObjectError.Conflict : ObjectErrorMap.From(result.Error),
            result.Error == MetadataError.None ? result.Version : null,
            result.Error == MetadataError.Shared,
            result.Error == MetadataError.Unavailable);
    }

    private ObjectVersion Describe(Appending appending, IReadOnlyList<PartSummary> summaries)
    {
        var added = appending.Added;
        var digest = appending.Request.Combine(added, summaries.Count + 1);
        var checksum = digest.Checksums.Count > 0 ? digest.Checksums[0] : null;
        var last = new PartSummary(
            0,
            added.SizeBytes,
            added.Checksums.FirstOrDefault(sum => sum.Algorithm == checksum?.Algorithm)?.Value,
            EncryptedContent.SaltOf(added.Checksums));
        var inherited = appending.Current.Version.Fields.With(VersionFields.Lock, null);
        return appending.Current.Version with
        {
            ReferenceId = appending.Begun.ReferenceId,
            SizeBytes = appending.Current.Version.SizeBytes + added.SizeBytes,
            ETag = digest.ETag,
            LastModified = clock.Now(),
            Checksum = checksum,
            Parts = [.. summaries.Append(last).Select((part, place) => part with { Number = place + 1 })],
            Fields = locks.ApplyDefault(appending.Bucket, inherited.With(appending.Request.Fields)),
            UploadId = null,
        };
    }

    /// <param name="Current">The object as it was seen.</param>
    /// <param name="Begun">The blob metadata for this append's blobs.</param>
    private sealed record Appending(
        BucketRecord Bucket,
        ObjectKey Key,
        StoredObject Current,
        ObjectBlobMetadata Begun,
        PartRecord Added,
        AppendObjectRequest Request);

    /// <param name="IsShared">Nothing changed, because the old content has other references.</param>
    /// <param name="IsOpen">The outcome is unknown.</param>
    private readonly record struct Appended(
        ObjectError Error, ObjectVersion? Version = null, bool IsShared = false, bool IsOpen = false)
    {
        public bool HadNoEffect => Error != ObjectError.None && !IsOpen;
    }
}
