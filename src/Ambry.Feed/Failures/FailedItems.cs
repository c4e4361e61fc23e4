using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Failures;

/// <summary>
/// Lists, retries or skips the failed items of a target, a page at a time: first those in the queues, then those that
/// are set aside. It uses only stored state, so any gateway can do it. One instance for each page.
/// </summary>
internal abstract class FailedItems(FeedServices services, TargetDefinition target, FailureQuery query)
{
    protected const int PageItems = 200;

    private static readonly TimeSpan PageTime = TimeSpan.FromSeconds(3);

    private readonly List<FailedItem> _items = [];
    private long _began;

    protected FeedServices Services => services;

    protected TargetDefinition Target => target;

    protected FailureQuery Query => query;

    protected WorkerWaits Workers { get; } = new(services, target.Name);

    protected bool IsPageFull => _items.Count >= PageItems || services.Time.GetElapsedTime(_began) >= PageTime;

    public static FailedItems Of(FeedServices services, TargetDefinition target, FailureQuery query) =>
        target.Type == KnownTarget.S3Type
            ? new FailedVersions(services, target, query)
            : new FailedEvents(services, target, query);

    /// <returns>Also where to go on; null after the last page.</returns>
    public async Task<(IReadOnlyList<FailedItem> Items, FailureCursor? Next)> RunAsync(
        FailureCursor cursor, CancellationToken token)
    {
        if (query.Action == FailureAction.Skip && cursor == new FailureCursor(Shard: 0))
        {
            await Workers.AwaitStoredAsync(token);
        }

        FailureCursor? next = cursor;
        _began = services.Time.GetTimestamp();
        await services.Feed.CatchUpAsync(token);
        do
        {
            bool isOfQueue = next.Shard < services.Feed.ShardCount;
            await (isOfQueue ? Task.CompletedTask : Workers.AwaitRestartsAsync(token));
            next = await (isOfQueue ? VisitQueueAsync(next, token) : VisitSetAsideAsync(next, token));
        }
        while (next is not null && !IsPageFull);
        await Workers.AwaitRestartsAsync(token);
        return (_items, next);
    }

    protected void Add(FailedItem item)
    {
        _items.Add(item);
        if (item.State == ItemState.Skipped)
        {
            services.Metrics.Attempted(target.Name, "skipped");
            Log.ItemSkipped(services.Audit, $"{item.Bucket}/{item.Key}", target.Name);
        }
    }

    /// <summary>Acts on matching items of one shard's queue, and adds those whose failure is not recorded.</summary>
    protected abstract Task VisitQueuedAsync(int shard, QueuedFailure[] queued, CancellationToken token);

    /// <summary>Acts on the next recorded failures. Returns null after the last.</summary>
    protected abstract Task<FailureCursor?> VisitSetAsideAsync(FailureCursor cursor, CancellationToken token);

    private async Task<FailureCursor?> VisitQueueAsync(FailureCursor cursor, CancellationToken token)
    {
        ChangeFeed feed = services.Feed;
        var note = QueueNote.Of(await feed.Readers.FindAsync(cursor.Shard, target.Name, token) ?? new("", default));
        var entries = note.ListEntries().Where(entry => entry.Cause is not null && entry.Sequence > cursor.Number)
            .Take(PageItems).ToDictionary(entry => entry.Sequence);
        var ofRecords = (await feed.FindAsync(cursor.Shard, entries.Keys.ToHashSet(), token)).Select(one => one.Record)
            .Select(one => new QueuedFailure(feed.NameOf(one), one.Key, entries[one.Position.Sequence], one));
        var ofScans = note.Scanned.Where(_ => cursor.Number == 0).Select(one => new QueuedFailure(
            feed.FindBucket(new BucketId(one.Bucket))?.Name ?? "", new(one.Key), new(0, one.Cause, false), null));
        QueuedFailure[] queued = [.. ofRecords.Concat(ofScans).Where(one => query.Matches(one.Bucket, $"{one.Key}"))];
        await VisitQueuedAsync(cursor.Shard, queued, token);
        if (query.Action == FailureAction.Retry && queued.Any(one => !one.Entry.IsRecorded))
        {
            // A new worker tries all its items at once.
            await feed.Readers.ChangeNotesAsync(
                target.Name, (shard, reader) => shard == cursor.Shard ? reader.Note.ToArray() : null, token);
        }

        return entries.Count < PageItems ? new(cursor.Shard + 1) : cursor with { Number = entries.Keys.Max() };
    }
}

internal enum FailureAction
{
    List,
    Retry,
    Skip,
}

/// <param name="Bucket">Null for all, like the key.</param>
internal sealed record FailureQuery(FailureAction Action, string? Bucket, string? Key)
{
    public bool Matches(string bucket, string key) => (Bucket ?? bucket) == bucket && (Key ?? key) == key;
}

/// <param name="Shard">The queue; from the number of shards on, the items that are set aside.</param>
/// <param name="Number">Of the last record or version.</param>
internal sealed record FailureCursor(int Shard, ulong Number = 0, string Bucket = "", string Key = "");

internal enum ItemState
{
    Retrying,
    SetAside,
    Skipped,
    Delivered,
}

internal sealed record FailedItem(string Bucket, string Key, string? VersionId, ItemState State, string Cause);

internal sealed record QueuedFailure(string Bucket, ObjectKey Key, QueueEntry Entry, FeedRecord? Record);
