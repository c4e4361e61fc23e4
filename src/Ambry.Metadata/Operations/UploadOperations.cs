using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Operations;

/// <summary>Multipart uploads, which are stored in the shard of their target key.</summary>
internal sealed class UploadOperations(ShardSet shards)
{
    public ValueTask<MetadataError> CreateUploadAsync(
        BucketRecord bucket, UploadRecord upload, CancellationToken token) =>
        ChangeUploadAsync(bucket, upload.Key, new CreateUploadCommand(bucket.Id, upload), token);

    public async ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token)
    {
        var query = new GetQuery(bucket.Id, StateKeys.Upload(bucket.Id, key, uploadId));
        var page = await ShardSet.RequireAsync(shards.ShardOf(bucket, key), query, token);
        return page.Rows.Count > 0 ? StoredValues.Upload(page.Rows[0].Value!.Value) : null;
    }

    public ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token) =>
        ChangeUploadAsync(bucket, key, new PutPartCommand(bucket.Id, key, uploadId, part), token);

    public async ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        var upload = error == MetadataError.None ? await FindUploadAsync(bucket, key, uploadId, token) : null;
        if (upload is null)
        {
            // A shard has no data for a closed bucket, and the bucket cache has the reason by now.
            error = shards.CheckBucket(bucket);
            error = error == MetadataError.None ? MetadataError.NoSuchUpload : error;
            return new PartListPage(error, null, [], IsTruncated: false);
        }

        int first = Math.Clamp(afterPart, 0, RecordLimits.Parts) + 1;
        int limit = Math.Clamp(maxParts, 0, RecordLimits.Parts);
        var parts = new List<PartRecord>();
        bool isMore = limit > 0;
        while (isMore && parts.Count <= limit)
        {
            var query = new ScanQuery(
                bucket.Id,
                StateKeys.Part(bucket.Id, key, uploadId, parts.Count == 0 ? first : parts[^1].Number + 1),
                StateKeys.Part(bucket.Id, key, uploadId, RecordLimits.Parts + 2),
                limit - parts.Count + 1);
            var page = await ShardSet.RequireAsync(shards.ShardOf(bucket, key), query, token);
            parts.AddRange(page.Rows.Select(row => StoredValues.Part(row.Value!.Value)));
            isMore = page.IsTruncated;
        }

        bool isTruncated = parts.Count > limit;
        return new PartListPage(MetadataError.None, upload, isTruncated ? parts[..limit] : parts, isTruncated);
    }

    public async ValueTask<UploadListPage> ListUploadsAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token)
    {
        var error = shards.CheckBucket(bucket);
        if (error != MetadataError.None)
        {
            return new UploadListPage(error, [], IsTruncated: false);
        }

        var listed = await BucketLister.ListAsync(
            [.. shards.ShardsOf(bucket)],
            UploadRange(bucket, query),
            query.MaxItems,
            (key, row) => new UploadListItem(key, row.Value is { } bytes ? StoredValues.Upload(bytes) : null),
            token);
        return new UploadListPage(
            listed.Error, listed.Error == MetadataError.None ? listed.Items : [], listed.IsTruncated);
    }

    public ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token) =>
        ChangeUploadAsync(bucket, key, new AbortUploadCommand(bucket.Id, key, uploadId), token);

    public ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion version,
        WriteCondition condition,
        CancellationToken token)
    {
        var used = usedParts.Select(part => new UsedPart(part.Number, part.Blob)).ToList();
        var command = new CompleteUploadCommand(
            bucket.Id, key, uploadId, used, version, condition, shards.ModeOf(bucket));
        return shards.ChangeObjectAsync(bucket, key, command, token);
    }

    private static ListRange UploadRange(BucketRecord bucket, UploadListQuery query)
    {
        ReadOnlyMemory<byte>? from = null;
        if (query.UploadIdMarker is { } marker && !query.KeyMarker.IsEmpty)
        {
            byte[] upload = StateKeys.Upload(bucket.Id, new ObjectKey(query.KeyMarker), marker);
            from = (byte[])[.. upload, 0];
        }

        return new ListRange(
            StateKeys.UploadTable, bucket.Id, query.Prefix, query.Delimiter, query.KeyMarker, from);
    }

    private async ValueTask<MetadataError> ChangeUploadAsync(
        BucketRecord bucket, ObjectKey key, Command command, CancellationToken token)
    {
        var outcome = await shards.ChangeObjectAsync(bucket, key, command, token);
        return outcome.Error;
    }
}
