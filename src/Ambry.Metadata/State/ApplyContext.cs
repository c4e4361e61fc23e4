using System.Buffers.Binary;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>
/// The shared state for applying one batch: the write set, typed reads over it, the garbage queue, and the bucket
/// records that changed. Used by one apply at a time.
/// </summary>
internal sealed class ApplyContext(WriteSet writes)
{
    private readonly List<BucketChange> _bucketChanges = [];
    private readonly List<SettingChange> _settingChanges = [];

    /// <summary>The commit order of the command being applied: log index and position in the batch.</summary>
    public ulong Number { get; set; }

    public WriteSet Writes => writes;

    /// <summary>Null while the shard does not count usage.</summary>
    public UsageCounters? Counters { get; set; }

    /// <summary>Null while the shard's feed is off.</summary>
    public FeedBuffer? Feed { get; set; }

    /// <summary>Of the command being applied. Set for every command that makes a record while the feed is on.</summary>
    public ChangeContext? Change { get; set; }

    /// <summary>Null unless the shard belongs to a site. Its feed is then on.</summary>
    public SiteClock? Site { get; set; }

    /// <summary>Null unless the command being applied keeps what it removes.</summary>
    public Attribution? Attribution { get; set; }

    /// <summary>What that command does with a delete marker that it removes.</summary>
    public MarkerRemoval Markers { get; set; }

    public MergeRules Rules { get; init; } = MergeRules.Standard;

    public IReadOnlyList<BucketChange> BucketChanges => _bucketChanges;

    public IReadOnlyList<SettingChange> SettingChanges => _settingChanges;

    public async ValueTask<bool> IsClosedAsync(BucketId bucket, CancellationToken token) =>
        await writes.GetAsync(StateKeys.Closed(bucket), token) is not null;

    public async ValueTask<ObjectVersion?> FindCurrentAsync(BucketId bucket, ObjectKey key, CancellationToken token) =>
        await writes.GetAsync(StateKeys.Object(bucket, key), token) is { } bytes ? StoredValues.Version(bytes) : null;

    public async ValueTask<ObjectVersion?> FindOlderAsync(
        BucketId bucket, ObjectKey key, ulong version, CancellationToken token) =>
        await writes.GetAsync(StateKeys.Older(bucket, key, version), token) is { } bytes
            ? StoredValues.Version(bytes)
            : null;

    /// <summary>Removes a part or an upload and reports the usage that it had.</summary>
    public void Remove(byte[] stateKey, Usage usage)
    {
        writes.Remove(stateKey);
        Counters?.Report(stateKey, -usage);
    }

    public ValueTask<bool> IsAnyAsync(ReadOnlyMemory<byte> prefix, CancellationToken token) =>
        writes.IsAnyAsync(prefix, token);

    /// <summary>
    /// Releases a removed version's reference, here or through the owning shard. A blob without references is queued
    /// for deletion.
    /// </summary>
    public ValueTask ReleaseAsync(ObjectVersion version, CancellationToken token) =>
        version.IsDeleteMarker ? default : ReleaseAsync(version.Blob, version.ReferenceId, false, token);

    /// <param name="skipsRetention">See <see cref="GarbageItem.SkipsRetention"/>.</param>
    public async ValueTask ReleaseAsync(
        BlobReference blob, Guid referenceId, bool skipsRetention, CancellationToken token)
    {
        if (blob.OwningKey is { } owningKey)
        {
            await EnqueueAsync(GarbageCodec.Encode(new ReferenceRelease(blob.Id, owningKey, referenceId)), token);
        }
        else if (await IsAnyAsync(StateKeys.ReferencePrefix(blob.Id), token))
        {
            await RemoveReferenceAsync(blob.Id, referenceId, skipsRetention, token);
        }
        else
        {
            await EnqueueAsync(GarbageCodec.Encode(blob.Id, skipsRetention), token);
        }
    }

    /// <summary>Removes a reference from its set; ignores an unknown one.</summary>
    public async ValueTask RemoveReferenceAsync(
        BlobId blob, Guid referenceId, bool skipsRetention, CancellationToken token)
    {
        byte[] key = StateKeys.ReferenceId(blob, referenceId);
        if (await writes.GetAsync(key, token) is null)
        {
            return;
        }

        writes.Remove(key);
        if (!await IsAnyAsync(StateKeys.ReferencePrefix(blob), token))
        {
            await ForgetOwningKeyAsync(blob, token);
            await EnqueueAsync(GarbageCodec.Encode(blob, skipsRetention), token);
        }
    }

