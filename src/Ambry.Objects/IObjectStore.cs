using Ambry.Metadata;
using Ambry.Metadata.Search;

namespace Ambry.Objects;

/// <summary>
/// Objects in buckets. Orders blob and key changes so that success is reported only when both are durable and no
/// partial write is visible. Thread safe. Expected outcomes are values. NoSuchBucket is also returned if another bucket
/// has taken the name; see <see cref="BucketRef"/>.
/// </summary>
public interface IObjectStore : IBucketStore
{
    /// <summary>
    /// Stores the content, then commits the key. Exceptions from the content stream propagate, and nothing is stored.
    /// </summary>
    ValueTask<Outcome<StoredObject>> PutObjectAsync(ObjectPath path, PutObjectRequest request, CancellationToken token);

    /// <summary>
    /// Finds an object version. Returns NoSuchKey if there is no current version, with the delete marker if one is
    /// current; DeleteMarker with the marker if the id is a marker's; NoSuchVersion; or InvalidVersionId for a
    /// malformed id.
    /// </summary>
    /// <param name="versionId">Null for the current version.</param>
    ValueTask<Outcome<StoredObject>> FindObjectAsync(ObjectPath path, string? versionId, CancellationToken token);

    /// <summary>
    /// Like <see cref="FindObjectAsync"/>, for a caller that builds no new version on the result. The content may then
    /// still be at the source of an import.
    /// </summary>
    ValueTask<Outcome<StoredObject>> FindForReadAsync(ObjectPath path, string? versionId, CancellationToken token) =>
        FindObjectAsync(path, versionId, token);

    /// <summary>
    /// Replaces all tags of a version in place. Fails as <see cref="FindObjectAsync"/> does; TooLarge for more than 10
    /// tags, names of more than 128 characters, values of more than 256, or a name that is empty or repeated.
    /// </summary>
    /// <param name="versionId">Null for the current version.</param>
    ValueTask<Outcome<StoredObject>> SetTagsAsync(
        ObjectPath path,
        string? versionId,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token);

    /// <summary>
    /// Sets or removes a field of exactly this version. Returns Conflict if it was replaced or deleted since its
    /// look-up, and TooLarge above 16 KiB.
    /// </summary>
    ValueTask<Outcome<StoredObject>> SetFieldAsync(
        StoredObject found, int number, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>
    /// Applies <see cref="ObjectLock.Change"/> to exactly this version; else Locked or NoSuchVersion.
    /// </summary>
    ValueTask<Outcome<StoredObject>> SetLockAsync(
        StoredObject found, ObjectLock change, bool bypassesGovernance, CancellationToken token);

    /// <summary>
    /// Opens a range; 0 ≤ offset, offset + length ≤ size. The first block is ready when this returns. The caller
    /// disposes the reader.
    /// </summary>
    ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token);

    /// <summary>
    /// Without a version id, deletes the key; a versioned bucket gets a delete marker even if the key is absent. With
    /// an id, removes exactly that version. Returns the new marker or the removed version. If there was none, returns
    /// NoSuchKey or NoSuchVersion, which S3 reports only if the client's condition required one.
    /// </summary>
    ValueTask<Outcome<StoredObject>> DeleteObjectAsync(
        ObjectPath path, DeleteObjectRequest request, CancellationToken token);

    /// <summary>
    /// Gives an object's blob a second key, in constant time. <paramref name="decide"/> receives the current source and
    /// returns the copy's attributes; its exceptions propagate. It runs again if the source changed meanwhile.
    /// </summary>
    /// <param name="sourceVersionId">As with <see cref="FindObjectAsync"/>.</param>
    ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        ObjectPath source,
        string? sourceVersionId,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token);

    /// <summary>
    /// Renames an object within its bucket in constant time, replacing any object at the new key. At least
    /// one of the keys always exists. Both exist briefly, or until the client retries a failed request. Returns
    /// ParametersDiffer if the token was used for another rename to the same key.
    /// </summary>
    ValueTask<Outcome<StoredObject>> RenameObjectAsync(
        ObjectPath source, ObjectPath target, RenameObjectRequest request, CancellationToken token);

    /// <summary>
    /// Appends to an object without moving existing data. Returns Conflict if the version is
    /// no longer current.
    /// </summary>
    ValueTask<Outcome<StoredObject>> AppendObjectAsync(
        StoredObject current, AppendObjectRequest request, CancellationToken token);

    /// <summary>
    /// Lists current objects by key, with only the listed fields. Use <see cref="FindObjectAsync"/> for version, tags
    /// and parts.
    /// </summary>
    ValueTask<Outcome<ListPage>> ListObjectsAsync(BucketRef bucket, ListQuery query, CancellationToken token);

    /// <summary>
    /// Filters the next keys in the shards. NotUpgraded means that the caller must list them: a metadata replica is of
    /// an earlier release, or the bucket falls back to the source of an import.
    /// </summary>
    ValueTask<Outcome<SearchedRange>> SearchAsync(BucketRef bucket, SearchStep step, CancellationToken token);

    /// <summary>All versions and delete markers, by key and newest first.</summary>
    ValueTask<Outcome<VersionListPage>> ListVersionsAsync(
        BucketRef bucket, VersionListQuery query, CancellationToken token);

    ValueTask<Outcome<UploadRecord>> CreateUploadAsync(
        ObjectPath path, CreateUploadRequest request, CancellationToken token);

    /// <summary>NoSuchUpload for an unknown or malformed id.</summary>
    ValueTask<Outcome<UploadRecord>> FindUploadAsync(ObjectPath path, string uploadId, CancellationToken token);

    ValueTask<Outcome<PartRecord>> PutPartAsync(
        ObjectPath path, string uploadId, int partNumber, ObjectContent content, CancellationToken token);

    /// <summary>
    /// Makes a whole object a part without moving its bytes. Returns Conflict if they must be copied instead, because
    /// the object was replaced or has too many pieces, or either side is encrypted.
    /// </summary>
    /// <param name="digest">The digest of the object's bytes.</param>
    ValueTask<Outcome<PartRecord>> SharePartAsync(
        StoredObject source,
        ObjectPath path,
        string uploadId,
        int partNumber,
        ContentDigest digest,
        CancellationToken token);

    /// <summary>Parts after <paramref name="afterPart"/>, at most <paramref name="maxParts"/>, 0 to 10,000.</summary>
    ValueTask<Outcome<PartListPage>> ListPartsAsync(
        ObjectPath path, string uploadId, int afterPart, int maxParts, CancellationToken token);

    ValueTask<Outcome<UploadListPage>> ListUploadsAsync(
        BucketRef bucket, UploadListQuery query, CancellationToken token);

    ValueTask<ObjectError> AbortUploadAsync(ObjectPath path, string uploadId, CancellationToken token);

    /// <summary>Makes one object of parts that are stored already: no content is copied.</summary>
    ValueTask<Outcome<StoredObject>> CompleteUploadAsync(
        ObjectPath path, string uploadId, CompleteUploadRequest request, CancellationToken token);

    /// <summary>The object that this upload became, while it is the current one; for a repeated Complete.</summary>
    ValueTask<Outcome<StoredObject>> FindCompletedUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token);
}
