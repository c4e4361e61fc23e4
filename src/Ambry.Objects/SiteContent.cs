using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects.Backups;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Reads content as it is stored, and stores the versions of other sites in blobs of this one. The content is durable
/// before its key, as for a put. Encrypted content stays encrypted. Thread safe.
/// </summary>
public sealed class SiteContent
{
    private readonly SiteOperations _sites;
    private readonly IBlobRouter _router;
    private readonly LockClock _locks;
    private readonly PendingBlobs _pending;

    internal SiteContent(SiteOperations sites, IBlobRouter router, LockClock locks, PendingBlobs pending) =>
        (_sites, _router, _locks, _pending) = (sites, router, locks, pending);

    internal long SliceBytes { get; set; } = SlicedPut.SliceBytesUsual;

    /// <summary>The time by which locks end at this site.</summary>
    internal DateTimeOffset Now => _locks.Check(bypassesGovernance: false).Now;

    public static long StoredBytesOf(ObjectVersion version) => version.StoredBytes();

    /// <param name="scope">Live makes a blob that is deleted but not yet purged count as missing.</param>
    public ValueTask<OpenBlobResult> OpenAsync(
        ObjectVersion version, long offset, long length, ReadScope scope, CancellationToken token) =>
        _router.OpenReadAsync(version.Blob.Id, offset, length, scope, token);

    public ValueTask<MetadataError> MergeAsync(
        BucketRecord bucket, ObjectKey key, Tombstone tombstone, CancellationToken token) =>
        _sites.MergeAsync(bucket, key, tombstone, Now, token);

    public ValueTask<MergeNeed> FindNeedAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion incoming, CancellationToken token) =>
        _sites.FindNeedAsync(bucket, key, incoming, Now, token);

    /// <summary>Opens the content of a version that may have been replaced since; null if it is gone.</summary>
    public async ValueTask<IBlobReader?> OpenAsync(BlobId blob, long offset, long length, CancellationToken token) =>
        blob.Account == ObjectStore.Account && blob.Container == ObjectStore.Container
            ? (await _router.OpenReadAsync(blob, offset, length, ReadScope.IncludeDeleted, token)).Reader
            : null;

    /// <summary>Merges a delete marker or the attributes of a version. NoSuchVersion asks for the content.</summary>
    public async ValueTask<ObjectError> MergeAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        ObjectErrorMap.From((await _sites.MergeAsync(bucket, key, version, content: null, Now, token)).Error);

    /// <summary>Stores the content and merges the version. An exception of the reader leaves nothing behind.</summary>
    public async ValueTask<ObjectError> MergeAsync(
        BucketRecord bucket, ObjectKey key, IncomingVersion incoming, CancellationToken token)
    {
        var (version, length) = (incoming.Version, StoredBytesOf(incoming.Version));
        var begun = await _pending.BeginAsync(bucket, key, version.Owner, version.ReferenceId, token);
        begun = begun with
        {
            CommitDeadline = begun.CommitDeadline.AddSeconds(length / ObjectImports.BytesPerSecondMin),
        };
        await using var stream = new BlobReaderStream(incoming.Content);
        var tier = ObjectPlacement.Of(bucket, version.Headers);
        var sliced = new SlicedPut(_router, _pending, begun.Describe(version), SliceBytes, tier);
        var put = await sliced.PutAsync(stream, length, token);
        if (put.Error != RouterError.None)
        {
            return ObjectErrorMap.From(put.Error);
        }

        bool isWanted = await _pending.DiscardOnFaultAsync(put.Id, incoming.IsStillWantedAsync(token));
        if (!isWanted || put.SizeBytes != length || _pending.IsTooLate(begun, put.Id))
        {
            await _pending.DiscardAsync(put.Id, DeleteScope.Unused);
            return !isWanted
                ? ObjectError.None
                : put.SizeBytes != length ? ObjectError.Corrupt : ObjectError.Unavailable;
        }

        var result = await _sites.MergeAsync(
            bucket, key, version, (put.Id, incoming.Damaged), Now, CancellationToken.None);
        bool isUnused =
            result.Error == MetadataError.None ? result.Version?.Blob.Id != put.Id : result.Error.HadNoEffect();
        if (isUnused)
        {
            await _pending.DiscardAsync(put.Id, DeleteScope.Unused);
        }

        return ObjectErrorMap.From(isUnused ? result.Error : await _pending.RescueAsync(begun, put.Id, result.Error));
    }
}

/// <summary>A version of another site with its content.</summary>
/// <param name="Content">The merge disposes it.</param>
/// <param name="IsStillWantedAsync">Asked between the content and the key.</param>
/// <param name="Damaged">The local blob that the content replaces.</param>
public sealed record IncomingVersion(
    ObjectVersion Version,
    IBlobReader Content,
    Func<CancellationToken, ValueTask<bool>> IsStillWantedAsync,
    BlobId? Damaged = null);
