using Ambry.Metadata;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Aborts abandoned uploads to free their parts: those whose start and last part are both older than the limit. A
/// client that resumes one gets NoSuchUpload. Any number of instances may run concurrently, each with one
/// <see cref="RunOnceAsync"/> at a time.
/// </summary>
public sealed class UploadSweep(
    IMetadataStore metadataStore, TimeProvider time, TimeSpan abandonedAfter, ILogger<UploadSweep> logger)
{
    private const int PageItems = 1000;

    /// <summary>Scans all uploads once. Returns how many were aborted.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int aborted = 0;
        foreach (var bucket in await metadataStore.ListBucketsAsync(token))
        {
            UploadRecord? last = null;
            bool isMore = true;
            while (isMore)
            {
                var query = new UploadListQuery(default, default, last?.Key.Bytes ?? default, last?.Id, PageItems);
                var page = await metadataStore.ListUploadsAsync(bucket, query, token);
                foreach (var item in page.Items)
                {
                    last = item.Upload!;
                    aborted += await TryAbortAsync(bucket, last, token) ? 1 : 0;
                }

                isMore = page.IsTruncated && page.Items.Count > 0;
            }
        }

        return aborted;
    }

    private async ValueTask<bool> TryAbortAsync(BucketRecord bucket, UploadRecord upload, CancellationToken token)
    {
        var limit = time.GetUtcNow() - abandonedAfter;
        if (upload.InitiatedAt > limit || await HasNewerPartAsync(bucket, upload, limit, token))
        {
            return false;
        }

        var error = await metadataStore.AbortUploadAsync(bucket, upload.Key, upload.Id, token);
        if (error == MetadataError.None)
        {
            Log.UploadAbandoned(logger, UploadIds.Format(upload.Id), upload.InitiatedAt);
        }
        else if (error is not (MetadataError.NoSuchUpload or MetadataError.NoSuchBucket))
        {
            WorkerStatus.Fail($"an abandoned upload was not aborted: {error}");
        }

        return error == MetadataError.None;
    }

    private async ValueTask<bool> HasNewerPartAsync(
        BucketRecord bucket, UploadRecord upload, DateTimeOffset limit, CancellationToken token)
    {
        int after = 0;
        while (true)
        {
            var page = await metadataStore.ListPartsAsync(bucket, upload.Key, upload.Id, after, PageItems, token);

            // An unreadable upload is left for the next run.
            if (page.Error != MetadataError.None || page.Parts.Any(part => part.LastModified > limit))
            {
                return true;
            }

            if (!page.IsTruncated || page.Parts.Count == 0)
            {
                return false;
            }

            after = page.Parts[^1].Number;
        }
    }
}
