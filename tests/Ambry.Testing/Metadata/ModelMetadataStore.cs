using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

/// <summary>
/// The model of the mapping: what every implementation has to do, in plain collections under one lock and without
/// anything of the state machine. Slow, unbounded, not durable. Thread safe; linearizable.
/// </summary>
public sealed partial class ModelMetadataStore(int shardCount, int bucketShards) : IMetadataStore, ISystemSettings
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, BucketRecord> _buckets = new(StringComparer.Ordinal);
    private readonly Dictionary<(BucketId Bucket, ObjectKey Key), List<ObjectVersion>> _versions = [];
    private ulong _clock;
    private uint _lastBucket;

    public int ShardCount => shardCount;

    public ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token)
    {
        lock (_gate)
        {
            if (_buckets.TryGetValue(seed.Name, out var present))
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.BucketExists, present));
            }

            int wanted = seed.ShardCount > 0 ? seed.ShardCount : bucketShards > 0 ? bucketShards : shardCount;
            var record = new BucketRecord(
                new BucketId(++_lastBucket),
                seed.Name,
                seed.CreatedAt,
                seed.Owner,
                seed.Region,
                Math.Min(wanted, shardCount))
            {
                Settings = seed.Settings,
            };
            _buckets[seed.Name] = record;
            return ValueTask.FromResult(new BucketResult(MetadataError.None, record));
        }
    }

    public ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(_buckets.GetValueOrDefault(name));
        }
    }

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult<IReadOnlyList<BucketRecord>>(
                [.. _buckets.Values.OrderBy(bucket => bucket.Name, StringComparer.Ordinal)]);
        }
    }

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(
                IsThere(bucket) && _buckets[bucket.Name].Settings.TryGetValue(name, out var value)
                    ? value
                    : (ReadOnlyMemory<byte>?)null);
        }
    }

    public ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token)
    {
        lock (_gate)
        {
            if (!IsThere(bucket))
            {
                return ValueTask.FromResult(MetadataError.NoSuchBucket);
            }

            bool isUsed = _versions.Keys.Any(name => name.Bucket == bucket.Id)
                || _uploads.Keys.Any(upload => upload.Bucket == bucket.Id);
            if (!isUsed)
            {
                _buckets.Remove(bucket.Name);
            }

            return ValueTask.FromResult(isUsed ? MetadataError.BucketNotEmpty : MetadataError.None);
        }
    }

    public ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        lock (_gate)
        {
            if (name.Length is 0 or > BucketSettings.MaxNameBytes || value?.Length > BucketSettings.MaxValueBytes)
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.TooLarge, null));
            }

            if (!IsThere(bucket))
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.NoSuchBucket, null));
            }

            var present = _buckets[bucket.Name];
            var settings = value is { } bytes
                ? present.Settings.SetItem(name, bytes.ToArray())
                : present.Settings.Remove(name);
            if (settings.Count > BucketSettings.MaxCount
                || settings.Values.Sum(setting => setting.Length) > BucketSettings.MaxTotalBytes)
            {
                return ValueTask.FromResult(new BucketResult(MetadataError.TooLarge, null));
            }

            _buckets[bucket.Name] = present with { Settings = settings };
            return ValueTask.FromResult(new BucketResult(MetadataError.None, _buckets[bucket.Name]));
        }
    }

    /// <summary>Takes a bucket away, whatever is in it.</summary>
    public void Forget(string bucket)
    {
        lock (_gate)
        {
            _buckets.Remove(bucket);
        }
    }

    private bool IsThere(BucketRecord bucket) =>
        _buckets.TryGetValue(bucket.Name, out var present) && present.Id == bucket.Id;

    /// <summary>Newest first; empty when there are none.</summary>
    private List<ObjectVersion> VersionsOf(BucketRecord bucket, ObjectKey key) =>
        _versions.GetValueOrDefault((bucket.Id, key)) ?? [];

    private void Keep(BucketRecord bucket, ObjectKey key, List<ObjectVersion> versions)
    {
        if (versions.Count == 0)
        {
            _versions.Remove((bucket.Id, key));
        }
        else
        {
            _versions[(bucket.Id, key)] = versions;
        }
    }
}
