using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// An object being written. Its blob metadata and its version agree, because both derive from one description. Used by
/// one put.
/// </summary>
internal sealed class ObjectWrite(
    ObjectBlobMetadata begun, PutObjectRequest request, BucketRecord bucket, ObjectClock clock, LockClock locks)
{
    /// <summary>Complete once <see cref="Describe"/> was called.</summary>
    public ObjectBlobMetadata BlobMetadata { get; private set; } = begun with
    {
        Headers = request.Headers,
        UserMetadata = request.UserMetadata,
        Fields = request.Fields,
    };

    /// <summary>Adds the fields that are known once the content is fully read.</summary>
    public ObjectBlobMetadata Describe()
    {
        var digest = request.Content.Digest();
        var checksum = digest.Checksums.Count > 0 ? digest.Checksums[0] : null;
        BlobMetadata = BlobMetadata with
        {
            ETag = digest.ETag,
            LastModified = clock.Now(),
            Fields = locks.ApplyDefault(bucket, BlobMetadata.Fields),
            Checksums = checksum is null ? [] : [checksum],
        };
        return BlobMetadata;
    }

    public ObjectVersion ToVersion(PutBlobResult put) => new()
    {
        ReferenceId = BlobMetadata.ReferenceId,
        Blob = new BlobReference(put.Id),
        SizeBytes = request.Content.PlainBytesOf(put.SizeBytes),
        ETag = BlobMetadata.ETag,
        LastModified = BlobMetadata.LastModified,
        Owner = BlobMetadata.Owner,
        Headers = BlobMetadata.Headers,
        UserMetadata = BlobMetadata.UserMetadata,
        Tags = request.Tags,
        Fields = BlobMetadata.Fields,
        Checksum = BlobMetadata.Checksums.Count > 0 ? BlobMetadata.Checksums[0] : null,
    };
}
