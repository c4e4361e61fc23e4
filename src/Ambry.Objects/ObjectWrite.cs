using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// An object being written. Its blob metadata and its version derive from one description, and agree unless the
/// bucket's settings change during the write. Used by one put.
/// </summary>
internal sealed class ObjectWrite(
    ObjectBlobMetadata begun, PutObjectRequest request, BucketRecord bucket, ObjectClock clock, LockClock locks)
{
    /// <summary>Complete once <see cref="Describe"/> was called.</summary>
    public ObjectBlobMetadata BlobMetadata { get; private set; } = begun;

    /// <summary>Adds the object's attributes, once the content is fully read.</summary>
    public ObjectBlobMetadata Describe()
    {
        var digest = request.Content.Digest();
        var checksum = digest.Checksums.Count > 0 ? digest.Checksums[0] : null;
        BlobMetadata = BlobMetadata with
        {
            ETag = digest.ETag,
            LastModified = clock.Now(),
            Headers = request.Headers,
            UserMetadata = request.UserMetadata,
            Fields = locks.ApplyDefault(bucket, request.Fields),
            Checksums = checksum is null ? [] : [checksum],
        };
        return BlobMetadata;
    }

    /// <param name="current">The bucket as it is now that the content is stored.</param>
    public async ValueTask<ObjectVersion> ToVersionAsync(PutBlobResult put, BucketRecord current)
    {
        var fields = request.Revise is { } revise ? await revise(current, request.Fields) : request.Fields;
        bool isAsDescribed = ReferenceEquals(current, bucket) && ReferenceEquals(fields, request.Fields);
        return ToVersion(put, isAsDescribed ? BlobMetadata.Fields : locks.ApplyDefault(current, fields));
    }

    private ObjectVersion ToVersion(PutBlobResult put, IReadOnlyList<VersionField> fields) => new()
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
        Fields = fields,
        Checksum = BlobMetadata.Checksums.Count > 0 ? BlobMetadata.Checksums[0] : null,
    };
}
