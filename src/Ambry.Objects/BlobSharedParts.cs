using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Loans: lists of what another name's blob is made of. First the list is written, which says whose holder it is, then
/// it becomes a holder of that blob, provided that the other name still holds it, then somebody takes the list as a
/// part. What stops in between leaves a list that the orphan scan finds, and whose holder it gives back.
/// </summary>
internal sealed class BlobSharedParts(
    IMetadataStore metadata, IBlobRouter router, IIdSource ids, PendingBlobs pending, SharedBlobs shared)
{
    /// <summary>How many lists are asked for at a time when a source has loans itself.</summary>
    private const int ListsInFlight = 16;

    /// <summary>Conflict when the source has let go of its blob, or that is made of more than a list has room
    /// for.</summary>
    public async ValueTask<Lent> ShareAsync(
        StoredObject source, ObjectBlobMetadata blobMetadata, CancellationToken token)
    {
        var entry = source.Entry;
        var bucket = await metadata.FindRecordAsync(source.Path.Bucket, token);
        if (bucket is null)
        {
            return new Lent(ObjectError.Conflict);
        }

        var key = new ObjectKey(source.Path.Key);
        var referenceId = ids.NextId();
        var owningKey = entry.Handle.OwningKey ?? new OwningKey(bucket, key, entry.ReferenceId);
        var release = new ReferenceRelease(entry.Handle.Id, owningKey, referenceId);
        var (error, pieces) = await PiecesOfAsync(entry, token);
        if (error != ObjectError.None)
        {
            bool isGone = error == ObjectError.Corrupt && !await IsStillThereAsync(bucket, key, entry, token);
            return new Lent(isGone ? ObjectError.Conflict : error);
        }

        var encoded = (blobMetadata with { Loan = release }).Encode();
        var options = new PutBlobOptions(ObjectStore.Account, ObjectStore.Container, encoded) { IsSharedPart = true };
        var list = await router.StitchAsync(options, pieces, token);
        if (list.Error != RouterError.None)
        {
            // The one thing that can be wrong with the request is that the list is too long.
            return new Lent(
                list.Error == RouterError.BadRequest ? ObjectError.Conflict : ObjectErrorMap.From(list.Error));
        }

        // What is listed is as it was: the source has held it until now, or is refused.
        var held = await metadata.AddReferenceAsync(bucket, key, entry, referenceId, token);
        if (held != MetadataError.None)
        {
            await TakeBackAsync(list.Id, release);
            return new Lent(held == MetadataError.NoSuchKey ? ObjectError.Conflict : ObjectErrorMap.From(held));
        }

        return new Lent(ObjectError.None, new BlobPart(list.Id, list.SizeBytes), release);
    }

    /// <summary>The parts of an object that was put together; of any other its blob.</summary>
    public async ValueTask<(ObjectError Error, IReadOnlyList<BlobPart> Parts)> PartsOfAsync(
        ObjectVersion entry, CancellationToken token)
    {
        var whole = new BlobPart(entry.Handle.Id, entry.SizeBytes);
        if (!whole.Id.IsList)
        {
            return (ObjectError.None, [whole]);
        }

        var list = await router.GetPartsAsync(whole.Id, ReadScope.IncludeDeleted, token);
        return list.Error != RouterError.None ? (ObjectErrorMap.From(list.Error), [])
            : list.Parts[0].Id.Kind == BlobKind.Chunk ? (ObjectError.None, [whole])
            : (ObjectError.None, list.Parts);
    }

    /// <summary>Of a loan that nobody took.</summary>
    public async ValueTask TakeBackAsync(BlobId list, ReferenceRelease release)
    {
        await shared.ReleaseAsync(release);
        await pending.DiscardAsync(list, DeleteScope.MetadataBlobOnly);
    }

    /// <summary>
    /// What a list may name to have all bytes of an object: its blob, or the parts of one that was put together, with
    /// what their loans list in place of these.
    /// </summary>
    private async ValueTask<(ObjectError Error, IReadOnlyList<BlobPart> Pieces)> PiecesOfAsync(
        ObjectVersion entry, CancellationToken token)
    {
        var (error, parts) = await PartsOfAsync(entry, token);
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

    /// <summary>Nothing holds the source's blob for this request while it is read: it may have been deleted with its
    /// name.</summary>
    private async ValueTask<bool> IsStillThereAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion entry, CancellationToken token)
    {
        var now = await metadata.FindVersionAsync(bucket, key, VersionRef.Of(entry), token);
        return now.Error == MetadataError.None && now.Entry?.ReferenceId == entry.ReferenceId;
    }

    /// <param name="Release">Null when nothing was lent.</param>
    public readonly record struct Lent(ObjectError Error, BlobPart List = default, ReferenceRelease? Release = null);
}
