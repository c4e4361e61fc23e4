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
    /// <param name="groups">Shortens the list, for an append. The writer's reference id must then be unique.</param>
    public async ValueTask<SharedPart> ShareAsync(
        StoredObject source,
        ObjectBlobMetadata blobMetadata,
        int? piecesMax,
        PartGroups? groups,
        CancellationToken token)
    {
        var version = source.Version;
        if (version.IsDeleteMarker)
        {
            // It has no blob, and a shard stops at a command that names none.
            return new SharedPart(ObjectError.NoSuchKey);
        }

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

        var grouped = groups is null ? null : await groups.GroupAsync(pieces, blobMetadata, token);
        var encoded = (blobMetadata with { SharedPart = release }).Encode();
        var options = new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, encoded) { IsSharedPart = true };
        var list = await router.StitchAsync(options, grouped?.Parts ?? pieces, token);
        if (list.Error != RouterError.None)
        {
            await DiscardGroupAsync(grouped?.Group);

            // The request can be invalid only because the list is too long.
            return new SharedPart(
                list.Error == RouterError.BadRequest ? ObjectError.Conflict : ObjectErrorMap.From(list.Error));
        }

        var part = new SharedPart(ObjectError.None, new BlobPart(list.Id, list.SizeBytes), release, grouped?.Group);

        // The listed blobs are intact: this fails unless the source has referenced them until now.
        var added = await metadata.AddReferenceAsync(bucket, key, version, referenceId, token);
        if (added != MetadataError.None)
        {
            await UndoAsync(part);
            return new SharedPart(added == MetadataError.NoSuchKey ? ObjectError.Conflict : ObjectErrorMap.From(added));
        }

        return part;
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
    public async ValueTask UndoAsync(SharedPart part)
    {
        Invariant.Check(part.Release is not null);
        await shared.ReleaseAsync(part.Release);
        await DiscardGroupAsync(part.Group);
        await pending.DiscardAsync(part.List.Id, DeleteScope.MetadataBlobOnly);
    }

    private ValueTask DiscardGroupAsync(BlobId? group) =>
        group is { } id ? pending.DiscardAsync(id, DeleteScope.MetadataBlobOnly) : ValueTask.CompletedTask;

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
    /// <param name="Group">The part group that was written for the list, if any.</param>
    public readonly record struct SharedPart(
        ObjectError Error, BlobPart List = default, ReferenceRelease? Release = null, BlobId? Group = null);
}
