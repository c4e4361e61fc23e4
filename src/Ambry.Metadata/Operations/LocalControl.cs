using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Operations;

/// <summary>Changes the buckets and settings of this store. Thread safe.</summary>
internal sealed class LocalControl(BucketOperations buckets, SystemSettings settings, IQuotas quotas, ChangeFeed feed)
    : IControlChanges
{
    public ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token) =>
        buckets.CreateBucketAsync(seed, token);

    public async ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var result = await buckets.SetBucketSettingAsync(bucket, name, value, token);
        if (name == BucketSettings.Owner && result.Error == MetadataError.None)
        {
            await quotas.ReconcileOwnersAsync(token);
        }

        return result;
    }

    public ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token) =>
        DeleteBucketAsync(bucket, removal: null, token);

    /// <inheritdoc cref="BucketOperations.DeleteBucketAsync"/>
    public async ValueTask<MetadataError> DeleteBucketAsync(
        BucketRecord bucket, Attribution? removal, CancellationToken token)
    {
        if (await buckets.FindBucketSettingAsync(bucket, BucketSettings.Notification, token) is { } rules)
        {
            var deleted = new DeletedBucket(bucket.Name, bucket.Owner, await feed.GetHeadAsync(token), rules);
            await feed.DeletedBuckets.KeepAsync(bucket.Id, deleted, token);
        }

        return await buckets.DeleteBucketAsync(bucket, removal, token);
    }

    public ValueTask<SettingResult> ChangeSettingAsync(
        string name, ReadOnlyMemory<byte>? value, ulong? expectedVersion, CancellationToken token) => value is { } bytes
        ? settings.PutAsync(name, bytes, expectedVersion, token)
        : settings.DeleteAsync(name, expectedVersion, token);
}
