using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>
/// The sharded metadata store. Routes each command to its shard and reads shards directly. Its only state is the bucket
/// cache. Thread safe.
/// </summary>
public abstract partial class ShardedMetadataStore : IMetadataStore, IAsyncDisposable
{
    private readonly IReadOnlyList<IShard> _shards;
    private readonly BucketCache _bucketCache;
    private readonly int _bucketShards;
    private readonly SystemSettings _settings;
    private readonly IIdSource _ids;
    private readonly TimeProvider _time;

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
        _ids = ids ?? new RandomIdSource();
        _ownId = new OwnId(_ids.NextId());
        _time = time ?? TimeProvider.System;
        _settings = new SystemSettings(shards[0], bucketCache.Changes, gate);
        _shards = shards;
        _bucketCache = bucketCache;
        _ownerShares = new OwnerShares(bucketCache, limits ?? new BucketLimits());
        _bucketShards = bucketShards is > 0 && bucketShards < shards.Count ? bucketShards : shards.Count;
    }

    /// <summary>The store-wide settings.</summary>
    public ISystemSettings Settings => _settings;

    public int ShardCount => _shards.Count;

    /// <summary>Whether every shard is available.</summary>
    public virtual bool IsReady => _shards.All(shard => shard.IsOpen);

    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) =>
        _settings.RaiseLevelAsync(CommandLevel.Fields, token);

    /// <summary>Completes the queued commands, then closes the shards.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        foreach (var shard in _shards)
        {
            await shard.DisposeAsync();
        }

        _bucketGate.Dispose();
        GC.SuppressFinalize(this);
    }

    private IShard ShardOf(BucketRecord bucket, ObjectKey key) => _shards[SlotMap.ShardOf(bucket, key, ShardCount)];

    private IEnumerable<IShard> ShardsOf(BucketRecord bucket) =>
        SlotMap.ShardsOf(bucket, ShardCount).Select(number => _shards[number]);

    private static ValueTask<CommandOutcome> SubmitAsync(IShard shard, Command command, CancellationToken token) =>
        shard.SubmitAsync(CommandCodec.Encode(command), token);

    private static async ValueTask<MetadataError> ChangeAsync(IShard shard, Command command, CancellationToken token)
    {
        var outcome = await SubmitAsync(shard, command, token);
        return outcome.Error;
    }

    /// <summary>Reads or throws, for methods whose result cannot express Unavailable.</summary>
    private static async ValueTask<ShardPage> RequireAsync(IShard shard, ShardQuery query, CancellationToken token)
    {
        var page = await shard.ReadAsync(query, token);
        return page.Error is MetadataError.None or MetadataError.NoSuchBucket
            ? page
            : throw new IOException($"Shard {shard.Number} of the metadata store cannot answer: {page.Error}.");
    }

    /// <summary>Returns None if the bucket exists.</summary>
    private MetadataError CheckBucket(BucketRecord bucket) => _bucketCache.Contains(bucket)
        ? MetadataError.None
        : IsReady ? MetadataError.NoSuchBucket : MetadataError.Unavailable;
}
