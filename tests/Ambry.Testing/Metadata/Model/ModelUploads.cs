using Ambry.Metadata;

namespace Ambry.Testing.Metadata.Model;

/// <summary>The uploads of <see cref="ModelMetadataStore"/>.</summary>
internal sealed class ModelUploads(ModelState state)
{
    public ValueTask<MetadataError> CreateUploadAsync(
        BucketRecord bucket, UploadRecord upload, CancellationToken token)
    {
        lock (state.Gate)
        {
            var error = !state.IsThere(bucket) ? MetadataError.NoSuchBucket
                : !ModelState.AreTags(upload.Tags) ? MetadataError.TooLarge
                : MetadataError.None;
            if (error == MetadataError.None)
            {
                state.Uploads[(bucket.Id, upload.Key, upload.Id)] = new ModelState.Upload(upload, []);
            }

            return ValueTask.FromResult(error);
        }
    }

    public ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token)
    {
        lock (state.Gate)
        {
            return ValueTask.FromResult(state.Uploads.GetValueOrDefault((bucket.Id, key, uploadId))?.Record);
        }
    }

    public ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token)
    {
        lock (state.Gate)
        {
            var error = FindUpload(bucket, key, uploadId, out var upload);
            if (error == MetadataError.None)
            {
                if (upload!.Parts.TryGetValue(part.Number, out var displaced) && displaced.Blob != part.Blob)
                {
                    state.QueueDeletion(displaced.Blob);
                }

                upload.Parts[part.Number] = part;
            }

            return ValueTask.FromResult(error);
        }
    }

    public ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token)
    {
        lock (state.Gate)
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
        lock (state.Gate)
        {
            var error = FindUpload(bucket, key, uploadId, out var upload);
            if (error == MetadataError.None)
            {
                state.Uploads.Remove((bucket.Id, key, uploadId));
                upload!.Parts.Values.ToList().ForEach(part => state.QueueDeletion(part.Blob));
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
        state.Locked(bucket, () =>
        {
            var current = state.VersionsOf(bucket, key).FirstOrDefault();
            if (!state.Uploads.TryGetValue((bucket.Id, key, uploadId), out var upload))
            {
                return current?.UploadId == uploadId
                    ? new ObjectResult(MetadataError.None, current)
                    : new ObjectResult(MetadataError.NoSuchUpload, null);
            }

            bool areThere = usedParts.All(
                part => upload.Parts.TryGetValue(part.Number, out var present) && present.Blob == part.Blob);
            var error = !areThere ? MetadataError.InvalidPart
                : !ModelState.AreTags(version.Tags) ? MetadataError.TooLarge
                : ModelState.Check(condition, current);
            if (error != MetadataError.None)
            {
                return new ObjectResult(error, null);
            }

            var installed = state.Install(bucket, key, version with { UploadId = uploadId });
            state.Uploads.Remove((bucket.Id, key, uploadId));
            foreach (var unused in upload.Parts.Values.ExceptBy(usedParts.Select(part => part.Blob), part => part.Blob))
            {
                state.QueueDeletion(unused.Blob);
            }

            return new ObjectResult(MetadataError.None, installed);
        });

    private MetadataError FindUpload(BucketRecord bucket, ObjectKey key, Guid uploadId, out ModelState.Upload? upload)
    {
        upload = null;
        return !state.IsThere(bucket) ? MetadataError.NoSuchBucket
            : state.Uploads.TryGetValue((bucket.Id, key, uploadId), out upload) ? MetadataError.None
            : MetadataError.NoSuchUpload;
    }
}
