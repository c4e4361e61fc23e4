using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>Whether a composite contains a blob.</summary>
internal enum Containment
{
    No,
    Yes,

    /// <summary>A read failed, so the composite may contain the blob.</summary>
    Unknown,
}

/// <summary>
/// Searches a composite and its parts for a blob. Parts are sorted by number and a chunk records its part number, so
/// 10,000 parts take about a dozen metadata reads and one list read. One task at a time.
/// </summary>
internal sealed class CompositeSearch(BlobFacts facts)
{
    /// <param name="wanted">The metadata of the blob to find.</param>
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

        if (wanted.IsPartGroup)
        {
            return await FindInAnyAsync([.. parts.Where(part => part.Id.Kind == BlobKind.Loan)], blob, wanted, token);
        }

        var nested = parts.Where(part => part.Id.Kind == BlobKind.Composite).ToList();
        return nested.Count == 0 ? Containment.No
            : made is null or { IsAppended: true } ? await FindInAnyAsync(nested, blob, wanted, token)
            : wanted.PartNumber > 0 ? await FindNestedAsync(parts, blob, wanted.PartNumber, token)
            : Containment.No;
    }

    /// <summary>
    /// A composite holds its own writer's chunks, the parts of one upload, or, after appends, anything written for its
    /// key. One whose metadata does not specify which may contain any blob.
    /// </summary>
    private static bool MayContain(ObjectBlobMetadata? made, ObjectBlobMetadata wanted) =>
        made is null || made.StoreId == Guid.Empty || made.IsAppended
        || made.ReferenceId == wanted.ReferenceId || made.UploadId == wanted.ReferenceId;

    /// <summary>
    /// Searches unordered parts. A chunk has the same writer and number as its part, and so has a part group as the
    /// shared part that it was written for. A part group may list any part.
    /// </summary>
    private async ValueTask<Containment> FindInAnyAsync(
        List<BlobPart> nested, BlobId blob, ObjectBlobMetadata wanted, CancellationToken token)
    {
        bool isUnknown = false;
        foreach (var part in nested)
        {
            var (error, blobMetadata) = await facts.BlobMetadataOfAsync(part.Id, token);
            bool isOther = error == RouterError.None && blobMetadata is { IsPartGroup: false }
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
                return parts[middle].Id.Kind == BlobKind.Composite
                    ? await ListsAsync(parts[middle].Id, blob, token)
                    : Containment.No;
            }

            (low, high) = blobMetadata.PartNumber < number ? (middle + 1, high) : (low, middle - 1);
        }

        return Containment.No;
    }

    private async ValueTask<Containment> ListsAsync(BlobId part, BlobId blob, CancellationToken token)
    {
        var (error, chunks) = await facts.PartsOfAsync(part, token);
        return error != RouterError.None ? Containment.Unknown
            : chunks.Any(chunk => chunk.Id == blob) ? Containment.Yes : Containment.No;
    }
}
