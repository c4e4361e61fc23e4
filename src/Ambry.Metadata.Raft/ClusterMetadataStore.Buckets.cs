using Ambry.Protocol;

namespace Ambry.Metadata.Raft;

/// <summary>Bucket look-ups through the cache of the system shard, and resumption of abandoned deletions.</summary>
public sealed partial class ClusterMetadataStore
{
    private readonly HashSet<BucketId> _seenDeleting = [];

    /// <summary>Queries the system shard on a cache miss, or always once the cache is stale.</summary>
    /// <exception cref="IOException">The cache is insufficient and the system shard is unavailable.</exception>
    public override async ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token)
    {
        if (!_parts.View.IsStale && _parts.View.Buckets.Find(name) is { } known)
        {
            return known;
        }

        await CatchUpAsync(token).ConfigureAwait(false);
        return _parts.View.Buckets.Find(name);
    }

    /// <summary>Includes every bucket whose creation any process acknowledged before the call.</summary>
    public override async ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token)
    {
        await CatchUpAsync(token).ConfigureAwait(false);
        return _parts.View.Buckets.List();
    }

    private protected override async ValueTask<TimeSpan> ConfirmCacheAsync(CancellationToken token)
    {
        var remaining = _setup.StaleAfter - _parts.View.Age;
        if (remaining > TimeSpan.Zero)
        {
            return remaining;
        }

        await CatchUpAsync(token).ConfigureAwait(false);
        return _setup.StaleAfter;
    }

    private protected override async ValueTask BucketsChangedAsync() =>
        await _parts.View.CatchUpAsync(CancellationToken.None).ConfigureAwait(false);

    /// <summary>Runs one iteration of the maintenance loop.</summary>
    internal async ValueTask RunMaintenanceOnceAsync()
    {
        // The process that began a deletion usually finishes it, so resume only those that linger.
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

    private protected override async ValueTask CatchUpAsync(CancellationToken token)
    {
        var error = await _parts.View.CatchUpAsync(token).ConfigureAwait(false);
        if (error != MetadataError.None)
        {
            throw new IOException($"The metadata store cannot answer: {error}.");
        }
    }

    private async Task MaintainAsync(WorkerStatus status)
    {
        try
        {
            while (await _timer.WaitForNextTickAsync(_stop.Token).ConfigureAwait(false))
            {
                using var run = status.BeginRun();
                _timer.Period = status.Activity.Align(_setup.Options.MaintenancePeriod);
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
            WorkerStatus.Fail(failure.Message);
            Metadata.Log.MaintenanceFailed(_logger, failure, "the cluster");
        }
    }
}
