using System.Collections.Concurrent;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>
/// Predicts whether a write fits its quotas, before its content is stored. The commit decides. Small writes to a bucket
/// that had no limit read nothing, so a limit that another process set goes unnoticed until one write exceeds it.
/// Thread safe.
/// </summary>
internal sealed class QuotaForecast
{
    /// <summary>From this size on, two reads cost nothing beside the upload.</summary>
    private const long AlwaysReadBytes = 1024 * 1024;

    private const int BucketsMax = 65_536;

    private readonly ConcurrentDictionary<BucketId, bool> _unlimited = new();

    /// <param name="part">Null for a new version.</param>
    public ValueTask<MetadataError> CheckAsync(
        ShardSet shards, BucketRecord bucket, ObjectKey key, long sizeBytes, PartName? part, CancellationToken token) =>
        sizeBytes < AlwaysReadBytes && _unlimited.ContainsKey(bucket.Id)
            ? new(MetadataError.None)
            : ReadAsync(shards, bucket, key, new Usage(sizeBytes, part is null ? 1 : 0), part, token);

    public void OnLimitSet() => _unlimited.Clear();

    public void OnShareExceeded(BucketRecord bucket) => _unlimited.TryRemove(bucket.Id, out _);

    /// <summary>The usage of the part or version that the write replaces.</summary>
    private static async ValueTask<Usage> ReadReplacedAsync(
        ShardSet shards, BucketRecord bucket, ObjectKey key, PartName? part, CancellationToken token)
    {
        if (part is null && shards.ModeOf(bucket) == VersioningMode.Enabled)
        {
            return default;
        }

        ShardQuery query = part is { } name
            ? new GetQuery(bucket.Id, StateKeys.Part(bucket.Id, key, name.UploadId, name.Number))
            : new VersionQuery(bucket.Id, key, VersionRef.Null.Number);
        return (await ShardSet.RequireAsync(shards.ShardOf(bucket, key), query, token)).FirstValue is not { } row
            ? default
            : part is null ? Usage.Of(StoredValues.Version(row)) : Usage.Of(StoredValues.Part(row));
    }

    private async ValueTask<MetadataError> ReadAsync(
        ShardSet shards, BucketRecord bucket, ObjectKey key, Usage added, PartName? part, CancellationToken token)
    {
        var shard = shards.ShardOf(bucket, key);
        try
        {
            if (await FitsSharesAsync(shard, bucket, added, token))
            {
                return MetadataError.None;
            }

            var replaced = await ReadReplacedAsync(shards, bucket, key, part, token);
            var error = await QuotaAdmission.MakeRoomAsync(shards, bucket, shard, (added - replaced).Growth);

            // A concurrent write of the same key or part may have taken the room, which this write would get back.
            return error is MetadataError.BucketQuotaExceeded or MetadataError.OwnerQuotaExceeded
                && await ReadReplacedAsync(shards, bucket, key, part, token) != replaced
                ? MetadataError.None
                : error;
        }
        catch (IOException)
        {
            return MetadataError.NoLeader;
        }
    }

    private async ValueTask<bool> FitsSharesAsync(
        IShard shard, BucketRecord bucket, Usage added, CancellationToken token)
    {
        var accounts = await Task.WhenAll(
            shard.ReadAccountAsync(QuotaScope.Of(bucket.Id), token),
            shard.ReadAccountAsync(QuotaScope.Of(bucket.Owner), token));
        if (accounts.Any(account => account.Round.Limit != Usage.Unlimited))
        {
            _unlimited.TryRemove(bucket.Id, out _);
            return accounts.All(account => account.Used.HasRoom(added, account.Share));
        }

        // Starting over also drops deleted buckets.
        if (_unlimited.TryAdd(bucket.Id, true) && _unlimited.Count > BucketsMax)
        {
            _unlimited.Clear();
        }

        return true;
    }
}
