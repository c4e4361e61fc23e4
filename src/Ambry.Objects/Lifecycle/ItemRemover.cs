using Ambry.Metadata;
using Ambry.Objects.Consistency;

namespace Ambry.Objects.Lifecycle;

/// <summary>Removes the due items of a scan at a limited rate. One caller at a time.</summary>
internal sealed class ItemRemover(LifecycleServices services)
{
    /// <summary>Reading a version takes about this share of the processor time for removing one.</summary>
    private const double ScanCost = 1.0 / 40;

    private readonly RateLimit _rate = new(services.Time, services.RemovalsPerSecond);
    private readonly ObjectClock _clock = new(services.Time);
    private readonly LockClock _locks = new(services.Time, services.Logger);

    /// <summary>
    /// Concurrent removals share a sync. About thirty small batches a second keep clients' waits short.
    /// </summary>
    private readonly int _batchItems = services.RemovalsPerSecond is > 0 and var rate ? (rate / 32) + 1 : int.MaxValue;

    /// <summary>
    /// Processes the next page. Returns false as soon as the bucket's rules differ from the document.
    /// </summary>
    /// <param name="removed">Receives the removed items, also if the call fails.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async ValueTask<bool> RemovePageAsync(
        BucketRecord bucket,
        ReadOnlyMemory<byte> document,
        LifecycleScan scan,
        List<DueItem> removed,
        CancellationToken token)
    {
        long before = scan.ScannedCount;
        var due = await scan.NextAsync(token);
        await _rate.SpendAsync((scan.ScannedCount - before) * ScanCost, token);

        // Noncurrent versions go first: expiring a current null version would remove the successor that dates them.
        var phases = due.ToLookup(item => item.Expiry?.Kind == ExpiryKind.Noncurrent);
        foreach (DueItem[] batch in phases[true].Chunk(_batchItems).Concat(phases[false].Chunk(_batchItems)))
        {
            var present = await services.FindDocumentAsync(bucket, token);
            if (!present.Span.SequenceEqual(document.Span)
                || await services.Metadata.FindRecordAsync(bucket.Ref, token) is not { } record
                || !LifecycleServices.AppliesTo(record))
            {
                return false;
            }

            var free = await services.ExceptHeldAsync(record, batch, token);
            var errors = await Task.WhenAll(free.Select(item => RemoveAsync(bucket, item, token)));
            removed.AddRange(free.Where((_, index) => errors[index] == MetadataError.None));
            if (Array.Find(errors, NeedsRetry) is not MetadataError.None and var error)
            {
                throw new IOException($"The metadata store cannot delete: {error}.");
            }

            await _rate.SpendAsync(batch.Length, token);
        }

        return true;
    }

    /// <summary>After other errors the item has changed, is locked or is gone. The next pass decides anew.</summary>
    private static bool NeedsRetry(MetadataError error) => error
        is MetadataError.Busy or MetadataError.Full or MetadataError.Unavailable or MetadataError.NoLeader
        or MetadataError.NotUpgraded;

    private async Task<MetadataError> RemoveAsync(BucketRecord bucket, DueItem item, CancellationToken token)
    {
        // Removing a noncurrent version writes no marker. Its time only decides whether a retention has ended.
        var now = item.Expiry?.Kind == ExpiryKind.Noncurrent ? _locks.Check(false).Now : _clock.Now();
        var marker = new MarkerSeed(services.Ids.NextId(), now, bucket.Owner);
        var error = item.Expiry is { } expiry
            ? (await services.Metadata.ExpireAsync(bucket, item.Key, expiry, marker, token)).Error
            : await services.Metadata.AbortUploadAsync(bucket, item.Key, item.UploadId!.Value, token);
        if (error == MetadataError.None)
        {
            services.Metrics?.Expired(item.Kind);
            services.OnRemoved?.Invoke(bucket, item);
        }

        return error;
    }
}
