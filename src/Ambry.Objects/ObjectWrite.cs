using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// One object on its way in: its blob and its name say the same, because both are made of one description. Used by one
/// put.
/// </summary>
internal sealed class ObjectWrite(BlobAnnotation begun, PutObjectRequest request, Func<DateTimeOffset> now)
{
    /// <summary>Complete once <see cref="Describe"/> was called.</summary>
    public BlobAnnotation Annotation { get; private set; } = begun with
    {
        Headers = EntryTranslation.ToRecords(request.Headers),
        UserMetadata = EntryTranslation.ToRecords(request.UserMetadata),
    };

    /// <summary>The content was read to its end: adds what is known of it then.</summary>
    public BlobAnnotation Describe()
    {
        var digest = request.Content.Digest();
        var checksum = EntryTranslation.ToRecord(digest.Checksums.Count > 0 ? digest.Checksums[0] : null);
        Annotation = Annotation with
        {
            ETag = digest.ETag,
            LastModified = now(),
            Checksums = checksum is null ? [] : [checksum],
        };
        return Annotation;
    }

    public ObjectEntry ToEntry(PutBlobResult put) => new()
    {
        ReferenceId = Annotation.ReferenceId,
        Handle = new BlobReference(put.Id),
        SizeBytes = put.SizeBytes,
        ETag = Annotation.ETag,
        LastModified = Annotation.LastModified,
        Owner = Annotation.Owner,
        Headers = Annotation.Headers,
        UserMetadata = Annotation.UserMetadata,
        Tags = EntryTranslation.ToRecords(request.Tags),
        Checksum = Annotation.Checksums.Count > 0 ? Annotation.Checksums[0] : null,
    };
}