    /// <summary>Indexes a reference set by its owning key.</summary>
    public void KeepOwningKey(BlobId blob, BucketId bucket, ObjectKey key)
    {
        writes.Set(StateKeys.OwningKeyOf(blob), OwningKeyCodec.Encode(bucket, key));
        writes.Set(StateKeys.OwningKey(bucket, key, blob), new byte[] { 1 });
    }

    public ValueTask QueueDeletionAsync(BlobId blob, CancellationToken token) =>
        EnqueueAsync(GarbageCodec.Encode(blob), token);

    /// <summary>Increments a counter. The first value is 1.</summary>
    public async ValueTask<ulong> NextAsync(byte[] counter, CancellationToken token)
    {
        ulong next = 1;
        if (await writes.GetAsync(counter, token) is { } bytes)
        {
            next = StoredValues.Counter(bytes) + 1;
        }

        byte[] value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, next);
        writes.Set(counter, value);
        return next;
    }

    public void SetBucket(StoredBucket bucket)
    {
        writes.Set(StateKeys.Bucket(bucket.Record.Name), BucketCodec.Encode(bucket));
        _bucketChanges.Add(new BucketChange(bucket.Record.Name, bucket));
    }

    public void RemoveBucket(string name)
    {
        writes.Remove(StateKeys.Bucket(name));
        _bucketChanges.Add(new BucketChange(name, null));
    }

    public void ChangeSetting(SettingChange change)
    {
        _settingChanges.Add(change);
        if (RecordedCommands.IsRecorded(change.Name))
        {
            Feed?.Add(RecordKind.Setting, Change!, default, "", change.Name);
        }
    }

    /// <param name="setting">Empty if the bucket was created or deleted.</param>
    public void RecordBucket(BucketId bucket, string name, string setting = "") =>
        Feed?.Add(RecordKind.Bucket, Change!, bucket, name, setting);

    /// <summary>Only for <see cref="VersionChain"/>.</summary>
    public void RecordVersion(
        RecordKind kind,
        BucketId bucket,
        ObjectKey key,
        ObjectVersion version,
        bool replaced = false,
        VersionPart part = VersionPart.None) =>
        Feed?.Add(new FeedRecord(kind, Change!.Origin, Change.Time)
        {
            Bucket = bucket,
            BucketName = Change.BucketName,
            Key = key,
            Number = version.Number,
            ReferenceId = version.ReferenceId,
            SourceId = version.SourceId,
            IsNull = version.IsNull,
            IsDeleteMarker = version.IsDeleteMarker,
            Replaced = replaced,
            IsVersioned = Change.IsVersioned || !version.IsNull,
            SizeBytes = version.SizeBytes,
            ETag = version.ETag,
            Part = part,
        });

    /// <summary>Reports a tombstone that has removed nothing here.</summary>
    public void RecordTombstone(BucketId bucket, ObjectKey key, Tombstone tombstone) =>
        Feed!.Add(new FeedRecord(RecordKind.Tombstone, Change!.Origin, Change.Time)
        {
            Bucket = bucket,
            BucketName = Change.BucketName,
            Key = key,
            Number = tombstone.Number,
            ReferenceId = tombstone.ReferenceId,
            IsNull = tombstone.IsNull,
        });

    /// <summary>At a site, gives the attribute that a client has changed a new stamp.</summary>
    public ObjectVersion Stamp(ObjectVersion version, Func<VersionStamps, ulong, VersionStamps> set) =>
        Site is not null && VersionStamps.Of(version) is var stamps
            ? set(stamps, Site.Next(Change!.Time, stamps.Newest)).AddTo(version)
            : version;

    /// <summary>The number of a version that a client writes.</summary>
    public ValueTask<ulong> NextNumberAsync(
        BucketId bucket, ObjectKey key, ObjectVersion? current, CancellationToken token) =>
        Site is null ? new(Number) : Site.NextNumberAsync(this, bucket, key, current, token);

    private async ValueTask ForgetOwningKeyAsync(BlobId blob, CancellationToken token)
    {
        byte[] owningKeyOf = StateKeys.OwningKeyOf(blob);
        if (await writes.GetAsync(owningKeyOf, token) is { } bytes)
        {
            var (bucket, key) = StoredValues.OwningKey(bytes);
            writes.Remove(StateKeys.OwningKey(bucket, key, blob));
            writes.Remove(owningKeyOf);
        }
    }

    private async ValueTask EnqueueAsync(byte[] item, CancellationToken token) =>
        writes.Set(StateKeys.Garbage(await NextAsync(StateKeys.NextGarbage, token)), item);
}
