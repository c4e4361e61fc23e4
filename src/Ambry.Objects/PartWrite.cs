using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>A part being written. Its blob metadata and its record agree. Used by one put.</summary>
internal sealed class PartWrite(ObjectBlobMetadata begun, int number, ObjectContent content, Func<DateTimeOffset> now)
{
    /// <summary>Complete once <see cref="Describe"/> was called.</summary>
    public ObjectBlobMetadata BlobMetadata { get; private set; } = begun with { PartNumber = number };

    /// <summary>Adds the fields that are known once the content is fully read.</summary>
    public ObjectBlobMetadata Describe()
    {
        var digest = content.Digest();
        BlobMetadata = BlobMetadata with
        {
            ETag = digest.ETag,
            LastModified = now(),
            Checksums = digest.Checksums,
        };
        return BlobMetadata;
    }

    public PartRecord ToRecord(PutBlobResult put) => new(
        number,
        put.Id,
        content.PlainBytesOf(put.SizeBytes),
        BlobMetadata.ETag,
        BlobMetadata.LastModified,
        BlobMetadata.Checksums);
}
