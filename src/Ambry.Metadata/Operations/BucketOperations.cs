using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Operations;

/// <summary>
/// Bucket operations. A deletion marks the record, closes the bucket in each shard where it is empty, and removes the
/// record. If a shard is not empty, it reopens the closed shards and clears the mark. Each step is durable and
/// idempotent, so interrupted deletions are resumed on opening and periodically. Several processes may do that at once:
/// each starts an attempt, which fences off older ones.
/// </summary>
internal sealed class BucketOperations(
    ShardSet shards, int defaultShards, BucketLimits limits, Func<ValueTask> refreshCache) : IDisposable
{
    /// <summary>Bucket creations and deletions are rare and serialized. Further waiters get Busy.</summary>
    private const int MaxBucketWaiters = 256;

    private const int MaxResumedAtOnce = 64;

    private readonly DocumentCache _documents = new(limits.DocumentCacheBytes);
    private readonly OwnerShares _ownerShares = new(shards.Buckets, limits);
    private readonly SemaphoreSlim _bucketGate = new(1, 1);
    private int _bucketWaiters;

    private IShard SystemShard => shards.All[0];

    public async ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token)
    {
        if (!seed.Settings.All(setting => BucketSettings.IsInBounds(setting.Key, setting.Value))
            || !BucketSettings.IsInBounds(seed.Settings))
        {
            return new BucketResult(MetadataError.TooLarge, null);
        }

        // BucketExists takes precedence over quota errors.
        var more = new OwnerTotals(1, seed.Settings.Sum(setting => DocumentBytes(setting.Key, setting.Value.Length)));
        if (shards.Buckets.Find(seed.Name) is not null)
        {
            more = default;
        }

        var share = new OwnerShare(seed.Owner, seed.Name, more);
        var refusal = _ownerShares.Begin(share);
        if (refusal != MetadataError.None)
        {
            return new BucketResult(refusal, null);
        }

        try
        {
            int shardCount = seed.ShardCount <= 0 ? defaultShards : Math.Min(seed.ShardCount, shards.Count);
            var command = new CreateBucketCommand(
                seed.Name, seed.Owner, seed.Region, shardCount, seed.CreatedAt, seed.Settings);
            var outcome = await shards.SubmitAsync(SystemShard, shards.Feed.WrapIfOn(command), token);
            await refreshCache();
            return new BucketResult(outcome.Error, outcome.Bucket);
        }
        finally
        {
            _ownerShares.End(share);
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token)
    {
        if (bucket.Settings.TryGetValue(name, out var value))
        {
            return value;
        }

        if (!bucket.Documents.TryGetValue(name, out var id))
        {
            return null;
        }

        if (_documents.TryGet(id, out byte[]? known))
        {
            return known;
        }

        var page = await ShardSet.RequireAsync(SystemShard, new GetQuery(null, StateKeys.Bucket(bucket.Name)), token);
        var present = page.Rows is [{ Value: { } stored }] ? StoredValues.Bucket(stored).Record : null;
        if (present is null || present.Id != bucket.Id || !present.Settings.TryGetValue(name, out value))
        {
            // The bucket or its setting was removed after the record was looked up.
            return null;
        }

        return _documents.Add(DocumentId.Of(value.Span), value.ToArray());
    }

    public async ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        if (!BucketSettings.IsInBounds(name, value))
        {
            return new BucketResult(MetadataError.TooLarge, null);
        }

        var present = shards.Buckets.Find(bucket.Id) ?? bucket;
        long former = present.Documents.TryGetValue(name, out var document) ? document.Length : 0;
        var more = new OwnerTotals(0, Math.Max(0, DocumentBytes(name, value?.Length ?? 0) - former));
        var share = new OwnerShare(present.Owner, bucket.Name, more);
        var refusal = _ownerShares.Begin(share);
        if (refusal != MetadataError.None)
        {
            return new BucketResult(refusal, null);
        }

        try
        {
            var command = new SetBucketSettingCommand(bucket.Id, bucket.Name, name, value);
            var outcome = await shards.SubmitAsync(SystemShard, shards.Feed.WrapIfOn(command), token);
            await refreshCache();
            return new BucketResult(outcome.Error, outcome.Bucket);
        }
        finally
        {
            _ownerShares.End(share);
        }
    }

    /// <param name="removal">Keeps the bucket for undo with this attribution; null lets the undo policy decide.</param>
    public async ValueTask<MetadataError> DeleteBucketAsync(
        BucketRecord bucket, Attribution? removal, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error == MetadataError.NoSuchBucket && shards.Buckets.IsDeleting(bucket))
        {
            error = MetadataError.None;
        }

        if (error != MetadataError.None)
        {
            return error;
        }

        // Check first, so that the common BucketNotEmpty does not hide the bucket briefly.
        error = shards.Buckets.Contains(bucket) ? await CheckEmptyAsync(bucket, token) : MetadataError.None;
        return error == MetadataError.None ? await DeleteExclusivelyAsync(bucket, onlyIfMarked: false, removal) : error;
    }

    /// <summary>
    /// Completes or rolls back a batch of deletions that a crash or an unavailable shard interrupted.
    /// </summary>
    public async ValueTask<List<(BucketRecord Bucket, MetadataError Outcome)>> ResumeDeletionsAsync()
    {
        var resumed = new List<(BucketRecord, MetadataError)>();
        foreach (var bucket in shards.Buckets.Deleting.Take(MaxResumedAtOnce).ToList())
        {
            resumed.Add((bucket, await TryLearnUndoAsync()
                ? await DeleteExclusivelyAsync(bucket, onlyIfMarked: true, removal: null)
                : MetadataError.Unavailable));
        }

        return resumed;
    }

    public void Dispose() => _bucketGate.Dispose();

    private static async ValueTask<MetadataError> StepAsync(IShard shard, Command command)
    {
        var outcome = await shard.SubmitWithRetryAsync(CommandCodec.Encode(command));
        return outcome.Error;
    }

    private static long DocumentBytes(string setting, int length) =>
        BucketSettings.IsDocument(setting, length) ? length : 0;

    /// <summary>A starting process would not keep the bucket, and nothing would lead to its rows.</summary>
    private async ValueTask<bool> TryLearnUndoAsync()
    {
        try
        {
            if (await shards.Settings.FindAsync(UndoPolicy.SettingName, CancellationToken.None) is { } setting)
            {
                shards.Undo.Learn(setting);
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async ValueTask<MetadataError> DeleteExclusivelyAsync(
        BucketRecord bucket, bool onlyIfMarked, Attribution? removal)
    {
        try
        {
            if (Interlocked.Increment(ref _bucketWaiters) > MaxBucketWaiters)
            {
                return MetadataError.Busy;
            }

            await _bucketGate.WaitAsync(CancellationToken.None);
            try
            {
                // The previous owner of the gate may have rolled this deletion back.
                if (onlyIfMarked && !shards.Buckets.IsDeleting(bucket))
                {
                    return MetadataError.NoSuchBucket;
                }

                var error = await DeleteStepwiseAsync(bucket, onlyIfMarked, removal);
                await refreshCache();
                return error;
            }
            finally
            {
                _bucketGate.Release();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _bucketWaiters);
        }
    }

    private async ValueTask<MetadataError> DeleteStepwiseAsync(
        BucketRecord bucket, bool onlyIfMarked, Attribution? removal)
    {
        var begin = new BeginDeletionCommand(bucket.Id, bucket.Name, onlyIfMarked);
        var begun = await SystemShard.SubmitWithRetryAsync(CommandCodec.Encode(begin));
        if (begun.Error != MetadataError.None)
        {
            return begun.Error;
        }

        var error = await CloseEverywhereAsync(bucket, CommandKind.CloseForDeletion, begun.Number);
        if (error == MetadataError.None)
        {
            error = await EndAsync(bucket, CommandKind.RemoveDeleted, begun.Number, removal);
        }
        else if (error == MetadataError.BucketNotEmpty)
        {
            error = await ReopenAsync(bucket, begun.Number);
            return error == MetadataError.None ? MetadataError.BucketNotEmpty : MetadataError.Unavailable;
        }

        // On other errors the deletion is resumed later, or another attempt owns it. The result must not claim that it
        // had no effect.
        return error is MetadataError.None or MetadataError.NoSuchBucket ? error : MetadataError.Unavailable;
    }

    private async ValueTask<MetadataError> ReopenAsync(BucketRecord bucket, ulong attempt)
    {
        var error = await CloseEverywhereAsync(bucket, CommandKind.ReopenAfterDeletion, attempt);
        return error == MetadataError.None ? await EndAsync(bucket, CommandKind.AbandonDeletion, attempt) : error;
    }

    private async ValueTask<MetadataError> CloseEverywhereAsync(BucketRecord bucket, CommandKind kind, ulong attempt)
    {
        foreach (var shard in shards.ShardsOf(bucket))
        {
            var error = await StepAsync(shard, new CloseForDeletionCommand(kind, bucket.Id, attempt));
            if (error != MetadataError.None)
            {
                return error;
            }
        }

        return MetadataError.None;
    }

    private ValueTask<MetadataError> EndAsync(
        BucketRecord bucket, CommandKind kind, ulong attempt, Attribution? removal = null)
    {
        var end = shards.Feed.WrapIfOn(new EndDeletionCommand(kind, bucket.Id, bucket.Name, attempt));
        return StepAsync(SystemShard, removal is { } given ? new RetainCommand(given, end) : shards.Undo.Wrap(end));
    }

    private async ValueTask<MetadataError> CheckEmptyAsync(BucketRecord bucket, CancellationToken token)
    {
        foreach (var shard in shards.ShardsOf(bucket))
        {
            foreach (byte table in new[] { StateKeys.ObjectTable, StateKeys.UploadTable })
            {
                byte[] prefix = StateKeys.BucketPrefix(table, bucket.Id);
                var page = await shard.ReadAsync(
                    new ScanQuery(null, prefix, StateKeys.Successor(prefix), Limit: 1), token);
                if (page.Error != MetadataError.None || page.Rows.Count > 0)
                {
                    return page.Error == MetadataError.None ? MetadataError.BucketNotEmpty : page.Error;
                }
            }
        }

        return MetadataError.None;
    }
}
