using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Delivers one shard's records to one target, at least once and in the order of each key. A lease keeps other
/// processes from doing the same. A worker that outlives its lease may send duplicates, but cannot move the reader.
/// <c>_gate</c> guards the progress.
/// </summary>
internal sealed class FeedWorker(FeedServices services, RunningTarget target, int shard)
{
    /// <summary>The keys that are in flight at once.</summary>
    public const int Lanes = 16;

    /// <summary>The pause of the deliveries after a gateway dies.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    /// <summary>After so many ticks of failure another gateway gets its turn, which may reach the target.</summary>
    private const int FailingTicksMax = 120;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>Lets a few batches gather at the head, so that a busy shard is not read for each one.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private FeedReader _progress = null!;
    private volatile string? _fault;
    private int _failingTicks;

    /// <summary>Why the feed cannot be read or the reader not be stored; null if all is well.</summary>
    public string? Fault => _fault;

    private ChangeFeed Feed => services.Feed;

    private string Name => target.Definition.Name;

    /// <summary>Runs until it is cancelled, and never throws.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            try
            {
                var reader = await TryClaimAsync(token);
                _fault = reader is null ? null : _fault;
                await (reader is null ? Task.CompletedTask : RunLeasedAsync(reader, token));
            }
            catch (Exception fault)
            {
                if (!token.IsCancellationRequested && Interlocked.Exchange(ref _fault, fault.Message) is null)
                {
                    Log.ReaderPauses(services.Logger, Name, shard, fault.Message);
                }
            }

            TimeSpan pause = _failingTicks >= FailingTicksMax ? 3 * Tick : Tick;
            _failingTicks = 0;
            await Task.Delay(pause, services.Time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<FeedReader?> TryClaimAsync(CancellationToken token)
    {
        var stored = await Feed.Readers.FindAsync(shard, Name, token);
        if (stored is null && await services.Catalog.FindAsync(Name, token) is null)
        {
            return null;
        }

        // A lease that ends far in the future comes from a wrong clock.
        var now = services.Time.GetUtcNow();
        if (services.IsShared && stored?.LeaseEnd > now && stored.LeaseEnd < now + (2 * Lease))
        {
            return null;
        }

        stored ??= new FeedReader(Name, (await Feed.GetTailAsync(token)).Positions[shard]);
        return await Feed.Readers.TakeAsync(shard, stored with { LeaseEnd = now + Lease }, token);
    }

    private async Task RunLeasedAsync(FeedReader reader, CancellationToken token)
    {
        _progress = reader;
        var head = (await Feed.ReadAsync(shard, reader.Position, waits: false, token)).Head;
        IFeedConsumer consumer = target.CreateConsumer(shard, reader, head);
        using var leased = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task keeping = KeepAsync(consumer, leased);
        try
        {
            for (bool hasWork = true; ; hasWork = await consumer.WorkAsync(leased.Token))
            {
                await DeliverPageAsync(consumer, waits: !hasWork, leased.Token);
                _fault = null;
            }
        }
        catch (OperationCanceledException) when (leased.IsCancellationRequested)
        {
            // The process stops, or the reader has a new generation.
            return;
        }
        finally
        {
            await leased.CancelAsync();
            await keeping;
            Task releasing = Feed.Readers
                .AdvanceAsync(
                    shard, Snapshot(consumer) with { LeaseEnd = DateTimeOffset.UnixEpoch }, CancellationToken.None)
                .AsTask();
            await releasing.WaitAsync(Tick, services.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task DeliverPageAsync(IFeedConsumer consumer, bool waits, CancellationToken token)
    {
        var page = await Feed.ReadAsync(shard, _progress.Position, waits, token);
        if (page.Fault != CursorFault.None)
        {
            Log.TargetOverrun(services.Logger, Name, shard, _progress.Position.Sequence, page.Tail.Sequence);
            consumer.OnOverrun();
            Change(reader => reader with { Position = page.Tail, Overruns = reader.Overruns + 1 });
        }

        if (page.Records is not [.., var last])
        {
            return;
        }

        // A stale cache would drop the first records of a new rule.
        await Feed.CatchUpAsync(token);
        await DeliverAsync(consumer, await consumer.SelectAsync(page.Records, token), token);
        Change(reader => reader with { Position = last.Position });
        await Task.Delay(waits && last.Position == page.Head ? Linger : TimeSpan.Zero, services.Time, token);
    }

    private async Task DeliverAsync(IFeedConsumer consumer, IReadOnlyList<FeedRecord> records, CancellationToken token)
    {
        var (isDone, prefix) = (new bool[records.Count], 0);
        var keys = records.Index().GroupBy(one => (one.Item.Bucket, one.Item.Key));
        var options = new ParallelOptions { MaxDegreeOfParallelism = Lanes, CancellationToken = token };
        await Parallel.ForEachAsync(keys, options, async (ofKey, stop) =>
        {
            foreach (var (index, record) in ofKey)
            {
                await consumer.DeliverAsync(record, stop);
                Change(reader =>
                {
                    for (isDone[index] = true; prefix < isDone.Length && isDone[prefix]; prefix++)
                    {
                        reader = reader with { Position = records[prefix].Position };
                    }

                    return reader;
                });
            }
        });
    }

    /// <summary>Stores the progress and renews the lease. Cancels the source once the reader is another's.</summary>
    private async Task KeepAsync(IFeedConsumer consumer, CancellationTokenSource leased)
    {
        for (FeedReader stored = _progress; !leased.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(Tick, services.Time, leased.Token);
                var (next, now) = (Snapshot(consumer), services.Time.GetUtcNow());
                bool isDue = next.Position != stored.Position || !next.Note.Span.SequenceEqual(stored.Note.Span)
                    || (services.IsShared && stored.LeaseEnd - now < Lease / 2);
                next = isDue ? next with { LeaseEnd = now + Lease } : stored;
                bool isKept = isDue
                    ? await Feed.Readers.AdvanceAsync(shard, next, leased.Token)
                    : (await Feed.Readers.FindAsync(shard, Name, leased.Token))?.Generation == stored.Generation;
                _failingTicks = services.IsShared && target.Retries.Fault is not null ? _failingTicks + 1 : 0;
                await (isKept && _failingTicks < FailingTicksMax ? Task.CompletedTask : leased.CancelAsync());
                stored = next;
            }
            catch (Exception fault)
            {
                if (!leased.IsCancellationRequested && Interlocked.Exchange(ref _fault, fault.Message) is null)
                {
                    Log.ReaderPauses(services.Logger, Name, shard, fault.Message);
                }

                // Another process may reach the shard, and takes over once the lease has ended.
                bool hasEnded = services.IsShared && stored.LeaseEnd < services.Time.GetUtcNow();
                await (hasEnded ? leased.CancelAsync() : Task.CompletedTask);
            }
        }
    }

    /// <summary>
    /// The note is read second, so a position past an overrun is never stored with the note before it.
    /// </summary>
    private FeedReader Snapshot(IFeedConsumer consumer)
    {
        lock (_gate)
        {
            return _progress with { Note = consumer.Note };
        }
    }

    private void Change(Func<FeedReader, FeedReader> change)
    {
        lock (_gate)
        {
            _progress = change(_progress);
        }
    }
}
