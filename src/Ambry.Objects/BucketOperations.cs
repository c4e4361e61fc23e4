using Ambry.Metadata;
using Ambry.Metadata.Sites;

namespace Ambry.Objects;

/// <summary>Creates, configures, lists and deletes buckets. Thread safe.</summary>
/// <param name="quotas">Null if usage cannot be read.</param>
public sealed class BucketOperations(IMetadataStore metadata, TimeProvider time, IQuotas? quotas = null) : IBucketStore
{
    private readonly ObjectClock _clock = new(time);

    public async ValueTask<Outcome<BucketRecord>> CreateBucketAsync(
        CreateBucketRequest request, CancellationToken token)
    {
        var seed = new BucketSeed(request.Name, request.Owner, request.Region, ShardCount: 0, _clock.Now());
        var result = await metadata.CreateBucketAsync(
            seed with { Settings = seed.Settings.AddRange(request.Settings) }, token);
        return new Outcome<BucketRecord>(ObjectErrorMap.From(result.Error), result.Bucket);
    }

    public async ValueTask<Outcome<BucketRecord>> FindBucketAsync(BucketRef bucket, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        return record is null ? ObjectError.NoSuchBucket : record;
    }

    public ValueTask<UsageLine?> FindUsageAsync(BucketRecord bucket, CancellationToken token) =>
        quotas?.FindLimitedAsync(bucket, token) ?? default;

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token) =>
        metadata.FindBucketSettingAsync(bucket, name, token);

    public async ValueTask<ReadOnlyMemory<byte>?> FindAccountSettingAsync(
        string owner, string name, CancellationToken token) =>
        (await metadata.Settings.FindAsync($"{name}/{owner}", token))?.Value;

    public async ValueTask<ObjectError> SetAccountSettingAsync(
        string owner, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var result = value is { } bytes
            ? await metadata.Settings.PutAsync($"{name}/{owner}", bytes, expectedVersion: null, token)
            : await metadata.Settings.DeleteAsync($"{name}/{owner}", expectedVersion: null, token);
        return ObjectErrorMap.From(result.Error);
    }

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token) =>
        metadata.ListBucketsAsync(token);

    public async ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        // Unfinished uploads, such as a killed client's, do not block deletion: the user saw an empty bucket.
        // A group of sites aborts them itself, once it has found the bucket empty everywhere.
        var error = await metadata.DeleteBucketAsync(record, token);
        if (error == MetadataError.BucketNotEmpty
            && await metadata.Settings.FindAsync(SharedNames.Group, token) is null
            && await AbortUploadsOfEmptyAsync(record, token))
        {
            error = await metadata.DeleteBucketAsync(record, token);
        }

        return ObjectErrorMap.From(error);
    }

    public async ValueTask<Outcome<BucketRecord>> SetBucketSettingAsync(
        BucketRef bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var record = await metadata.FindRecordAsync(bucket, token);
        if (record is null)
        {
            return ObjectError.NoSuchBucket;
        }

        var result = await metadata.SetBucketSettingAsync(record, name, value, token);
        return result.Error == MetadataError.None && result.Bucket is not null
            ? result.Bucket
            : ObjectErrorMap.From(result.Error);
    }

    public async ValueTask<ObjectError> RequireUpgradeAsync(CancellationToken token) =>
        ObjectErrorMap.From(await metadata.RequireUpgradeAsync(token));

    /// <summary>
    /// Aborts the uploads of an otherwise empty bucket. Returns false if it is not empty, or if uploads remain at the
    /// limit: a client that starts them faster than they are aborted is using the bucket.
    /// </summary>
    public async ValueTask<bool> AbortUploadsOfEmptyAsync(BucketRecord bucket, CancellationToken token)
    {
        const int PageMax = 100;
        var versions = await metadata.ListVersionsAsync(
            bucket, new VersionListQuery(default, default, default, VersionMarker: null, MaxItems: 1), token);
        if (versions.Error != MetadataError.None || versions.Items.Count > 0)
        {
            return false;
        }

        var first = new UploadListQuery(default, default, default, UploadIdMarker: null, MaxItems: 1000);
        for (int page = 0; page < PageMax; page++)
        {
            var uploads = await metadata.ListUploadsAsync(bucket, first, token);
            foreach (var upload in uploads.Items.Select(item => item.Upload).OfType<UploadRecord>())
            {
                await metadata.AbortUploadAsync(bucket, upload.Key, upload.Id, token);
            }

            if (uploads.Error != MetadataError.None || !uploads.IsTruncated)
            {
                return uploads.Error == MetadataError.None;
            }
        }

        return false;
    }
}
