namespace Ambry.Metadata.Raft;

/// <summary>Buckets over the copy of the system shard, and the end of deletions that nobody is ending.</summary>
public sealed partial class ClusterMetadataStore
{
    private readonly HashSet<BucketId> _seenDeleting = [];

    /// <summary>
    /// A bucket that is not in the copy is asked for, and any bucket once the copy is old. Every request comes by here,
    /// so this also bounds how long an access key that was taken back is good for.
    /// </summary>
    /// <exception cref="IOException">The copy does not do, and the system shard does not answer.</exception>
    public override async ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token)
    {
        if (!_parts.View.IsStale && _parts.View.Buckets.Find(name) is { } known)
        {
            return known;
        }

        var error = await _parts.View.CatchUpAsync(token).ConfigureAwait(false);
        return error == MetadataError.None
            ? _parts.View.Buckets.Find(name)
            : throw new IOException($"The system shard of the metadata store cannot answer: {error}.");
    }

    /// <summary>Every bucket whose creation was answered before the call, by whichever process.</summary>
    public override async ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token)
    {
        var error = await _parts.View.CatchUpAsync(token).ConfigureAwait(false);
        return error == MetadataError.None
            ? _parts.View.Buckets.List()
            : throw new IOException($"The system shard of the metadata store cannot answer: {error}.");
    }

    private protected override async ValueTask BucketsChangedAsync() =>
        await _parts.View.CatchUpAsync(CancellationToken.None).ConfigureAwait(false);

    /// <summary>One round of what the loop does.</summary>
    internal async ValueTask RunMaintenanceOnceAsync()
    {
        // Whoever began a deletion is about to end it, most of the time: only what stays is taken up.
        var deleting = _parts.View.Buckets.Deleting.Select(bucket => bucket.Id).ToHashSet();
        bool hasLeftovers = deleting.Overlaps(_seenDeleting);
        _seenDeleting.Clear();
        _seenDeleting.UnionWith(deleting);
        if (hasLeftovers)
        {
            foreach (var (bucket, outcome) in await ResumeDeletionsAsync().ConfigureAwait(false))
            {
                Metadata.Log.DeletionResumed(_logger, bucket.Id.Value, outcome);
            }
        }
    }

    private async Task MaintainAsync()
    {
        try
        {
            while (await _timer.WaitForNextTickAsync(_stop.Token).ConfigureAwait(false))
            {
                await MaintainOnceAsync().ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The store is closing.
            return;
        }
    }

    private async ValueTask MaintainOnceAsync()
    {
        try
        {
            await RunMaintenanceOnceAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Metadata.Log.MaintenanceFailed(_logger, failure, "the cluster");
        }
    }
}
