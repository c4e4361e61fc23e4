using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Processes the shards' garbage queues: deletes unreferenced blobs and releases references in other shards. At least
/// once and idempotent: an item leaves its queue only after its work is done. A failing item blocks neither later items
/// nor other shards, because each run resumes where the last stopped and wraps around. A rate limit keeps a mass
/// deletion from starving reads. In a cluster, each process handles the shards that it leads. One
/// <see cref="RunOnceAsync"/> at a time.
/// </summary>
public sealed class GarbageCollector
{
    /// <summary>Items per shard and run. This bounds memory, the acknowledgement and the other shards' wait.</summary>
    public const int PageItems = 1024;

    /// <summary>
    /// Concurrent items share disk syncs. A peer takes 128 small requests of a process at once, and clients need most.
    /// </summary>
    private const int BatchItems = 32;

    /// <summary>The router deletes this many chunks of one blob at once.</summary>
    private const int RequestsOfItem = 8;

    private readonly IMetadataStore _metadata;
    private readonly IBlobRouter _router;
    private readonly SharedPartRelease _sharedParts;
    private readonly ILogger _logger;
    private readonly Progress[] _shards;
    private readonly ObjectsMetrics _metrics;
    private readonly RateLimit? _rate;
    private readonly Func<int, bool>? _leads;

    public GarbageCollector(IMetadataStore metadata, IBlobRouter router, ILogger<GarbageCollector> logger)
        : this(metadata, router, logger, TimeProvider.System, itemsPerSecond: 0, metrics: null)
    {
    }

    /// <param name="itemsPerSecond">0 for no limit. It is lifted while undo yields to a filling disk.</param>
    /// <param name="metrics">Null for none.</param>
    /// <param name="leads">Whether this process leads a shard; null when there is no other.</param>
    public GarbageCollector(
        IMetadataStore metadata,
        IBlobRouter router,
        ILogger<GarbageCollector> logger,
        TimeProvider time,
        double itemsPerSecond,
        ObjectsMetrics? metrics,
        Func<int, bool>? leads = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(itemsPerSecond);
        _rate = itemsPerSecond > 0 ? new RateLimit(time, itemsPerSecond) : null;
        _metrics = metrics ?? ObjectsMetrics.None;
        _metadata = metadata;
        _router = router;
        _sharedParts = new SharedPartRelease(metadata, router, logger);
        _logger = logger;
        _leads = leads;
        _shards = [.. Enumerable.Range(0, metadata.ShardCount).Select(shard => new Progress(shard, time))];
        _metrics.Watch(() => QueueLengths);
    }

    /// <summary>
    /// The items left in each shard's queue, by shard number: the larger count of the last and the current scan. Thread
    /// safe.
    /// </summary>
    public IReadOnlyList<long> QueueLengths => [.. _shards.Select(shard => shard.QueueLength)];

    /// <summary>
    /// Repeats passes while they release references, up to about a page of items. An appended version holds the one
    /// before it, so a pass frees only one link of such a chain. Returns the number of completed items.
    /// </summary>
    public async ValueTask<int> FollowReleasesAsync(CancellationToken token)
    {
        int done = 0;
        while (true)
        {
            long released = _sharedParts.Released;
            int finished = await RunOnceAsync(token);
            done += finished;
            if (finished == 0 || _sharedParts.Released == released || done >= PageItems)
            {
                return done;
            }
        }
    }

    /// <summary>
    /// Runs one pass over this process's shards. Returns the number of completed items; 0 means that there is nothing
    /// to do now.
    /// </summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int done = 0;
        foreach (var shard in _shards)
        {
            shard.BeginRun();
            try
            {
                if (!await IsOursAsync(shard, token))
                {
                    shard.Leave();
                    continue;
                }

                int finished = await RunPageAsync(shard, token);
                done += finished;
                shard.Watch.Ran(finished);
            }
            catch (Exception fault) when (fault is not OperationCanceledException || !token.IsCancellationRequested)
            {
                Report(shard, fault);
            }
        }

