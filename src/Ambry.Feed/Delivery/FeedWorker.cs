using Ambry.Feed.Replication;
using Ambry.Metadata.Feed;
using Ambry.Protocol;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Delivers one shard's records to one target, at least once and in the order of each key. A lease keeps other
/// processes from doing the same. A worker that outlives its lease may send duplicates, but cannot move the reader.
/// </summary>
internal sealed class FeedWorker(FeedServices services, RunningTarget target, int shard)
{
    /// <summary>The pause of the deliveries after a gateway dies.</summary>
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);

    /// <summary>After so many ticks of failure another gateway gets its turn, which may reach the target.</summary>
    private const int FailingTicksMax = 120;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>Lets a few batches gather at the head, so that a busy shard is not read for each one.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(10);

    private readonly LeaseWatch _others = new(services.Time, Lease);
    private volatile bool _isAtHead;
    private volatile FeedReader _claimed = null!;
    private volatile string? _fault;
    private int _failingTicks;

    /// <summary>Why the feed cannot be read or the reader not be stored; null if all is well.</summary>
    public string? Fault => _fault;

    private ChangeFeed Feed => services.Feed;

    private ulong SystemPosition => services.Metadata.Control.KnownPosition;

    private string Name => target.Definition.Name;

    /// <summary>Runs until it is cancelled, and never throws.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            try
            {
                var reader = await TryClaimAsync(token);
                if (reader is null)
                {
                    _fault = null;
                }

                if (reader is not null)
                {
                    await RunLeasedAsync(reader, token);
                }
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
            await services.Activity.PauseAsync(pause, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<FeedReader?> TryClaimAsync(CancellationToken token)
    {
        var stored = await Feed.Readers.FindAsync(shard, Name, token);
        if (stored is null && await services.Catalog.FindAsync(Name, token) is null)
        {
            return null;
        }

        bool hasRecords = stored?.LeaseEnd == FeedReader.Suspended
            && (await Feed.ReadAsync(shard, stored.Position, waits: false, token)).Head != stored.Position;
        var now = services.Time.GetUtcNow();
        if (services.IsShared && _others.IsHeld(stored, SystemPosition, hasRecords))
        {
            return null;
        }

        stored ??= new FeedReader(Name, (await Feed.GetTailAsync(token)).Positions[shard]);
        stored = await new MissedChanges(services, target.Definition).RewindAsync(shard, stored, token);

        // A claim that is cancelled on its way may still be stored, and nobody would release it.
        token.ThrowIfCancellationRequested();
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, services.Time);
        await using var stopping = token.Register(() => grace.CancelAfter(2 * Tick));
        return await Feed.Readers.TakeAsync(shard, stored with { LeaseEnd = now + Lease }, grace.Token);
    }

    private async Task RunLeasedAsync(FeedReader reader, CancellationToken token)
    {
        (_claimed, _isAtHead) = (reader, false);
        using var leased = CancellationTokenSource.CreateLinkedTokenSource(token);
        var resuming = ResumeAsync(reader, leased.Token);
        await ((Task)resuming).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!resuming.IsCompletedSuccessfully)
        {
            await ReleaseAsync(reader);
        }

        var (consumer, queue) = await resuming;
        Task keeping = Task.WhenAll(KeepAsync(consumer, queue, leased), OvertakeAsync(consumer, queue, leased.Token));
        try
        {
            for (bool isScanning = true; ; _fault = null)
            {
                await WaitForRoomAsync(consumer, queue, leased.Token);
                await ReadPageAsync(consumer, queue, waits: !isScanning, leased.Token);
                var scanned = await consumer.ScanAsync(leased.Token);
                await queue.AddAsync(scanned ?? [], queue.Read);
                isScanning = scanned is not null;
                _isAtHead &= !isScanning;
                if (!isScanning)
                {
                    await PauseAsync(TimeSpan.Zero, leased.Token);
                }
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
            await Task.WhenAll(keeping, queue.WaitForEndAsync());
            await ReleaseAsync(Snapshot(consumer, queue));
            await queue.AbandonAsync();
        }
    }

    /// <summary>Spares the next worker the wait for the end of the lease.</summary>
    private async Task ReleaseAsync(FeedReader reader)
    {
        FeedReader last = reader with { LeaseEnd = DateTimeOffset.UnixEpoch };
        Task releasing = Feed.Readers.AdvanceAsync(shard, last, CancellationToken.None).AsTask();
        await releasing.WaitAsync(Tick, services.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Starts the items that the former worker has left unfinished.</summary>
    private async Task<(IFeedConsumer, DeliveryQueue)> ResumeAsync(FeedReader reader, CancellationToken token)
    {
        var note = QueueNote.Of(reader);
        var page = await Feed.ReadAsync(shard, note.Read, waits: false, token);
        IFeedConsumer consumer = target.CreateConsumer(shard, reader, page.Head);
        var entries = note.ListEntries().ToDictionary(entry => entry.Sequence);
        var found = await Feed.FindAsync(shard, entries.Keys.ToHashSet(), token);
        if (found.Count < entries.Count && page.Fault == CursorFault.None)
        {
            NoteOverrun(consumer, reader.Position, page.Tail);
        }

        var items = await SelectAsync(consumer, found, token);
        foreach (TargetItem item in items.DistinctBy(one => one.Id))
        {
            (_, item.Cause, item.IsRecorded) = entries[item.Record!.Position.Sequence];
        }

        var queue = new DeliveryQueue(services, target, note.Read, token);
        await queue.AddAsync(items, note.Read);
        return (consumer, queue);
    }

    /// <summary>A fault only leaves the items to their turns, where it shows.</summary>
    private async Task OvertakeAsync(IFeedConsumer consumer, DeliveryQueue queue, CancellationToken token)
    {
        while (consumer.OvertakeAsync is { } overtake && !token.IsCancellationRequested)
        {
            await overtake(queue, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await PauseAsync(Tick, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WaitForRoomAsync(IFeedConsumer consumer, DeliveryQueue queue, CancellationToken token)
    {
        for (LookAhead? ahead = null; !await queue.WaitForRoomAsync(Tick / 4);)
        {
            if (queue is { IsFull: true, HasFailures: true })
            {
                await (ahead ??= new LookAhead(services, target, queue, shard)).StepAsync(consumer, token);
            }
        }
    }

    private async Task ReadPageAsync(IFeedConsumer consumer, DeliveryQueue queue, bool waits, CancellationToken token)
    {
        // An idle process on its own waits in PauseAsync instead.
        bool polls = waits && (services.IsShared || !services.Activity.IsIdle);
        var page = await Feed.ReadAsync(shard, queue.Read, polls, token);
        _isAtHead = waits && page.Head == queue.Read;
        if (!_isAtHead)
        {
            services.Activity.Note();
        }

        if (page.Fault != CursorFault.None)
        {
            NoteOverrun(consumer, queue.Read, page.Tail);
            await queue.AddAsync([], page.Tail);
        }

        if (page.Records is [.., var last])
        {
            await queue.AddAsync(await SelectAsync(consumer, [.. page.Locate(queue.Read)], token), last.Position);
            await Task.Delay(waits && last.Position == page.Head ? Linger : TimeSpan.Zero, services.Time, token);
        }
    }

    private async Task<IReadOnlyList<TargetItem>> SelectAsync(
        IFeedConsumer consumer, List<(FeedPosition Before, FeedRecord Record)> records, CancellationToken token)
    {
        // A stale cache would drop the first records of a new rule.
        await Feed.CatchUpAsync(token);
        var before = records.ToDictionary(one => one.Record.Position, one => one.Before);
        var items = await consumer.SelectAsync([.. records.Select(one => one.Record)], token);
        foreach (TargetItem item in items)
        {
            item.Before = before[item.Record!.Position];
        }

        return items;
    }

    /// <summary>Without other processes, every change is a write of this one, which ends the wait.</summary>
    private Task PauseAsync(TimeSpan pause, CancellationToken token) => services.IsShared
        ? services.Activity.PauseAsync(pause, token)
        : services.Activity.WaitForWorkAsync(pause, ProcessActivity.WaitMax, token);

    private void NoteOverrun(IFeedConsumer consumer, FeedPosition after, FeedPosition tail)
    {
        Log.TargetOverrun(services.Logger, Name, shard, after.Sequence, tail.Sequence);
        consumer.OnOverrun(tail);
        _claimed = _claimed with { Overruns = _claimed.Overruns + 1 };
    }

    /// <summary>Stores the progress and renews the lease. Cancels the source once the reader is another's.</summary>
    private async Task KeepAsync(IFeedConsumer consumer, DeliveryQueue queue, CancellationTokenSource leased)
    {
        (ulong system, long workedAt) = (SystemPosition, services.Time.GetTimestamp());
        for (FeedReader stored = _claimed; !leased.IsCancellationRequested;)
        {
            try
            {
                await PauseAsync(Tick, leased.Token);
                var (next, now) = (Snapshot(consumer, queue), services.Time.GetUtcNow());
                bool hasMoved = next.Position != stored.Position || !next.Note.Span.SequenceEqual(stored.Note.Span);
                if (hasMoved || !_isAtHead || !queue.IsEmpty || system != SystemPosition || consumer.HasRetries)
                {
                    (system, workedAt) = (SystemPosition, services.Time.GetTimestamp());
                    services.Activity.Note();
                }

                // Renewals would keep the disks of an idle cluster awake.
                bool suspends = services.Time.GetElapsedTime(workedAt) >= Lease;
                bool isDue = hasMoved || (services.IsShared
                    && (suspends ? stored.LeaseEnd != FeedReader.Suspended : stored.LeaseEnd - now < Lease / 2));
                next = isDue ? next with { LeaseEnd = suspends ? FeedReader.Suspended : now + Lease } : stored;
                bool isKept = isDue
                    ? await Feed.Readers.AdvanceAsync(shard, next, leased.Token)
                    : (await Feed.Readers.FindAsync(shard, Name, leased.Token))?.Generation == stored.Generation;
                _failingTicks = services.IsShared && target.Retries.Fault is not null ? _failingTicks + 1 : 0;
                if (!isKept || _failingTicks >= FailingTicksMax)
                {
                    await leased.CancelAsync();
                }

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
                if (hasEnded)
                {
                    await leased.CancelAsync();
                }
            }
        }
    }

    /// <summary>
    /// The consumer's note is read second, so a position past an overrun or a failure is never stored without it.
    /// </summary>
    private FeedReader Snapshot(IFeedConsumer consumer, DeliveryQueue queue)
    {
        QueueNote note = queue.ToNote();
        return _claimed with { Position = note.From, Note = note.AddTo(consumer.Note) };
    }
}
