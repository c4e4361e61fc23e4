using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// An object being written. Its blob metadata and its version agree, because both derive from one description. Used by
/// one put.
/// </summary>
internal sealed class ObjectWrite(ObjectBlobMetadata begun, PutObjectRequest request, Func<DateTimeOffset> now)
{
    /// <summary>Complete once <see cref="Describe"/> was called.</summary>
    public ObjectBlobMetadata BlobMetadata { get; private set; } = begun with
    {
        Headers = VersionTranslation.ToRecords(request.Headers),
        UserMetadata = VersionTranslation.ToRecords(request.UserMetadata),
    };

    /// <summary>Adds the fields that are known once the content is fully read.</summary>
    public ObjectBlobMetadata Describe()
    {
        var digest = request.Content.Digest();
        var checksum = VersionTranslation.ToRecord(digest.Checksums.Count > 0 ? digest.Checksums[0] : null);
        BlobMetadata = BlobMetadata with
        {
            ETag = digest.ETag,
            LastModified = now(),
            Checksums = checksum is null ? [] : [checksum],
        };
        return BlobMetadata;
    }

    public ObjectVersion ToEntry(PutBlobResult put) => new()
    {
        ReferenceId = BlobMetadata.ReferenceId,
        Handle = new BlobReference(put.Id),
        SizeBytes = put.SizeBytes,
        ETag = BlobMetadata.ETag,
        LastModified = BlobMetadata.LastModified,
        Owner = BlobMetadata.Owner,
        Headers = BlobMetadata.Headers,
        UserMetadata = BlobMetadata.UserMetadata,
        Tags = VersionTranslation.ToRecords(request.Tags),
        Checksum = BlobMetadata.Checksums.Count > 0 ? BlobMetadata.Checksums[0] : null,
    };
}
