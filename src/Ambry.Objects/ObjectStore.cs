using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Search;
using Ambry.Metadata.Sites;
using Ambry.Objects.Losses;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// The object store over a metadata store and a router; it hands each operation to the type that implements it. Every
/// write makes the bytes durable first and then commits the key with one command. Every removal deletes the key first,
/// and the <see cref="GarbageCollector"/> deletes the bytes later. A crash in between leaks a blob and never loses an
/// object. Thread safe.
/// </summary>
public sealed class ObjectStore : IObjectStore
{
    /// <summary>One tenant for now: every blob is written in account 1, container 1.</summary>
    public const ushort Account = 1;
    internal const ushort Container = 1;

    private readonly BucketOperations _buckets;
    private readonly ObjectReads _reads;
    private readonly ObjectWrites _writes;
    private readonly ObjectCopies _copies;
    private readonly ObjectRenames _renames;
    private readonly ObjectAppends _appends;
    private readonly MultipartUploads _uploads;
    private readonly Func<ImportOperations, ObjectImports> _openImports;
    private readonly Func<SiteOperations, SiteContent> _openSites;
    private readonly Func<ShardedMetadataStore, ObjectUndo> _openUndo;

    /// <param name="options">Null for the defaults.</param>
    /// <param name="quotas">Null if usage cannot be read.</param>
    public ObjectStore(
        IMetadataStore metadata,
        IBlobRouter router,
        IIdSource ids,
        TimeProvider time,
        ILogger<ObjectStore> logger,
        ObjectStoreOptions? options = null,
        IQuotas? quotas = null)
    {
        var clock = new ObjectClock(time);
        var locks = new LockClock(time, logger);
        _buckets = new BucketOperations(metadata, time, quotas);
        _reads = new ObjectReads(metadata, router, logger);
        var pending = new PendingBlobs(metadata, router, clock, logger, options ?? new ObjectStoreOptions());
        var shared = new SharedBlobs(metadata, clock, logger);
        var sharedParts = new BlobSharedParts(metadata, router, ids, pending, shared);
        _writes = new ObjectWrites(metadata, router, ids, clock, locks, _reads, pending);
        _copies = new ObjectCopies(metadata, ids, clock, locks, _reads, shared);
        _renames = new ObjectRenames(metadata, ids, clock, locks, shared);
        _appends = new ObjectAppends(metadata, router, ids, clock, locks, pending, sharedParts);
        _uploads = new MultipartUploads(metadata, router, ids, clock, locks, _reads, pending, sharedParts);
        _openImports = imports => new ObjectImports(metadata, imports, router, ids, locks, pending);
        _openSites = sites => new SiteContent(sites, router, locks, pending);
        _openUndo = store => new ObjectUndo(store, router, new KeyRestores(store, router, ids, clock, locks, shared));
    }

    public FailedReads FailedReads => _reads.Failed;

    /// <param name="store">This store's metadata store.</param>
    public ObjectUndo OpenUndo(ShardedMetadataStore store) => _openUndo(store);

    /// <param name="sites">Of this store's metadata store.</param>
    public SiteContent OpenSites(SiteOperations sites) => _openSites(sites);

    /// <param name="imports">Of this store's metadata store.</param>
    public ObjectImports OpenImports(ImportOperations imports) => _openImports(imports);

    public ValueTask<Outcome<BucketRecord>> CreateBucketAsync(CreateBucketRequest request, CancellationToken token) =>
        _buckets.CreateBucketAsync(request, token);

    public ValueTask<Outcome<BucketRecord>> FindBucketAsync(BucketRef bucket, CancellationToken token) =>
        _buckets.FindBucketAsync(bucket, token);

