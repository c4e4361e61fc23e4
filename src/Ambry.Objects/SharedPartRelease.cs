using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Releases the references and part groups of a blob's shared parts. This must precede deleting the blob, because the
/// lists that record them are deleted with it. Releasing is idempotent, so a retry completes an interrupted run. Thread
/// safe.
/// </summary>
internal sealed class SharedPartRelease(IMetadataStore metadata, IBlobRouter router, ILogger logger)
{
    /// <summary>Bounds the load on the metadata store: an object may have 10,000 shared parts.</summary>
    private const int InFlight = 16;

    private readonly PartGroups _groups = new(router);
    private long _released;

    /// <summary>The number of references released so far. Each may have queued a blob as garbage.</summary>
    public long Released => Interlocked.Read(ref _released);

    /// <summary>Returns false if a reference could not be released. The blob must then stay.</summary>
    public async ValueTask<bool> TryReleaseAsync(BlobId blob, CancellationToken token)
    {
        if (blob.Kind == BlobKind.Loan)
        {
            return await TryReleaseOneAsync(blob, token);
        }

        if (blob.Kind != BlobKind.Composite)
        {
            return true;
        }

        var list = await router.GetPartsAsync(blob, ReadScope.IncludeDeleted, token);
        if (list.Error is not (RouterError.None or RouterError.NotFound))
        {
            Log.CollectionDeferred(logger, blob, list.Error);
            return false;
        }

        bool isDone = true;
        foreach (var batch in list.Parts.Where(part => part.Id.Kind == BlobKind.Loan).Chunk(InFlight))
        {
            bool[] returned = await Task.WhenAll(batch.Select(part => TryReleaseOneAsync(part.Id, token)));
            isDone &= returned.All(one => one);
        }

        return isDone;
    }

    /// <summary>Releases one reference, and counts it.</summary>
    public async ValueTask<MetadataError> ReleaseAsync(ReferenceRelease release, CancellationToken token)
    {
        var error = await metadata.ReleaseReferenceAsync(release, token);
        Interlocked.Add(ref _released, error == MetadataError.None ? 1 : 0);
        return error;
    }

    private async Task<bool> TryReleaseOneAsync(BlobId sharedPart, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(sharedPart, ReadScope.IncludeDeleted, token);
        if (read.Error == RouterError.NotFound)
        {
            // Its reference was released before it was deleted.
            return true;
        }

        if (read.Error != RouterError.None || !ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata)
            || blobMetadata?.SharedPart is not { } release)
        {
            Log.CollectionDeferred(
                logger, sharedPart, read.Error == RouterError.None ? RouterError.Corrupt : read.Error);
            return false;
        }

        var deleted = await _groups.DeleteOfSharedPartAsync(sharedPart, blobMetadata.ReferenceId, token);
        if (deleted is not (RouterError.None or RouterError.NotFound))
        {
            Log.CollectionDeferred(logger, sharedPart, deleted);
            return false;
        }

        var error = await ReleaseAsync(release, token);
        if (error != MetadataError.None)
        {
            Log.ReferenceLeaked(logger, release.Blob, error);
        }

        return error == MetadataError.None;
    }
}
