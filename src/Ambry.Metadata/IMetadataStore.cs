using Ambry.Metadata.Search;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// Stores buckets, keys, uploads and references. Every change is one command, which a shard evaluates and applies
/// atomically in log order; it is durable on return. Reads see every change acknowledged before they began. Thread
/// safe.
/// </summary>
public interface IMetadataStore
{
    ISystemSettings Settings { get; }

    /// <summary>How many shards there are; numbered from 0.</summary>
    int ShardCount { get; }

    /// <summary>
    /// Creates a bucket with its settings atomically. Returns BucketExists with the existing record if the name is
    /// taken, and TooLarge beyond the bounds of <see cref="BucketSettings"/>. Beyond the owner's
    /// <see cref="BucketLimits"/>, returns TooManyBuckets, or TooLarge for the total size of settings.
    /// </summary>
    ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token);

    /// <summary>Null when there is none. Served from memory.</summary>
    ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token);

    /// <summary>
    /// Returns a bucket setting as of now or of the record's look-up; null if absent. Short settings come from the
    /// record, long ones from the cache or the system shard.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token);

    /// <summary>All buckets by name, in ordinal order.</summary>
    ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token);

    /// <summary>
    /// Deletes an empty bucket; returns BucketNotEmpty if it has objects or uploads. A concurrent write either makes
    /// the deletion fail or gets NoSuchBucket.
    /// </summary>
    ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token);

    /// <summary>
    /// Sets or removes a bucket setting and returns the updated record with all settings. Removing an absent setting
    /// succeeds. Returns TooLarge beyond the bounds of <see cref="BucketSettings"/> and <see cref="BucketLimits"/>.
    /// </summary>
    ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>Returns the current version, or NoSuchKey, with the delete marker if one is current.</summary>
    ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token);

    /// <summary>Returns a specific version, which may be a delete marker, or NoSuchVersion.</summary>
    ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token);

    /// <summary>Returns the imported version that had this id at its source, or NoSuchVersion.</summary>
    ValueTask<ObjectResult> FindImportedAsync(
        BucketRecord bucket, ObjectKey key, string sourceId, CancellationToken token);

    /// <summary>Forecasts whether a new version or part of this size fits the quotas. Reserves nothing.</summary>
    /// <param name="part">Null for a version.</param>
    ValueTask<MetadataError> CheckQuotaAsync(
        BucketRecord bucket, ObjectKey key, long sizeBytes, PartName? part, CancellationToken token);

    /// <summary>
    /// Installs a version as current if the condition holds. With versioning enabled, the previous version is kept.
    /// Otherwise the new one is the null version, and the previous null version is queued as garbage. The versioning
    /// mode comes from this process's cache, not from the given record. Returns the installed version, NoSuchKey for
    /// IfMatch on an absent key, or PreconditionFailed.
    /// </summary>
    ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token);

    /// <summary>
    /// Deletes a key. Without versioning, removes the null version, queues its blob as garbage, and returns the removed
    /// version or NoSuchKey. With versioning enabled, inserts a delete marker as the current version; with it
    /// suspended, replaces the null version with a null delete marker. Both return the marker, even if the key did not
    /// exist.
    /// </summary>
    /// <param name="condition">Applies to the current version. Fails with NoSuchKey if there is none.</param>
    /// <param name="marker">May be null if the bucket never had versioning. If a marker is needed after all, the result
    /// is Busy and the caller must look up the bucket again. A caller unaware of versioning can destroy only a null
    /// version.</param>
    ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token);

    /// <summary>
    /// Removes and returns one version or delete marker. If it was current, the next newest becomes current. An absent
    /// version gives None without a version, or NoSuchVersion if the condition requires one.
    /// </summary>
    /// <param name="condition">Applies to the specified version.</param>
    /// <param name="check">The result is Locked if the lock protects the version. Null for a bucket without object
    /// lock.</param>
    ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token);

    /// <summary>
    /// Applies <see cref="ObjectLock.Change"/> to exactly this version; else Locked or NoSuchVersion.
    /// </summary>
    ValueTask<ObjectResult> SetLockAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectLock change,
        LockCheck check,
        CancellationToken token);

    /// <summary>
    /// Replaces or removes the expected current version. Idempotent. Returns the installed or removed version;
    /// PreconditionFailed if another version is current, NoSuchKey if none is. With versioning, the replacement is
    /// installed like a commit and may be a delete marker. A removal returns Busy if the key has a history.
    /// </summary>
    /// <param name="present">The reference id of the expected version.</param>
    /// <param name="version">The replacement; null to remove the version.</param>
    /// <param name="absorbs">The new blob has taken over the old blob's content, so none of it is queued as garbage.
    /// The result is Shared if the old blob has other references.</param>
    /// <param name="keepsTags">The replacement inherits the old version's tags at apply time, because tagging creates
    /// no new version.</param>
    ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token);

    /// <summary>
    /// Replaces all tags of a version in place. Returns NoSuchKey or NoSuchVersion if it is absent, NoSuchKey with the
    /// marker for a delete marker, and TooLarge beyond the bounds of <see cref="TagLimits"/>.
    /// </summary>
    /// <param name="version">Null for the current one.</param>
    ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token);

    /// <summary>
    /// Sets a field of exactly this version in place; an empty value removes it. Returns NoSuchVersion if the version
    /// is gone, and TooLarge for too much data or for the lock field.
    /// </summary>
    ValueTask<ObjectResult> SetFieldAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, VersionField field, CancellationToken token);

    /// <summary>
    /// Permanently bars metadata replicas of releases without version fields, or returns NotUpgraded. Writes with such
    /// fields call it themselves. Free after the first success.
    /// </summary>
    ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token);

    /// <summary>Lists the keys whose current version is an object. The cost is proportional to the page.</summary>
    /// <remarks>Large version records omit their upload, parts and tags.</remarks>
    ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token);

    /// <summary>Filters the next keys in the shards. NotUpgraded means that the caller must list them.</summary>
    ValueTask<SearchResult> SearchAsync(BucketRecord bucket, SearchStep step, CancellationToken token);

    /// <summary>Lists all versions and delete markers, by key and then newest first.</summary>
    /// <remarks>Large version records omit their upload and parts.</remarks>
    ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token);

    ValueTask<MetadataError> CreateUploadAsync(BucketRecord bucket, UploadRecord upload, CancellationToken token);

    /// <summary>Null when there is none under that key.</summary>
    ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token);

    /// <summary>Records a part. Replaces a part with the same number and queues its blob as garbage.</summary>
    ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token);

    /// <summary>
    /// Lists the parts after <paramref name="afterPart"/> by number. <paramref name="maxParts"/> is 0 to 10,000.
    /// </summary>
    ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token);

    ValueTask<UploadListPage> ListUploadsAsync(BucketRecord bucket, UploadListQuery query, CancellationToken token);

    /// <summary>Ends an upload and queues its parts as garbage.</summary>
    ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token);

    /// <summary>
    /// Turns an upload into a version. Checks that the used parts are unchanged (InvalidPart) and that the condition
    /// holds, installs the version, queues unused parts and the replaced version as garbage, and ends the upload. If
    /// the upload was already completed and its version is still current, returns None with that version, whose blob
    /// reference differs from the given one.
    /// </summary>
    ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion version,
        WriteCondition condition,
        CancellationToken token);

    /// <summary>
    /// Adds a reference to the blob of <paramref name="source"/> in the blob's owning shard, if the source still
    /// references it. Idempotent. NoSuchKey means that the source released the blob: look it up again.
    /// </summary>
    /// <param name="sourceBucket">Where the source was found.</param>
    ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token);

    /// <summary>
    /// Removes a reference from its set. Removing the last one queues the blob for deletion. Idempotent; ignores
    /// unknown references.
    /// </summary>
    ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token);

    /// <summary>
    /// Reads a shard's garbage queue in order after <paramref name="afterSequence"/> (0 for the start), without
    /// removing entries. An empty result marks the end.
    /// </summary>
    ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token);

    /// <summary>Removes processed entries from their queue. Idempotent.</summary>
    ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token);

    /// <summary>
    /// Finds the record that references a blob at its owning key, the key it was first written under. Queries the key's
    /// shard, or every possible shard if the bucket is gone. Linearizable: Free means that the blob was unreferenced at
    /// some moment after the call began. It stays so unless a writer that knows its id can still commit it.
    /// </summary>
    ValueTask<BlobUseResult> FindUseAsync(BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token);

    /// <summary>
    /// Lists the distinct blobs referenced at an owning key: by versions, by parts of uploads in progress, and by
    /// reference sets created since <see cref="MetadataIdentity.BornAt"/>. Returns Busy if the key changes too fast to
    /// be read.
    /// </summary>
    ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token);

    /// <summary>Lists a shard's reference sets, each reference once. Only blobs that were shared have a set.</summary>
    /// <param name="from">Empty at first, then the previous page's cursor.</param>
    ValueTask<ReferencePage> ListSharedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token);

    /// <summary>
    /// Lists the references of a shard's object versions, including those that undo keeps. A reference that exists
    /// throughout the scan appears at least once.
    /// </summary>
    /// <param name="from">Empty at first, then the previous page's cursor.</param>
    ValueTask<ReferencePage> ListVersionReferencesAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token);

    /// <summary>Like <see cref="ReleaseReferenceAsync"/>, for a reference found by scanning a shard.</summary>
    ValueTask<MetadataError> ReleaseSharedAsync(int shard, ReferenceKey reference, CancellationToken token);

    /// <summary>
    /// Permanently marks the store as rebuilt from blobs. Call it before the first key is rebuilt. Idempotent.
    /// </summary>
    ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token);

    /// <summary>
    /// Whether this store, or the one it was restored from, was rebuilt from blobs or from a format 1 backup. If so, it
    /// may lack keys or references of older blobs, or use other ids for their buckets.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    ValueTask<bool> IsRebuiltAsync(CancellationToken token);

    /// <summary>Returns the metadata store's identity, which is written on first use at the latest.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token);
}

public readonly record struct BucketResult(MetadataError Error, BucketRecord? Bucket);

public readonly record struct ObjectResult(MetadataError Error, ObjectVersion? Version);
