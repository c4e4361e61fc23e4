using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Releases the references of a blob's shared parts. This must precede deleting the blob, because the lists that record
/// the references are deleted with it. Releasing is idempotent, so a retry completes an interrupted run. Stateless;
/// thread safe.
/// </summary>
internal sealed class SharedPartRelease(IMetadataStore metadata, IBlobRouter router, ILogger logger)
{
    /// <summary>Bounds the load on the metadata store: an object may have 10,000 shared parts.</summary>
    private const int InFlight = 16;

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

        var error = await metadata.ReleaseReferenceAsync(release, token);
        if (error != MetadataError.None)
        {
            Log.ReferenceLeaked(logger, release.Blob, error);
        }

        return error == MetadataError.None;
    }
}
