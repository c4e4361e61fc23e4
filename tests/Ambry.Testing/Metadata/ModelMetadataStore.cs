using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.Protocol;
using Ambry.Testing.Metadata.Model;

namespace Ambry.Testing.Metadata;

/// <summary>
/// The model of the store: what every implementation has to do, in plain collections under one lock and without
/// anything of the state machine. Slow, unbounded, not durable. Thread safe; linearizable.
/// </summary>
public sealed class ModelMetadataStore : IMetadataStore
{
    private readonly ModelState _state = new();
    private readonly ModelListings _listings;
    private readonly ModelObjects _objects;
    private readonly ModelReferences _references;
    private readonly ModelUploads _uploads;
    private readonly ModelSettings _settings;
    private readonly int _bucketShards;
    private uint _lastBucket;

    public ModelMetadataStore(int shardCount, int bucketShards)
    {
        ShardCount = shardCount;
        _bucketShards = bucketShards;
        _listings = new ModelListings(_state);
        _objects = new ModelObjects(_state);
        _references = new ModelReferences(_state);
        _uploads = new ModelUploads(_state);
        _settings = new ModelSettings(_state);
    }

    public int ShardCount { get; }

    public ISystemSettings Settings => _settings;

    public ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token)
    {
        lock (_state.Gate)
        {
            if (_state.Buckets.TryGetValue(seed.Name, out var present))
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.BucketExists, present));
            }

            int wanted = seed.ShardCount > 0 ? seed.ShardCount : _bucketShards > 0 ? _bucketShards : ShardCount;
            var record = new BucketRecord(
                new BucketId(++_lastBucket),
                seed.Name,
                seed.CreatedAt,
                seed.Owner,
                seed.Region,
                Math.Min(wanted, ShardCount))
            {
                Settings = seed.Settings,
            };
            _state.Buckets[seed.Name] = record;
            return ValueTask.FromResult(new BucketResult(MetadataError.None, record));
        }
    }

    public ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token)
    {
        lock (_state.Gate)
        {
            return ValueTask.FromResult(_state.Buckets.GetValueOrDefault(name));
        }
    }

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token)
    {
        lock (_state.Gate)
        {
            return ValueTask.FromResult<IReadOnlyList<BucketRecord>>(
                [.. _state.Buckets.Values.OrderBy(bucket => bucket.Name, StringComparer.Ordinal)]);
        }
    }

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token)
    {
        lock (_state.Gate)
        {
            return ValueTask.FromResult(
                _state.IsThere(bucket) && _state.Buckets[bucket.Name].Settings.TryGetValue(name, out var value)
                    ? value
                    : (ReadOnlyMemory<byte>?)null);
        }
    }

    public ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token)
    {
        lock (_state.Gate)
        {
            if (!_state.IsThere(bucket))
            {
                return ValueTask.FromResult(MetadataError.NoSuchBucket);
            }

            bool isUsed = _state.Versions.Keys.Any(name => name.Bucket == bucket.Id)
                || _state.Uploads.Keys.Any(upload => upload.Bucket == bucket.Id);
            if (!isUsed)
            {
                _state.Buckets.Remove(bucket.Name);
            }

            return ValueTask.FromResult(isUsed ? MetadataError.BucketNotEmpty : MetadataError.None);
        }
    }

    public ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        lock (_state.Gate)
        {
            if (name.Length is 0 or > BucketSettings.MaxNameBytes || value?.Length > BucketSettings.MaxValueBytes)
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.TooLarge, null));
            }

            if (!_state.IsThere(bucket))
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.NoSuchBucket, null));
            }

            var present = _state.Buckets[bucket.Name];
            var settings = value is { } bytes
                ? present.Settings.SetItem(name, bytes.ToArray())
                : present.Settings.Remove(name);
            if (settings.Count > BucketSettings.MaxCount
                || settings.Values.Sum(setting => setting.Length) > BucketSettings.MaxTotalBytes)
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.TooLarge, null));
            }

            if (!BucketLock.AllowsChange(present, present with { Settings = settings }))
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.InvalidBucketState, null));
            }

            _state.Buckets[bucket.Name] = present with { Settings = settings };
            return ValueTask.FromResult(new BucketResult(MetadataError.None, _state.Buckets[bucket.Name]));
        }
    }

    /// <summary>Takes a bucket away, whatever is in it.</summary>
    public void Forget(string bucket)
    {
        lock (_state.Gate)
        {
            _state.Buckets.Remove(bucket);
        }
    }

    public ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token) =>
        _listings.ListObjectsAsync(bucket, query, token);

    public ValueTask<SearchResult> SearchAsync(BucketRecord bucket, SearchStep step, CancellationToken token) =>
        new(new SearchResult(MetadataError.NotUpgraded, null));

    public ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token) =>
        _listings.ListVersionsAsync(bucket, query, token);

    public ValueTask<UploadListPage> ListUploadsAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token) =>
        _listings.ListUploadsAsync(bucket, query, token);

    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        _objects.FindObjectAsync(bucket, key, token);

    /// <summary>The model imports nothing.</summary>
    public ValueTask<ObjectResult> FindImportedAsync(
        BucketRecord bucket, ObjectKey key, string sourceId, CancellationToken token) =>
        ValueTask.FromResult(new ObjectResult(MetadataError.NoSuchVersion, null));

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        _objects.FindVersionAsync(bucket, key, version, token);

    public ValueTask<MetadataError> CheckQuotaAsync(
        BucketRecord bucket, ObjectKey key, long sizeBytes, PartName? part, CancellationToken token) =>
        ValueTask.FromResult(MetadataError.None);

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        _objects.CommitObjectAsync(bucket, key, version, condition, token);

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        _objects.DeleteObjectAsync(bucket, key, condition, marker, token);

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token) =>
        _objects.DeleteVersionAsync(bucket, key, version, condition, check, token);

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

    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) =>
        _objects.RequireUpgradeAsync(token);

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

    public ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token) =>
        _references.FindUseAsync(bucket, key, blob, token);

    public ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token) =>
        _references.ListReferencesAsync(bucket, key, token);

    public ValueTask<ReferencePage> ListSharedAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token) =>
        _references.ListSharedAsync(shard, from, token);

    public ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token) =>
        _references.ListVersionReferencesAsync(shard, from, token);

    public ValueTask<MetadataError> ReleaseSharedAsync(
        int shard, ReferenceKey reference, CancellationToken token) =>
        _references.ReleaseSharedAsync(shard, reference, token);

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

    public ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token) =>
        _settings.MarkRebuiltAsync(token);

    public ValueTask<bool> IsRebuiltAsync(CancellationToken token) =>
        _settings.IsRebuiltAsync(token);

    public ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token) =>
        _settings.GetIdentityAsync(token);
}
