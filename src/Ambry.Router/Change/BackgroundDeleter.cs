using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Router;

/// <summary>
/// Deletes unreferenced blobs: chunks of failed puts and ids of slipped puts. The queue is bounded and in memory; the
/// garbage scan finds blobs that it drops or loses in a restart. Thread safe; the host drives it.
/// </summary>
public sealed class BackgroundDeleter
{
    private const int MaxBackoffFactor = 100;

    private readonly Lock _gate = new();
    private readonly Queue<Item> _queue = new();
    private readonly RouterOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RouterMetrics _metrics;
    private DeleteOperation? _deletes;
    private long _dropped;

    internal BackgroundDeleter(RouterOptions options, TimeProvider time, ILogger logger, RouterMetrics metrics)
    {
        _metrics = metrics;
        _options = options;
        _time = time;
        _logger = logger;
    }

    /// <summary>The number of queued ids, including those that wait for a retry.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _queue.Count;
            }
        }
    }

    /// <summary>The number of ids dropped since the start.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Tries every id that is due once; returns how many were deleted.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int deleted = 0;
        int left = Count;
        var batch = new List<Item>(_options.DeletesInFlight);
        while (left > 0)
        {
            token.ThrowIfCancellationRequested();
            left -= TakeDue(batch, left);
            bool[] results = await Task.WhenAll(batch.Select(TryDeleteAsync));
            int done = results.Count(r => r);
            _metrics.DeletesDone(done);
            deleted += done;
            batch.Clear();
        }

        return deleted;
    }

    /// <summary>Breaks a dependency cycle: deletes need the router's services, and writers need this queue.</summary>
    internal void Use(DeleteOperation deletes) => _deletes = deletes;

    /// <summary>Deletes a blob whose id no caller has received, so its content is not retained.</summary>
    internal void Enqueue(BlobId id)
    {
        _metrics.DeleteQueued();
        Enqueue(new Item(id, DeleteScope.Unused, 0, 0));
    }

    /// <summary>
    /// Repeats a delete after the first back-off, for a blob already deleted wherever currently possible.
    /// </summary>
    internal void EnqueueAgain(BlobId id, ushort life)
    {
        _metrics.DeleteQueued();
        long dueAt = _time.GetTimestamp() + ToTicks(_options.BackgroundDeleteBackoff);
        Enqueue(new Item(id, DeleteScope.Whole, 0, dueAt, life));
    }

    private void Enqueue(Item item)
    {
        lock (_gate)
        {
            if (_queue.Count < _options.BackgroundDeleteCapacity)
            {
                _queue.Enqueue(item);
                return;
            }
        }

        GiveUp();
        Log.BackgroundDeleteQueueFull(_logger, item.Id);
    }

    /// <summary>
    /// Moves due items to the batch and those that are not yet due to the end; returns how many it looked at.
    /// </summary>
    private int TakeDue(List<Item> batch, int atMost)
    {
        long now = _time.GetTimestamp();
        int looked = 0;
        lock (_gate)
        {
            while (looked < atMost && batch.Count < _options.DeletesInFlight && _queue.TryDequeue(out Item item))
            {
                looked++;
                if (item.DueAt <= now)
                {
                    batch.Add(item);
                }
                else
                {
                    _queue.Enqueue(item);
                }
            }
        }

        // An item that another round took in the meantime is not waited for.
        return looked == 0 ? atMost : looked;
    }

    private async Task<bool> TryDeleteAsync(Item item)
    {
        Invariant.Check(_deletes is not null);
        DeleteOneResult result = await _deletes.DeleteOneAsync(item.Id, item.Scope, item.RepeatedLife);
        if (result.AllAnswered)
        {
            return true;
        }

        int attempts = item.Attempts + 1;
        if (attempts >= _options.BackgroundDeleteAttempts)
        {
            GiveUp();
            WorkerStatus.Fail($"blob {item.Id} was not deleted: {result.Error}");
            Log.BackgroundDeleteDropped(_logger, item.Id, attempts, result.Error);
            return false;
        }

        TimeSpan first = _options.BackgroundDeleteBackoff;
        long wait = ToTicks(Backoff.Doubled(first, first * MaxBackoffFactor, item.Attempts));
        Enqueue(item with { Attempts = attempts, DueAt = _time.GetTimestamp() + wait });
        return false;
    }

    private void GiveUp()
    {
        Interlocked.Increment(ref _dropped);
        _metrics.DeleteGivenUp();
    }

    private long ToTicks(TimeSpan span) => (long)(span.TotalSeconds * _time.TimestampFrequency);

    /// <param name="DueAt">Timestamp before which it is not tried again.</param>
    private readonly record struct Item(
        BlobId Id, DeleteScope Scope, int Attempts, long DueAt, ushort? RepeatedLife = null);
}
