namespace Ambry.Objects;

/// <summary>
/// Objects in buckets: in which order blobs and names change, so that a success is never said before both are durable
/// and nothing half-written is ever visible. Thread safe. Expected outcomes are values. NoSuchBucket also says that
/// another bucket has taken the name of the one that is meant; see <see cref="BucketRef"/>.
/// </summary>
public interface IObjectStore
{
    /// <summary>
    /// Makes a bucket with its settings in one step. BucketExists carries the existing bucket; TooManyBuckets when its
    /// owner has as many as one may have.
    /// </summary>
    ValueTask<Outcome<Bucket>> CreateBucketAsync(CreateBucketRequest request, CancellationToken token);

    ValueTask<Outcome<Bucket>> FindBucketAsync(BucketRef bucket, CancellationToken token);

    /// <summary>
    /// A setting of a bucket that was found; null when there is none. The same array for as long as it is in memory.
    /// </summary>
    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <exception cref="IOException">It has to be read and cannot be.</exception>
    ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(Bucket bucket, string name, CancellationToken token);

    /// <summary>By name, in ordinal order.</summary>
    ValueTask<IReadOnlyList<Bucket>> ListBucketsAsync(CancellationToken token);

    /// <summary>
    /// BucketNotEmpty while it has a version or a delete marker; uploads under way are aborted.
    /// </summary>
    ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken token);

    /// <summary>
    /// Sets a setting of a bucket, or removes it; a success too when there was none to remove. Answers the bucket as it
    /// is now; TooLarge beyond 256 KiB a value, 2 MiB together, or what its owner may have in all buckets.
    /// </summary>
    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <param name="value">Null removes it.</param>
    ValueTask<Outcome<Bucket>> SetBucketSettingAsync(
        BucketRef bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>
    /// Stores the content, then the name. What the content's stream throws is thrown on, and nothing is stored.
    /// </summary>
    ValueTask<Outcome<StoredObject>> PutObjectAsync(ObjectPath path, PutObjectRequest request, CancellationToken token);

    /// <summary>
    /// A version of an object. NoSuchKey when there is no current one, with the delete marker if that is why;
    /// DeleteMarker, with it, when the id is a marker's; NoSuchVersion; InvalidVersionId for what is no id at all.
    /// </summary>
    /// <param name="versionId">Null for the current version.</param>
    ValueTask<Outcome<StoredObject>> FindObjectAsync(ObjectPath path, string? versionId, CancellationToken token);

    /// <summary>
    /// Replaces the tags of a version, all of them; the version stays the same one. Fails as
    /// <see cref="FindObjectAsync"/> does; TooLarge for more than 10 tags, names of more than 128 characters, values of
    /// more than 256, or a name that is empty or there twice.
    /// </summary>
    /// <param name="versionId">Null for the current version.</param>
    ValueTask<Outcome<StoredObject>> SetTagsAsync(
        ObjectPath path,
        string? versionId,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token);

    /// <summary>
    /// Opens a range; 0 ≤ offset, offset + length ≤ size. The first block is there when this returns. The caller
    /// disposes the reader.
    /// </summary>
    ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token);

    /// <summary>
    /// Without a version id deletes the name: in a bucket with versioning by a delete marker, whether or not there is
    /// such a name. With one it removes exactly that version. Answers the marker that was made, or else what was
    /// removed. NoSuchKey and NoSuchVersion when there was none, which S3 tells its clients only if their condition
    /// asked for one.
    /// </summary>
    ValueTask<Outcome<StoredObject>> DeleteObjectAsync(
        ObjectPath path, DeleteObjectRequest request, CancellationToken token);

    /// <summary>
    /// Gives the bytes of one object a second name, in constant time. <paramref name="decide"/> sees the source as it
    /// is at that moment and says what the copy gets; what it throws is thrown on. It runs again when the source
    /// changed meanwhile.
    /// </summary>
    /// <param name="sourceVersionId">As with <see cref="FindObjectAsync"/>.</param>
    ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        ObjectPath source,
        string? sourceVersionId,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token);

    /// <summary>
    /// Gives an object another name in its bucket, in constant time; an object of that name is replaced. Nobody finds
    /// neither name at any moment, and for a moment, or until the client repeats a request that failed, both are there.
    /// ParametersDiffer when the token was used for another rename to the same name. For buckets without versioning.
    /// </summary>
    ValueTask<Outcome<StoredObject>> RenameObjectAsync(
        ObjectPath source, ObjectPath target, RenameObjectRequest request, CancellationToken token);

    /// <summary>
    /// Adds content at the end of an object, without moving what is there. Conflict when it is not the current one any
    /// more. For buckets without versioning.
    /// </summary>
    ValueTask<Outcome<StoredObject>> AppendObjectAsync(
        StoredObject current, AppendObjectRequest request, CancellationToken token);

    /// <summary>
    /// Current objects by key. Of each it tells what a listing shows: version, tags and parts are told by
    /// <see cref="FindObjectAsync"/>.
    /// </summary>
    ValueTask<Outcome<ObjectListing>> ListObjectsAsync(BucketRef bucket, ListRequest request, CancellationToken token);

    /// <summary>All versions and delete markers, by key and newest first; InvalidVersionId for a marker that is none.
    /// </summary>
    ValueTask<Outcome<VersionListing>> ListVersionsAsync(
        BucketRef bucket, ListVersionsRequest request, CancellationToken token);

    ValueTask<Outcome<MultipartUpload>> CreateUploadAsync(
        ObjectPath path, CreateUploadRequest request, CancellationToken token);

    /// <summary>NoSuchUpload for an unknown or malformed id.</summary>
    ValueTask<Outcome<MultipartUpload>> FindUploadAsync(ObjectPath path, string uploadId, CancellationToken token);

    ValueTask<Outcome<StoredPart>> PutPartAsync(
        ObjectPath path, string uploadId, int partNumber, ObjectContent content, CancellationToken token);

    /// <summary>
    /// Makes all bytes of an object a part, without moving them. Conflict when they have to be read instead: the object
    /// was replaced meanwhile, or is made of too many pieces.
    /// </summary>
    /// <param name="digest">Of these bytes.</param>
    ValueTask<Outcome<StoredPart>> SharePartAsync(
        StoredObject source,
        ObjectPath path,
        string uploadId,
        int partNumber,
        ContentDigest digest,
        CancellationToken token);

    /// <summary>Parts behind <paramref name="afterPart"/>, at most <paramref name="maxParts"/>, 0 to 10,000.</summary>
    ValueTask<Outcome<PartListing>> ListPartsAsync(
        ObjectPath path, string uploadId, int afterPart, int maxParts, CancellationToken token);

    ValueTask<Outcome<UploadListing>> ListUploadsAsync(
        BucketRef bucket, ListUploadsRequest request, CancellationToken token);

    ValueTask<ObjectError> AbortUploadAsync(ObjectPath path, string uploadId, CancellationToken token);

    /// <summary>Makes one object of parts that are stored already: no content is copied.</summary>
    ValueTask<Outcome<StoredObject>> CompleteUploadAsync(
        ObjectPath path, string uploadId, CompleteUploadRequest request, CancellationToken token);

    /// <summary>The object that this upload became, while it is the current one; for a repeated Complete.</summary>
    ValueTask<Outcome<StoredObject>> FindCompletedUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token);
}