        return done;
    }

    private static DeleteScope ScopeOf(GarbageItem item) =>
        item.SkipsRetention ? DeleteScope.Unused : DeleteScope.Whole;

    private IEnumerable<List<GarbageItem>> InBatches(IReadOnlyList<GarbageItem> items)
    {
        (List<GarbageItem> batch, int requests) = ([], 0);
        foreach (var item in items.OrderBy(item => (item.SkipsRetention, item.DeleteBlob?.Partition.Value)))
        {
            int more = item.DeleteBlob is { } blob && _router.CanDeleteTogether(blob) ? 1 : RequestsOfItem;
            if (requests + more > BatchItems * RequestsOfItem
                || (batch.Count > 0 && batch[0].SkipsRetention != item.SkipsRetention))
            {
                yield return batch;
                (batch, requests) = ([], 0);
            }

            batch.Add(item);
            requests += more;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private async ValueTask<bool> IsOursAsync(Progress shard, CancellationToken token)
    {
        if (_leads is null || _leads(shard.Number))
        {
            shard.Watch.Reset();
            return true;
        }

        await shard.Watch.LookAsync(async () =>
        {
            var first = await _metadata.ReadGarbageQueueAsync(shard.Number, 0, 1, token);
            return first.Count > 0 ? first[0].Sequence : null;
        });
        return shard.Watch.IsStandingIn;
    }

    private async ValueTask<int> RunPageAsync(Progress shard, CancellationToken token)
    {
        ulong after = shard.AfterSequence;
        var items = await _metadata.ReadGarbageQueueAsync(shard.Number, after, PageItems, token);
        bool isMore = items.Count == PageItems;

        // Advance the cursor first, so that a failure cannot repeat this page.
        shard.ClearedTo = items.Count == 0 ? 0 : shard.ClearedTo;
        shard.AfterSequence = isMore ? items[^1].Sequence : shard.ClearedTo;
        var finished = new List<ulong>(items.Count);

        // A batch takes one sync for each partition that it touches.
        foreach (var batch in InBatches(items))
        {
            if (_rate is not null && _metadata is not ShardedMetadataStore { Trash.Policy.Affordable: not null })
            {
                await _rate.SpendAsync(batch.Count, token);
            }

            bool[] done = await TryFinishAllAsync(shard, batch, token);
            Array.ForEach(done, _metrics.Collected);
            finished.AddRange(batch.Where((_, i) => done[i]).Select(item => item.Sequence));
        }

        var error = finished.Count == 0
            ? MetadataError.None
            : await _metadata.AcknowledgeGarbageAsync(shard.Number, finished, token);
        int left = items.Count - (error == MetadataError.None ? finished.Count : 0);
        shard.Count(left, isEnd: !isMore);
        if (items.Count > 0 && left == 0 && after == shard.ClearedTo)
        {
            shard.AfterSequence = shard.ClearedTo = items[^1].Sequence;
        }

        return items.Count - left;
    }

    /// <summary>Deletes blobs together where the router can, and finishes the other items one by one.</summary>
    private async ValueTask<bool[]> TryFinishAllAsync(Progress shard, List<GarbageItem> batch, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        BlobId[] blobs = [.. batch.Where(item => item.DeleteBlob is not null).Select(item => item.DeleteBlob!.Value)];
        bool[] deleted = await _router.DeleteTogetherAsync(blobs, ScopeOf(batch[0]));
        int next = 0;
        return await Task.WhenAll(batch.ConvertAll(item =>
            item.DeleteBlob is not null && deleted[next++]
                ? Task.FromResult(true)
                : TryFinishAsync(shard, item, token)));
    }

    private async Task<bool> TryFinishAsync(Progress shard, GarbageItem item, CancellationToken token)
    {
        try
        {
            if (item.DeleteBlob is not { } blob)
            {
                return item.ReleaseReference is null
                    || await _sharedParts.ReleaseAsync(item.ReleaseReference, token) == MetadataError.None;
            }

            if (!await _sharedParts.TryReleaseAsync(blob, token))
            {
                return false;
            }

            var error = await _router.DeleteAsync(blob, ScopeOf(item), token);
            if (error is RouterError.None or RouterError.NotFound)
            {
                return true;
            }

            WorkerStatus.Fail($"blob {blob} was not deleted: {error}");
            Log.CollectionDeferred(_logger, blob, error);
            return false;
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !token.IsCancellationRequested)
        {
            Report(shard, fault);
            return false;
        }
    }

    /// <summary>
    /// Logs prominently only once until a run succeeds: a stopped shard would flood the log every second.
    /// </summary>
    private void Report(Progress shard, Exception fault)
    {
        WorkerStatus.Fail($"shard {shard.Number}: {fault.Message}");
        if (shard.MarkFailed())
        {
            Log.CollectionFailed(_logger, shard.Number, fault);
        }
        else
        {
            Log.CollectionStillFails(_logger, shard.Number, fault);
        }
    }

    /// <summary>
    /// The cursor and health of one shard's queue. Any thread may read its counts and report failures.
    /// </summary>
    private sealed class Progress(int number, TimeProvider time)
    {
        private bool _failedBefore;
        private int _failed;
        private long _left;
        private long _leftBefore;

        public int Number { get; } = number;

        public QueueWatch Watch { get; } = new(time);

        /// <summary>Where the next page begins; 0 for the head.</summary>
        public ulong AfterSequence { get; set; }

        /// <summary>
        /// No item up to here is left. A scan from the head would step over their tombstones, so only an idle queue is
        /// scanned from there.
        /// </summary>
        public ulong ClearedTo { get; set; }

        public long QueueLength => Math.Max(Interlocked.Read(ref _left), Interlocked.Read(ref _leftBefore));

        /// <summary>Records how many items of a processed page stay in the queue.</summary>
        public void Count(long left, bool isEnd)
        {
            long sum = Interlocked.Add(ref _left, left);
            if (isEnd)
            {
                Interlocked.Exchange(ref _leftBefore, sum);
                Interlocked.Exchange(ref _left, 0);
            }
        }

        /// <summary>Leaves processing and counting the queue to another process.</summary>
        public void Leave()
        {
            AfterSequence = ClearedTo = 0;
            Interlocked.Exchange(ref _left, 0);
            Interlocked.Exchange(ref _leftBefore, 0);
        }

        public void BeginRun()
        {
            _failedBefore = Interlocked.Exchange(ref _failed, 0) != 0;
        }

        /// <summary>True for the first failure after a successful run.</summary>
        public bool MarkFailed() => Interlocked.Exchange(ref _failed, 1) == 0 && !_failedBefore;
    }
}
