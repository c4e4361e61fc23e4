using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// Buckets, names, uploads and holders. Every change is one command, decided and applied atomically inside a shard in
/// log order and durable when it answers; reads see every change that was answered before they began. Thread safe.
/// </summary>
public interface IMetadataStore
{
    /// <summary>How many shards there are; numbered from 0.</summary>
    int ShardCount { get; }

    /// <summary>
    /// Makes a bucket with its settings in one step. BucketExists with the existing record when the name is taken;
    /// TooLarge beyond the bounds of <see cref="BucketSettings"/>; TooManyBuckets, or TooLarge for their settings
    /// together, beyond the owner's <see cref="BucketLimits"/>.
    /// </summary>
    ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token);

    /// <summary>Null when there is none. Served from memory.</summary>
    ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token);

    /// <summary>
    /// A setting of a bucket, as it is now or was when the record was found; null when there is none. Short ones come
    /// with the record, others from memory or from the system shard.
    /// </summary>
    /// <exception cref="IOException">The system shard cannot answer.</exception>
    ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token);

    /// <summary>All buckets by name, in ordinal order.</summary>
    ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token);

    /// <summary>
    /// Deletes an empty bucket: BucketNotEmpty while it has objects or uploads. No concurrent write can slip in: it
    /// either makes this fail, or answers NoSuchBucket.
    /// </summary>
    ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token);

    /// <summary>
    /// Sets or removes a setting of a bucket; None also when there was none to remove. TooLarge beyond the bounds of
    /// <see cref="BucketSettings"/> and <see cref="BucketLimits"/>. Answers the record as it is now, with all settings.
    /// </summary>
    ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token);

    /// <summary>The current version; NoSuchKey when there is none, with the delete marker when that is current.
    /// </summary>
    ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token);

    /// <summary>A certain version, a delete marker too; NoSuchVersion when there is none.</summary>
    ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token);

    /// <summary>
    /// Installs a version as the current one if the condition holds. With the bucket's versioning enabled, which counts
    /// as this process knows it now and not as the given record says, the former current version stays behind it; else
    /// the new one is the null version, and the null version before it is queued for reclaiming. Answers the entry as
    /// installed; NoSuchKey for IfMatch on an absent key; PreconditionFailed.
    /// </summary>
    ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion entry, WriteCondition condition, CancellationToken token);

    /// <summary>
    /// Deletes a name. Without versioning it removes the null version, queues its blob for reclaiming, and answers the
    /// removed entry, or NoSuchKey. With it enabled it inserts a delete marker as the current version; suspended, it
    /// removes the null version and inserts a null delete marker; both whether or not there is such a name, and answer
    /// the marker.
    /// </summary>
    /// <param name="condition">Of the current version; an absent one fails it with NoSuchKey.</param>
    /// <param name="marker">May be null when the bucket never had versioning. Where a marker turns out to be needed,
    /// that answers Busy: the bucket has to be looked up again. A caller who did not know of the versioning destroys
    /// nothing but a null version.</param>
    ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token);

    /// <summary>
    /// Removes exactly one version, object or delete marker; when it was the current one, the next newest becomes
    /// current. Answers the removed entry, and None without an entry when there is no such version, unless the
    /// condition asks for one: then NoSuchVersion.
    /// </summary>
    /// <param name="condition">Of that very version.</param>
    ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, WriteCondition condition, CancellationToken token);

    /// <summary>
    /// Puts an entry in the place of one certain version, or takes that away, in a bucket without versioning.
    /// Idempotent. Answers the entry as installed, or the one taken away. PreconditionFailed when another version is
    /// current by now, NoSuchKey when none is, Busy when the bucket has versions. What is taken away is so also when
    /// versioning was enabled a moment ago: its content has another name by then.
    /// </summary>
    /// <param name="present">The holder of that version.</param>
    /// <param name="entry">Null to take it away.</param>
    /// <param name="absorbs">The entry's blob has taken over what the other's is made of: nothing of that is queued for
    /// reclaiming. Shared when others hold it too.</param>
    /// <param name="keepsTags">The entry gets the tags that the other has at that moment: setting them makes no new
    /// version.</param>
    ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? entry,
        bool absorbs,
        bool keepsTags,
        CancellationToken token);

    /// <summary>
    /// Replaces the tags of a version, all of them; the version stays the same one. NoSuchKey or NoSuchVersion; a
    /// delete marker has no tags and answers NoSuchKey, with the marker. TooLarge beyond the bounds of
    /// <see cref="ObjectTags"/>.
    /// </summary>
    /// <param name="version">Null for the current one.</param>
    ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<NameValue> tags,
        CancellationToken token);

    /// <summary>Names whose current version is an object; cost follows the page.</summary>
    /// <remarks>Long entries come without what stands behind their checksum: upload, parts, tags, fields.</remarks>
    ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token);

    /// <summary>All versions and delete markers, by name and newest first.</summary>
    /// <remarks>Long entries are cut as in <see cref="ListObjectsAsync"/>.</remarks>
    ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token);

    ValueTask<MetadataError> CreateUploadAsync(BucketRecord bucket, UploadRecord upload, CancellationToken token);

    /// <summary>Null when there is none under that key.</summary>
    ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token);

    /// <summary>Records a part; a part of the same number is displaced and its blob queued for reclaiming.</summary>
    ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token);

    /// <summary>
    /// Parts in order of number, behind <paramref name="afterPart"/>. <paramref name="maxParts"/> is 0 to 10,000.
    /// </summary>
    ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token);

    ValueTask<UploadListPage> ListUploadsAsync(BucketRecord bucket, UploadListQuery query, CancellationToken token);

    /// <summary>Ends an upload and queues its parts for reclaiming.</summary>
    ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token);

    /// <summary>
    /// Turns an upload into a version: checks that the used parts are still the ones given (InvalidPart), checks the
    /// condition, installs the entry, queues unused parts and the displaced version, ends the upload. When the upload
    /// is gone because it was completed and is still the current version, answers None with that version, whose handle
    /// then is not the given one.
    /// </summary>
    ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion entry,
        WriteCondition condition,
        CancellationToken token);

    /// <summary>
    /// Adds a holder to the blob of <paramref name="source"/>, in the blob's home shard, provided that the source still
    /// holds it. Idempotent. NoSuchKey when the source has let go: look it up again.
    /// </summary>
    /// <param name="sourceBucket">Where the source was found.</param>
    ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token);

    /// <summary>
    /// Takes a holder out of a set; the last one out queues the blob for deletion. Idempotent; unknown holders are
    /// ignored.
    /// </summary>
    ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token);

    /// <summary>
    /// The oldest entries of a shard's reclaim queue behind <paramref name="afterSequence"/>, in order, without taking
    /// them out; 0 begins at the front. None means the end.
    /// </summary>
    ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token);

    /// <summary>Takes done entries out of their queue. Idempotent.</summary>
    ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token);

    /// <summary>
    /// What holds a blob at its home, the name it was first written under; asked where the name lives, or, when its
    /// bucket is gone, where it may have lived. Linearizable: Free means that nothing held it at one moment after the
    /// call began, and a blob whose name is known to no one who may still install it stays so.
    /// </summary>
    ValueTask<HoldResult> FindHoldsAsync(BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token);

    /// <summary>
    /// Every blob that is held at a home, each once: those of its versions, of the parts of uploads under way, and of
    /// holder sets that live there since <see cref="MetadataIdentity.BornAt"/>. Busy when the name changes too fast to
    /// be read.
    /// </summary>
    ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token);

    /// <summary>
    /// The holders of blobs that have had more than one name, as far as a shard keeps them, each once.
    /// </summary>
    /// <param name="from">Empty at first, then what the page before says.</param>
    ValueTask<ReferencePage> ListSharedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token);

    /// <summary>
    /// The holders that the versions of a shard's names are, of buckets that are being deleted too; each at least once,
    /// if it is there from the walk's begin to its end.
    /// </summary>
    /// <param name="from">Empty at first, then what the page before says.</param>
    ValueTask<ReferencePage> ListNamedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token);

    /// <summary>As <see cref="ReleaseReferenceAsync"/>, for a holder that a shard was found to keep.</summary>
    ValueTask<MetadataError> ReleaseSharedAsync(int shard, ReferenceKey reference, CancellationToken token);

    /// <summary>Notes for good that the names were made out of blobs: before the first one is. Idempotent.</summary>
    ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token);

    /// <summary>
    /// Whether the mapping, or the one that it was restored from, was made out of blobs, or of a backup of the first
    /// format: then it may lack names or holders of older blobs, or know their buckets by other numbers.
    /// </summary>
    /// <exception cref="IOException">The system shard cannot answer now.</exception>
    ValueTask<bool> IsRebuiltAsync(CancellationToken token);

    /// <summary>The mapping's identity; written when it is first asked for, at the latest.</summary>
    /// <exception cref="IOException">The system shard cannot answer now.</exception>
    ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token);
}

public readonly record struct BucketResult(MetadataError Error, BucketRecord? Bucket);

public readonly record struct ObjectResult(MetadataError Error, ObjectVersion? Entry);
