using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

public sealed partial class ModelMetadataStore
{
    private readonly Dictionary<(BucketId Bucket, ObjectKey Key, Guid Id), Upload> _uploads = [];

    public ValueTask<MetadataError> CreateUploadAsync(
        BucketRecord bucket, UploadRecord upload, CancellationToken token)
    {
        lock (_gate)
        {
            var error = !IsThere(bucket) ? MetadataError.NoSuchBucket
                : !AreTags(upload.Tags) ? MetadataError.TooLarge
                : MetadataError.None;
            if (error == MetadataError.None)
            {
                _uploads[(bucket.Id, upload.Key, upload.Id)] = new Upload(upload, []);
            }

            return ValueTask.FromResult(error);
        }
    }

    public ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(_uploads.GetValueOrDefault((bucket.Id, key, uploadId))?.Record);
        }
    }

    public ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token)
    {
        lock (_gate)
        {
            var error = FindUpload(bucket, key, uploadId, out var upload);
            if (error == MetadataError.None)
            {
                if (upload!.Parts.TryGetValue(part.Number, out var displaced) && displaced.Blob != part.Blob)
                {
                    QueueDeletion(displaced.Blob);
                }

                upload.Parts[part.Number] = part;
            }

            return ValueTask.FromResult(error);
        }
    }

    public ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token)
    {
        lock (_gate)
        {
            var error = FindUpload(bucket, key, uploadId, out var upload);
            if (error != MetadataError.None)
            {
                return ValueTask.FromResult(new PartListPage(error, null, [], IsTruncated: false));
            }

            var behind = upload!.Parts.Values.Where(part => part.Number > afterPart).ToList();
            return ValueTask.FromResult(new PartListPage(
                error, upload.Record, [.. behind.Take(maxParts)], maxParts > 0 && behind.Count > maxParts));
        }
    }

    public ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token)
    {
        lock (_gate)
        {
            var error = FindUpload(bucket, key, uploadId, out var upload);
            if (error == MetadataError.None)
            {
                _uploads.Remove((bucket.Id, key, uploadId));
                upload!.Parts.Values.ToList().ForEach(part => QueueDeletion(part.Blob));
            }

            return ValueTask.FromResult(error);
        }
    }

    public ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion version,
        WriteCondition condition,
        CancellationToken token) =>
        Locked(bucket, () =>
        {
            var current = VersionsOf(bucket, key).FirstOrDefault();
            if (!_uploads.TryGetValue((bucket.Id, key, uploadId), out var upload))
            {
                return current?.UploadId == uploadId
                    ? new ObjectResult(MetadataError.None, current)
                    : new ObjectResult(MetadataError.NoSuchUpload, null);
            }

            bool areThere = usedParts.All(
                part => upload.Parts.TryGetValue(part.Number, out var present) && present.Blob == part.Blob);
            var error = !areThere ? MetadataError.InvalidPart
                : !AreTags(version.Tags) ? MetadataError.TooLarge
                : Check(condition, current);
            if (error != MetadataError.None)
            {
                return new ObjectResult(error, null);
            }

            var installed = Install(bucket, key, version with { UploadId = uploadId });
            _uploads.Remove((bucket.Id, key, uploadId));
            foreach (var unused in upload.Parts.Values.ExceptBy(usedParts.Select(part => part.Blob), part => part.Blob))
            {
                QueueDeletion(unused.Blob);
            }

            return new ObjectResult(MetadataError.None, installed);
        });

    private MetadataError FindUpload(BucketRecord bucket, ObjectKey key, Guid uploadId, out Upload? upload)
    {
        upload = null;
        return !IsThere(bucket) ? MetadataError.NoSuchBucket
            : _uploads.TryGetValue((bucket.Id, key, uploadId), out upload) ? MetadataError.None
            : MetadataError.NoSuchUpload;
    }

    private sealed record Upload(UploadRecord Record, SortedDictionary<int, PartRecord> Parts);
}
