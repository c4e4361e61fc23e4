using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>Whether a composite is made of a blob.</summary>
internal enum Containment
{
    No,
    Yes,

    /// <summary>Something could not be read: it may be.</summary>
    Unknown,
}

/// <summary>
/// Looks for a blob in a composite and in the parts of that. The parts of an object are listed in the order of their
/// numbers, and a chunk says which part it is of: so of ten thousand lists a dozen annotations and one list are read.
/// One task at a time.
/// </summary>
internal sealed class CompositeSearch(BlobFacts facts)
{
    /// <param name="wanted">What the blob says of itself.</param>
    public async ValueTask<Containment> FindAsync(
        BlobId composite, BlobId blob, ObjectBlobMetadata wanted, CancellationToken token)
    {
        var (_, made) = await facts.BlobMetadataOfAsync(composite, token);
        if (!MayContain(made, wanted))
        {
            return Containment.No;
        }

        var (error, parts) = await facts.PartsOfAsync(composite, token);
        if (error != RouterError.None)
        {
            return Containment.Unknown;
        }

        if (parts.Any(part => part.Id == blob))
        {
            return Containment.Yes;
        }

        var nested = parts.Where(part => part.Id.Kind == BlobKind.Composite).ToList();
        return nested.Count == 0 ? Containment.No
            : made is { IsAppended: true } ? await FindInAnyAsync(nested, blob, wanted, token)
            : wanted.PartNumber > 0 ? await FindNestedAsync(parts, blob, wanted.PartNumber, token)
            : Containment.No;
    }

    /// <summary>
    /// A composite is made by the writer of its chunks, or of the parts of one upload, or of all that was written for a
    /// name that was appended to. One that does not say so may be made of anything.
    /// </summary>
    private static bool MayContain(ObjectBlobMetadata? made, ObjectBlobMetadata wanted) =>
        made is null || made.StoreId == Guid.Empty || made.IsAppended
        || made.ReferenceId == wanted.ReferenceId || made.UploadId == wanted.ReferenceId;

    /// <summary>Where parts are in no order: a chunk and its part have one writer and one number.</summary>
    private async ValueTask<Containment> FindInAnyAsync(
        List<BlobPart> nested, BlobId blob, ObjectBlobMetadata wanted, CancellationToken token)
    {
        bool isUnknown = false;
        foreach (var part in nested)
        {
            var (error, blobMetadata) = await facts.BlobMetadataOfAsync(part.Id, token);
            bool isOther = error == RouterError.None && blobMetadata is not null
                && (blobMetadata.ReferenceId != wanted.ReferenceId || blobMetadata.PartNumber != wanted.PartNumber);
            var found = isOther ? Containment.No : await ListsAsync(part.Id, blob, token);
            if (found == Containment.Yes)
            {
                return found;
            }

            isUnknown |= found == Containment.Unknown;
        }

        return isUnknown ? Containment.Unknown : Containment.No;
    }

    private async ValueTask<Containment> FindNestedAsync(
        IReadOnlyList<BlobPart> parts, BlobId blob, int number, CancellationToken token)
    {
        int low = 0;
        int high = parts.Count - 1;
        while (low <= high)
        {
            int middle = low + ((high - low) / 2);
            var (error, blobMetadata) = await facts.BlobMetadataOfAsync(parts[middle].Id, token);
            if (error != RouterError.None || blobMetadata is null || blobMetadata.PartNumber == 0)
            {
                return Containment.Unknown;
            }

            if (blobMetadata.PartNumber == number)
            {
                return await ListsAsync(parts[middle].Id, blob, token);
            }

            (low, high) = blobMetadata.PartNumber < number ? (middle + 1, high) : (low, middle - 1);
        }

        return Containment.No;
    }

    private async ValueTask<Containment> ListsAsync(BlobId part, BlobId blob, CancellationToken token)
    {
        if (part.Kind != BlobKind.Composite)
        {
            return Containment.No;
        }

        var (error, chunks) = await facts.PartsOfAsync(part, token);
        return error != RouterError.None ? Containment.Unknown
            : chunks.Any(chunk => chunk.Id == blob) ? Containment.Yes : Containment.No;
    }
}
