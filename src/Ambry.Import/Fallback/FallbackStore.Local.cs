using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

// The operations that need no source: those on buckets and uploads.
internal sealed partial class FallbackStore
{
    public ValueTask<Outcome<BucketRecord>> CreateBucketAsync(CreateBucketRequest request, CancellationToken token) =>
        _store.CreateBucketAsync(request, token);

    public ValueTask<Outcome<BucketRecord>> FindBucketAsync(BucketRef bucket, CancellationToken token) =>
        _store.FindBucketAsync(bucket, token);

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token) =>
        _store.FindBucketSettingAsync(bucket, name, token);

    public ValueTask<ReadOnlyMemory<byte>?> FindAccountSettingAsync(
        string owner, string name, CancellationToken token) =>
        _store.FindAccountSettingAsync(owner, name, token);

    public ValueTask<ObjectError> SetAccountSettingAsync(
        string owner, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        _store.SetAccountSettingAsync(owner, name, value, token);

    public ValueTask<UsageLine?> FindUsageAsync(BucketRecord bucket, CancellationToken token) =>
        _store.FindUsageAsync(bucket, token);

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token) =>
        _store.ListBucketsAsync(token);

    public ValueTask<Outcome<BucketRecord>> SetBucketSettingAsync(
        BucketRef bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        _store.SetBucketSettingAsync(bucket, name, value, token);

    public ValueTask<ObjectError> RequireUpgradeAsync(CancellationToken token) =>
        _store.RequireUpgradeAsync(token);

    public ValueTask<Outcome<UploadRecord>> CreateUploadAsync(
        ObjectPath path, CreateUploadRequest request, CancellationToken token) =>
        _store.CreateUploadAsync(path, request, token);

    public ValueTask<Outcome<UploadRecord>> FindUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token) =>
        _store.FindUploadAsync(path, uploadId, token);

    public ValueTask<Outcome<PartRecord>> PutPartAsync(
        ObjectPath path, string uploadId, int partNumber, ObjectContent content, CancellationToken token) =>
        _store.PutPartAsync(path, uploadId, partNumber, content, token);

    public ValueTask<Outcome<PartListPage>> ListPartsAsync(
        ObjectPath path, string uploadId, int afterPart, int maxParts, CancellationToken token) =>
        _store.ListPartsAsync(path, uploadId, afterPart, maxParts, token);

    public ValueTask<Outcome<UploadListPage>> ListUploadsAsync(
        BucketRef bucket, UploadListQuery query, CancellationToken token) =>
        _store.ListUploadsAsync(bucket, query, token);

    public ValueTask<ObjectError> AbortUploadAsync(ObjectPath path, string uploadId, CancellationToken token) =>
        _store.AbortUploadAsync(path, uploadId, token);

    public ValueTask<Outcome<StoredObject>> FindCompletedUploadAsync(
        ObjectPath path, string uploadId, CancellationToken token) =>
        _store.FindCompletedUploadAsync(path, uploadId, token);
}
