using Ambry.Metadata;
using Ambry.Objects.Consistency;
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
    /// <summary>Items of one page: bounds memory and the acknowledgement.</summary>
    public const int PageItems = 256;

    /// <summary>Pages per shard and run, which bounds how long the other shards wait.</summary>
    private const int PagesMax = 4;

    /// <summary>
    /// Concurrent items share disk syncs. Sequential processing would fall behind concurrent clients.
    /// </summary>
    private const int InFlight = 32;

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

    /// <param name="itemsPerSecond">0 for no limit.</param>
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

                int before = done;
                bool isMore = true;
                for (int page = 0; page < PagesMax && isMore; page++)
                {
                    (int finished, isMore) = await RunPageAsync(shard, token);
                    done += finished;
                }

                shard.Watch.Ran(done - before);
            }
            catch (Exception fault) when (fault is not OperationCanceledException || !token.IsCancellationRequested)
            {
                Report(shard, fault);
            }
        }

        return done;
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

    private async ValueTask<(int Finished, bool IsMore)> RunPageAsync(Progress shard, CancellationToken token)
    {
        var items = await _metadata.ReadGarbageQueueAsync(shard.Number, shard.AfterSequence, PageItems, token);
        bool isMore = items.Count == PageItems;

        // Advance the cursor first, so that a failure cannot repeat this page.
        shard.AfterSequence = isMore ? items[^1].Sequence : 0;
        var finished = new List<ulong>(items.Count);

        // A batch takes one sync for each partition that it touches.
        foreach (var batch in items.OrderBy(item => item.DeleteBlob?.Partition.Value).Chunk(InFlight))
        {
            await (_rate?.SpendAsync(batch.Length, token) ?? ValueTask.CompletedTask);
            bool[] done = await Task.WhenAll(batch.Select(item => TryFinishAsync(shard, item, token)));
            Array.ForEach(done, _metrics.Collected);
            finished.AddRange(batch.Where((_, i) => done[i]).Select(item => item.Sequence));
        }

        var error = finished.Count == 0
            ? MetadataError.None
            : await _metadata.AcknowledgeGarbageAsync(shard.Number, finished, token);
        int left = items.Count - (error == MetadataError.None ? finished.Count : 0);
        shard.Count(left, isEnd: !isMore);
        return (items.Count - left, isMore);
    }

    private async Task<bool> TryFinishAsync(Progress shard, GarbageItem item, CancellationToken token)
    {
        try
        {
            if (item.DeleteBlob is not { } blob)
            {
                return item.ReleaseReference is null
                    || await _metadata.ReleaseReferenceAsync(item.ReleaseReference, token) == MetadataError.None;
            }

            if (!await _sharedParts.TryReleaseAsync(blob, token))
            {
                return false;
            }

            var error = await _router.DeleteAsync(blob, DeleteScope.Whole, token);
            if (error is RouterError.None or RouterError.NotFound)
            {
                return true;
            }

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
            AfterSequence = 0;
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