    public ValueTask<UsageLine?> FindUsageAsync(BucketRecord bucket, CancellationToken token) =>
        _buckets.FindUsageAsync(bucket, token);

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token) =>
        _buckets.FindBucketSettingAsync(bucket, name, token);

    public ValueTask<ReadOnlyMemory<byte>?> FindAccountSettingAsync(
        string owner, string name, CancellationToken token) => _buckets.FindAccountSettingAsync(owner, name, token);

    public ValueTask<ObjectError> SetAccountSettingAsync(
        string owner, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        _buckets.SetAccountSettingAsync(owner, name, value, token);

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token) =>
        _buckets.ListBucketsAsync(token);

    public ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken token) =>
        _buckets.DeleteBucketAsync(bucket, token);

    public ValueTask<Outcome<BucketRecord>> SetBucketSettingAsync(
        BucketRef bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        _buckets.SetBucketSettingAsync(bucket, name, value, token);

    public ValueTask<Outcome<StoredObject>> FindObjectAsync(
        ObjectPath path, string? versionId, CancellationToken token) =>
        _reads.FindObjectAsync(path, versionId, token);

    public ValueTask<Outcome<ObjectReader>> OpenReadAsync(
        StoredObject source, long offset, long length, CancellationToken token) =>
        _reads.OpenReadAsync(source, offset, length, token);

    public ValueTask<Outcome<ListPage>> ListObjectsAsync(
        BucketRef bucket, ListQuery query, CancellationToken token) =>
        _reads.ListObjectsAsync(bucket, query, token);

    public ValueTask<Outcome<SearchedRange>> SearchAsync(BucketRef bucket, SearchStep step, CancellationToken token) =>
        _reads.SearchAsync(bucket, step, token);

    public ValueTask<Outcome<VersionListPage>> ListVersionsAsync(
        BucketRef bucket, VersionListQuery query, CancellationToken token) =>
        _reads.ListVersionsAsync(bucket, query, token);

    public ValueTask<Outcome<StoredObject>> PutObjectAsync(
        ObjectPath path, PutObjectRequest request, CancellationToken token) =>
        _writes.PutObjectAsync(path, request, token);

    public ValueTask<Outcome<StoredObject>> SetTagsAsync(
        ObjectPath path,
        string? versionId,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token) =>
        _writes.SetTagsAsync(path, versionId, tags, token);

    public ValueTask<Outcome<StoredObject>> DeleteObjectAsync(
        ObjectPath path, DeleteObjectRequest request, CancellationToken token) =>
        _writes.DeleteObjectAsync(path, request, token);

    public ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        ObjectPath source,
        string? sourceVersionId,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token) =>
        _copies.CopyObjectAsync(source, sourceVersionId, target, decide, token);

    public ValueTask<Outcome<StoredObject>> RenameObjectAsync(
        ObjectPath source, ObjectPath target, RenameObjectRequest request, CancellationToken token) =>
        _renames.RenameObjectAsync(source, target, request, token);

    public ValueTask<Outcome<StoredObject>> AppendObjectAsync(
        StoredObject current, AppendObjectRequest request, CancellationToken token) =>
        _appends.AppendObjectAsync(current, request, token);

    public ValueTask<Outcome<UploadRecord>> CreateUploadAsync(
        ObjectPath path, CreateUploadRequest request, CancellationToken token) =>
        _uploads.CreateUploadAsync(path, request, token);

    public ValueTask<Outcome<UploadRecord>> FindUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token) =>
        _uploads.FindUploadAsync(path, uploadId, token);

    public ValueTask<Outcome<PartRecord>> PutPartAsync(
        ObjectPath path, string uploadId, int partNumber, ObjectContent content, CancellationToken token) =>
        _uploads.PutPartAsync(path, uploadId, partNumber, content, token);

    public ValueTask<Outcome<PartRecord>> SharePartAsync(
        StoredObject source,
        ObjectPath path,
        string uploadId,
        int partNumber,
        ContentDigest digest,
        CancellationToken token) =>
        _uploads.SharePartAsync(source, path, uploadId, partNumber, digest, token);

    public ValueTask<Outcome<PartListPage>> ListPartsAsync(
        ObjectPath path, string uploadId, int afterPart, int maxParts, CancellationToken token) =>
        _uploads.ListPartsAsync(path, uploadId, afterPart, maxParts, token);

    public ValueTask<Outcome<UploadListPage>> ListUploadsAsync(
        BucketRef bucket, UploadListQuery query, CancellationToken token) =>
        _uploads.ListUploadsAsync(bucket, query, token);

    public ValueTask<ObjectError> AbortUploadAsync(ObjectPath path, string uploadId, CancellationToken token) =>
        _uploads.AbortUploadAsync(path, uploadId, token);

    public ValueTask<Outcome<StoredObject>> CompleteUploadAsync(
        ObjectPath path, string uploadId, CompleteUploadRequest request, CancellationToken token) =>
        _uploads.CompleteUploadAsync(path, uploadId, request, token);

    public ValueTask<Outcome<StoredObject>> FindCompletedUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token) =>
        _uploads.FindCompletedUploadAsync(path, uploadId, token);

    public ValueTask<Outcome<StoredObject>> SetFieldAsync(
        StoredObject found, int number, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        _writes.SetFieldAsync(found, number, value, token);

    public ValueTask<Outcome<StoredObject>> SetLockAsync(
        StoredObject found, ObjectLock change, bool bypassesGovernance, CancellationToken token) =>
        _writes.SetLockAsync(found, change, bypassesGovernance, token);

    public ValueTask<ObjectError> RequireUpgradeAsync(CancellationToken token) => _buckets.RequireUpgradeAsync(token);
}
