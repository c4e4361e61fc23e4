using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Stores blobs of any size on replicas, with chunking, quorums and reassembly. Thread safe and non-blocking, with
/// bounded memory per operation and per process.
/// </summary>
public interface IBlobRouter
{
    /// <summary>
    /// Reads <paramref name="content"/> to its end and stores it. Success means durable on a quorum. An exception from
    /// the stream is rethrown after the written chunks are queued for background deletion.
    /// </summary>
    ValueTask<PutBlobResult> PutAsync(PutBlobOptions options, Stream content, CancellationToken token);

    /// <summary>
    /// Writes a metadata blob over stored blobs without copying content. A part may be a composite of chunks, but not a
    /// stitched one. It may also be a shared part, except inside another shared part. At most
    /// <see cref="BlobLimits.MaxListedBlobs"/> parts.
    /// </summary>
    ValueTask<PutBlobResult> StitchAsync(
        PutBlobOptions options, IReadOnlyList<BlobPart> parts, CancellationToken token);

    /// <summary>
    /// Opens a range of a blob for reading. It fetches and verifies the first block, so that a missing or damaged blob
    /// fails here and not mid-stream. The caller disposes the reader.
    /// </summary>
    /// <param name="scope">Lets a caller that resolved a key read its blob even if the object was replaced
    /// since.</param>
    ValueTask<OpenBlobResult> OpenReadAsync(
        BlobId id, long offset, long length, ReadScope scope, CancellationToken token);

    /// <summary>
    /// Properties and user metadata of a blob; for a composite those of its metadata blob, with the total size.
    /// </summary>
    ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, CancellationToken token);

    /// <summary>Returns the properties, also of a deleted or expired blob if the scope includes those.</summary>
    ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, ReadScope scope, CancellationToken token);

    /// <summary>Asks all fragment replicas about a blob. Null if its partition serves whole blobs.</summary>
    ValueTask<FragmentSurvey?> SurveyFragmentsAsync(BlobId id, CancellationToken token);

    /// <summary>
    /// Returns the parts of a composite or shared part in order, without expanding nested lists. Returns BadRequest for
    /// any other kind of blob.
    /// </summary>
    ValueTask<BlobPartsResult> GetPartsAsync(BlobId id, ReadScope scope, CancellationToken token);

    /// <summary>
    /// Deletes a blob. For a composite it deletes the metadata blob first, then every chunk of every part, except the
    /// blobs that a shared part lists. Safe to repeat until it returns <see cref="RouterError.None"/> or
    /// <see cref="RouterError.NotFound"/>, also after an interruption.
    /// </summary>
    ValueTask<RouterError> DeleteAsync(BlobId id, DeleteScope scope, CancellationToken token);

    /// <summary>Whether a blob is simple and its only copy is in this process, so that it can join a batch.</summary>
    bool CanDeleteTogether(BlobId id);

    /// <summary>
    /// Deletes the blobs that can join a batch, at less cost than one by one. Returns, for each blob, whether this call
    /// has deleted it. It reports no errors: use <see cref="DeleteAsync"/> for the others.
    /// </summary>
    ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DeleteScope scope = DeleteScope.Whole);

    /// <summary>
    /// Extends a blob's TTL. A composite's parts change first and its metadata blob last, so that it never outlives its
    /// chunks. Safe to repeat until it returns <see cref="RouterError.None"/>.
    /// </summary>
    /// <param name="expiresAt">A later expiry, or null for permanent. It is no error if the blob already lives that
    /// long.</param>
    ValueTask<RouterError> UpdateTtlAsync(BlobId id, DateTimeOffset? expiresAt, CancellationToken token);

    /// <summary>
    /// Undeletes a blob within its retention; for a composite, the parts first and the metadata blob last. Needs a
    /// majority in every data centre. Safe to repeat; returns <see cref="RouterError.NotDeleted"/> for a blob that is
    /// not deleted.
    /// </summary>
    ValueTask<RouterError> UndeleteAsync(BlobId id, CancellationToken token);
}

/// <param name="UserMetadata">Kept with the blob, opaque to the core.</param>
/// <param name="SizeHint">The content length if known, so that small content gets a small buffer. Content of another
/// length is still stored.</param>
public sealed record PutBlobOptions(
    ushort Account,
    ushort Container,
    ReadOnlyMemory<byte> UserMetadata,
    long? SizeHint = null,
    DateTimeOffset? ExpiresAt = null)
{
    public BlobPlacement Placement { get; init; }

    /// <summary>Whether it follows a large part of the same object. It is then placed like one at any size.</summary>
    public bool IsLaterPart { get; init; }

    /// <summary>Supplies the metadata of every chunk. Called once, and only if the content has several.</summary>
    public Func<ReadOnlyMemory<byte>>? DescribeChunks { get; init; }

    /// <summary>
    /// Makes a stitch a shared part: it does not own the listed blobs, and deleting it keeps them. The writer must keep
    /// them alive.
    /// </summary>
    public bool IsSharedPart { get; init; }

    /// <summary>
    /// Supplies metadata that replaces <see cref="UserMetadata"/>. Called after the content is fully read and before
    /// the blob's metadata is written. An exception propagates, and no blob is stored.
    /// </summary>
    public Func<ReadOnlyMemory<byte>>? Describe { get; init; }
}

/// <summary>Which blobs a read may find.</summary>
public enum ReadScope
{
    /// <summary>Blobs that are neither deleted nor expired.</summary>
    Live,

    /// <summary>Deleted and expired blobs too, while their bytes are there.</summary>
    IncludeDeleted,
}

/// <summary>How much of a composite a delete removes.</summary>
public enum DeleteScope
{
    /// <summary>The blob and all its parts.</summary>
    Whole,

    /// <summary>Only the metadata blob, because its parts have another owner, as after an unused stitch.</summary>
    MetadataBlobOnly,

    /// <summary>
    /// Like <see cref="Whole"/>, for a blob that no reader has known, or whose retention has passed elsewhere. Its
    /// content is not retained and cannot be undeleted.
    /// </summary>
    Unused,
}

/// <summary>One blob inside a composite.</summary>
public readonly record struct BlobPart(BlobId Id, long SizeBytes);

public readonly record struct PutBlobResult(RouterError Error, BlobId Id, long SizeBytes);

public readonly record struct OpenBlobResult(RouterError Error, IBlobReader? Reader);

public readonly record struct BlobPropertiesResult(
    RouterError Error, BlobProperties? Properties, ReadOnlyMemory<byte> UserMetadata);

/// <param name="Parts">Empty unless it succeeded.</param>
public readonly record struct BlobPartsResult(RouterError Error, IReadOnlyList<BlobPart> Parts);
