using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Creates shared parts, which list the content of another key's blob. The order is: write the list, which records its
/// reference; add that reference, if the source key still has the blob; commit the list as a part. A crash in between
/// leaves a list that the garbage scan finds and whose reference it releases.
/// </summary>
internal sealed class BlobSharedParts(
    IMetadataStore metadata, IBlobRouter router, IIdSource ids, PendingBlobs pending, SharedBlobs shared)
{
    /// <summary>The number of lists read concurrently when the source itself has shared parts.</summary>
    private const int ListsInFlight = 16;

    /// <summary>
    /// Returns Conflict if the source has released its blob, or has more pieces than a list can hold.
    /// </summary>
    /// <param name="piecesMax">A lower limit, beyond which the result is TooManyParts.</param>
    public async ValueTask<SharedPart> ShareAsync(
        StoredObject source, ObjectBlobMetadata blobMetadata, int? piecesMax, CancellationToken token)
    {
        var version = source.Version;
        var bucket = await metadata.FindRecordAsync(source.Path.Bucket, token);
        if (bucket is null)
        {
            return new SharedPart(ObjectError.Conflict);
        }

        var key = new ObjectKey(source.Path.Key);
        var referenceId = ids.NextId();
        var owningKey = version.Blob.OwningKey ?? new OwningKey(bucket, key, version.ReferenceId);
        var release = new ReferenceRelease(version.Blob.Id, owningKey, referenceId);
        var (error, pieces) = await PiecesOfAsync(version, token);
        error = pieces.Count > piecesMax ? ObjectError.TooManyParts : error;
        if (error != ObjectError.None)
        {
            bool isGone = error == ObjectError.Corrupt && !await IsStillThereAsync(bucket, key, version, token);
            return new SharedPart(isGone ? ObjectError.Conflict : error);
        }

        var encoded = (blobMetadata with { SharedPart = release }).Encode();
        var options = new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, encoded) { IsSharedPart = true };
        var list = await router.StitchAsync(options, pieces, token);
        if (list.Error != RouterError.None)
        {
            // The request can be invalid only because the list is too long.
            return new SharedPart(
                list.Error == RouterError.BadRequest ? ObjectError.Conflict : ObjectErrorMap.From(list.Error));
        }

        // The listed blobs are intact: this fails unless the source has referenced them until now.
        var added = await metadata.AddReferenceAsync(bucket, key, version, referenceId, token);
        if (added != MetadataError.None)
        {
            await UndoAsync(list.Id, release);
            return new SharedPart(added == MetadataError.NoSuchKey ? ObjectError.Conflict : ObjectErrorMap.From(added));
        }

        return new SharedPart(ObjectError.None, new BlobPart(list.Id, list.SizeBytes), release);
    }

    /// <summary>The parts of a stitched object, or the blob of any other object.</summary>
    public async ValueTask<(ObjectError Error, IReadOnlyList<BlobPart> Parts)> PartsOfAsync(
        ObjectVersion version, CancellationToken token)
    {
        var whole = new BlobPart(version.Blob.Id, version.StoredBytes());
        if (!whole.Id.IsList)
        {
            return (ObjectError.None, [whole]);
        }

        var list = await router.GetPartsAsync(whole.Id, ReadScope.IncludeDeleted, token);
        return list.Error != RouterError.None ? (ObjectErrorMap.From(list.Error), [])
            : list.Parts[0].Id.Kind == BlobKind.Chunk ? (ObjectError.None, [whole])
            : (ObjectError.None, list.Parts);
    }

    /// <summary>Undoes a shared part that was not committed.</summary>
    public async ValueTask UndoAsync(BlobId list, ReferenceRelease release)
    {
        await shared.ReleaseAsync(release);
        await pending.DiscardAsync(list, DeleteScope.MetadataBlobOnly);
    }

    /// <summary>
    /// The pieces that a list needs to cover an object: its blob, or the parts of a stitched object, with shared parts
    /// expanded into the blobs they list.
    /// </summary>
    private async ValueTask<(ObjectError Error, IReadOnlyList<BlobPart> Pieces)> PiecesOfAsync(
        ObjectVersion version, CancellationToken token)
    {
        var (error, parts) = await PartsOfAsync(version, token);
        if (error != ObjectError.None || !parts.Any(IsSharedPart))
        {
            return (error, parts);
        }

        var pieces = new List<BlobPart>(parts.Count);
        foreach (var batch in parts.Chunk(ListsInFlight))
        {
            var lists = await Task.WhenAll(batch.Select(part => IsSharedPart(part)
                ? router.GetPartsAsync(part.Id, ReadScope.IncludeDeleted, token).AsTask()
                : Task.FromResult(new BlobPartsResult(RouterError.None, [part]))));
            foreach (var list in lists)
            {
                if (list.Error != RouterError.None)
                {
                    return (ObjectErrorMap.From(list.Error), []);
                }

                if (pieces.Count + list.Parts.Count > BlobLimits.MaxListedBlobs)
                {
                    return (ObjectError.Conflict, []);
                }

                pieces.AddRange(list.Parts);
            }
        }

        return (ObjectError.None, pieces);

        static bool IsSharedPart(BlobPart part) => part.Id.Kind == BlobKind.Loan;
    }

    /// <summary>
    /// This request has no reference while it reads the source's blob, which may have been deleted with its key.
    /// </summary>
    private async ValueTask<bool> IsStillThereAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        var now = await metadata.FindVersionAsync(bucket, key, VersionRef.Of(version), token);
        return now.Error == MetadataError.None && now.Version?.ReferenceId == version.ReferenceId;
    }

    /// <param name="Release">Null when nothing was shared.</param>
    public readonly record struct SharedPart(
        ObjectError Error, BlobPart List = default, ReferenceRelease? Release = null);
}
