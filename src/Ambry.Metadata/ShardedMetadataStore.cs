using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Search;
using Ambry.Metadata.Shards;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>The sharded metadata store; it hands each operation to the type that implements it. Thread safe.</summary>
public abstract class ShardedMetadataStore : IMetadataStore, IAsyncDisposable
{
    private readonly ShardSet _shards;
    private readonly BucketOperations _buckets;
    private readonly ObjectOperations _objects;
    private readonly UploadOperations _uploads;
    private readonly ReferenceOperations _references;
    private readonly BlobUseSearch _uses;
    private readonly StoreIdentity _identity;

    /// <param name="limits">Per-owner quotas; null for the defaults.</param>
    /// <param name="gate">Null for a single-process store.</param>
    /// <param name="ids">Gives this process the id that its blobs carry; null for random ids.</param>
    private protected ShardedMetadataStore(
        IReadOnlyList<IShard> shards,
        BucketCache bucketCache,
        int bucketShards,
        BucketLimits? limits,
        ICommandGate? gate = null,
        IIdSource? ids = null,
        TimeProvider? time = null)
    {
        int defaultShards = bucketShards > 0 ? Math.Min(bucketShards, shards.Count) : shards.Count;
        (ids, time) = (ids ?? new RandomIdSource(), time ?? TimeProvider.System);
        var settings = new SystemSettings(shards[0], bucketCache.Changes, gate, new(time), ConfirmCacheAsync);
        _shards = new ShardSet(shards, bucketCache, settings);
        _buckets = new BucketOperations(_shards, defaultShards, limits ?? new BucketLimits(), BucketsChangedAsync);
        _objects = new ObjectOperations(_shards);
        _uploads = new UploadOperations(_shards);
        _references = new ReferenceOperations(_shards);
        _uses = new BlobUseSearch(_shards);
        Quotas = new QuotaOperations(_shards, ListBucketsAsync);
        Imports = new ImportOperations(_shards, _objects);
        _identity = new StoreIdentity(settings, ids, time);
        Feed = new ChangeFeed(_shards, ids, time, CatchUpAsync);
        Sites = new SiteOperations(_shards, Feed);
        Trash = new Trash(_shards, time, isShared: gate is not null);
        Deletions = new DeletionSource(_shards);
        var local = new LocalControl(_buckets, settings, Quotas, Feed);
        Control = new ControlRouting(_shards, local, CatchUpAsync);
        Repeats = new RepeatedWrites(_shards, local);
    }

    /// <summary>The store-wide settings.</summary>
    public ISystemSettings Settings => Control;

    public ControlRouting Control { get; }

    public SiteOperations Sites { get; }

    public IQuotas Quotas { get; }

    public ImportOperations Imports { get; }

    public ChangeFeed Feed { get; }

    public Trash Trash { get; }

    public DeletionSource Deletions { get; }

    public RepeatedWrites Repeats { get; }

    public int ShardCount => _shards.Count;

    /// <summary>Whether every shard is available.</summary>
    public virtual bool IsReady => _shards.IsReady;

    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) =>
        _shards.Settings.RaiseLevelAsync(CommandLevel.Fields, token);

    /// <summary>Shuts out the releases that need every shard on every node, and a backup in one blob.</summary>
    public ValueTask<MetadataError> RequirePlacementAsync(CancellationToken token) =>
        _shards.Settings.RaiseLevelAsync(CommandLevel.Placement, token);

    public virtual ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token) =>
        ValueTask.FromResult(_shards.Buckets.Find(name));

    public virtual ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token) =>
        ValueTask.FromResult(_shards.Buckets.List());

    public async ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token)
    {
        var (changes, error) = await Control.RouteAsync(token);
        return changes is null ? new(error, null) : await changes.CreateBucketAsync(seed, token);
    }

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token) =>
        _buckets.FindBucketSettingAsync(bucket, name, token);

    public async ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var (changes, error) =
            SharedNames.IsOfBucket(name) ? await Control.RouteAsync(token) : (Control.Local, default);
        return changes is null ? new(error, null) : await changes.SetBucketSettingAsync(bucket, name, value, token);
    }

    public async ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token)
    {
        var (changes, error) = await Control.RouteAsync(token);
        return changes is null ? error : await changes.DeleteBucketAsync(bucket, token);
    }

    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        _objects.FindObjectAsync(bucket, key, token);

    public ValueTask<ObjectResult> FindImportedAsync(
        BucketRecord bucket, ObjectKey key, string sourceId, CancellationToken token) =>
        Imports.FindAsync(bucket, key, sourceId, token);

    public ValueTask<MetadataError> CheckQuotaAsync(
        BucketRecord bucket, ObjectKey key, long sizeBytes, PartName? part, CancellationToken token) =>
        _shards.Forecast.CheckAsync(_shards, bucket, key, sizeBytes, part, token);

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        _objects.CommitObjectAsync(bucket, key, version, condition, token);

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        _objects.DeleteObjectAsync(bucket, key, condition, marker, token);

    /// <summary>Deletes a version for a lifecycle rule; PreconditionFailed if the expiry no longer applies.</summary>
    public async ValueTask<ObjectResult> ExpireAsync(
        BucketRecord bucket, ObjectKey key, Expiry expiry, MarkerSeed marker, CancellationToken token)
    {
        if (expiry.Kind == ExpiryKind.Current && bucket.Versioning != VersioningMode.Off)
        {
            await Sites.PrepareMarkerAsync(bucket, key, token);
        }

        return await Imports.ExpireAsync(bucket, key, expiry, marker, token);
    }

    public ValueTask<ObjectResult> SetLockAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectLock change,
        LockCheck check,
        CancellationToken token) =>
        _objects.SetLockAsync(bucket, key, version, change, check, token);

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token) =>
        _objects.ExchangeObjectAsync(bucket, key, present, version, absorbs, keepsTags, token);

    public ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token) =>
        _objects.ListObjectsAsync(bucket, query, token);

    public ValueTask<SearchResult> SearchAsync(BucketRecord bucket, SearchStep step, CancellationToken token) =>
        _objects.SearchAsync(bucket, step, token);

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        _objects.FindVersionAsync(bucket, key, version, token);

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token) =>
        _objects.DeleteVersionAsync(bucket, key, version, condition, check, token);

    public ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token) =>
        _objects.SetTagsAsync(bucket, key, version, tags, token);

    public ValueTask<ObjectResult> SetFieldAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, VersionField field, CancellationToken token) =>
        _objects.SetFieldAsync(bucket, key, version, field, token);

    public ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token) =>
        _objects.ListVersionsAsync(bucket, query, token);

    public ValueTask<MetadataError> CreateUploadAsync(
        BucketRecord bucket, UploadRecord upload, CancellationToken token) =>
        _uploads.CreateUploadAsync(bucket, upload, token);

    public ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token) =>
        _uploads.FindUploadAsync(bucket, key, uploadId, token);

    public ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token) =>
        _uploads.PutPartAsync(bucket, key, uploadId, part, token);

    public ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token) =>
        _uploads.ListPartsAsync(bucket, key, uploadId, afterPart, maxParts, token);

    public ValueTask<UploadListPage> ListUploadsAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token) =>
        _uploads.ListUploadsAsync(bucket, query, token);

    public ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token) =>
        _uploads.AbortUploadAsync(bucket, key, uploadId, token);

    public ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion version,
        WriteCondition condition,
        CancellationToken token) =>
        _uploads.CompleteUploadAsync(bucket, key, uploadId, usedParts, version, condition, token);

    public ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token) =>
        _references.AddReferenceAsync(sourceBucket, sourceKey, source, newReference, token);

    public ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token) =>
        _references.ReleaseReferenceAsync(release, token);

    public ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token) =>
        _references.ReadGarbageQueueAsync(shard, afterSequence, maxItems, token);

    public ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token) =>
        _references.AcknowledgeGarbageAsync(shard, sequences, token);

    public ValueTask<ReferencePage> ListSharedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token) =>
        _references.ListSharedAsync(shard, from, token);

    public ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token) =>
        _references.ListVersionReferencesAsync(shard, from, token);

    public ValueTask<MetadataError> ReleaseSharedAsync(int shard, ReferenceKey reference, CancellationToken token) =>
        _references.ReleaseSharedAsync(shard, reference, token);

    public ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token) =>
        _uses.FindUseAsync(bucket, key, blob, token);

    public ValueTask<ReferencesResult> ListReferencesAsync(
        BucketId bucket, ObjectKey key, CancellationToken token) =>
        _uses.ListReferencesAsync(bucket, key, token);

    public ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token) =>
        _identity.MarkRebuiltAsync(token);

    public ValueTask<bool> IsRebuiltAsync(CancellationToken token) =>
        _identity.IsRebuiltAsync(token);

    public ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token) =>
        _identity.GetIdentityAsync(token);

    /// <summary>Completes the queued commands, then closes the shards.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        foreach (var shard in _shards.All)
        {
            await shard.DisposeAsync();
        }

        _buckets.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Brings the bucket cache up to date with all processes, where that is not automatic.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    private protected virtual ValueTask CatchUpAsync(CancellationToken token) => ValueTask.CompletedTask;

    /// <summary>Refreshes the bucket cache with this process's changes, where that is not automatic.</summary>
    private protected virtual ValueTask BucketsChangedAsync() => ValueTask.CompletedTask;

    /// <summary>
    /// Returns how long, from the start of the call, the cached buckets and the journal of changed settings may decide
    /// access. A single process has every change at once, so the limit only bounds the lag of the journal's readers.
    /// </summary>
    /// <exception cref="IOException">The cache is stale and the system shard is unavailable.</exception>
    private protected virtual ValueTask<TimeSpan> ConfirmCacheAsync(CancellationToken token) =>
        new(TimeSpan.FromSeconds(5));

    /// <inheritdoc cref="BucketOperations.ResumeDeletionsAsync"/>
    private protected ValueTask<List<(BucketRecord Bucket, MetadataError Outcome)>> ResumeDeletionsAsync() =>
        _buckets.ResumeDeletionsAsync();
}
