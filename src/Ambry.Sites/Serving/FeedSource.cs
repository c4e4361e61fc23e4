using Ambry.Metadata.Feed;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Serving;

/// <summary>Answers a peer's pulls of the change feed. Thread safe.</summary>
internal sealed class FeedSource(SiteServices services, Membership membership)
{
    /// <summary>Lets a few writes gather, so that a busy site is not asked for each one.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    private ChangeFeed Feed => services.Feed;

    /// <summary>Waits about a second if there is no record.</summary>
    /// <param name="onContinued">Runs before that wait, if the cursor is valid.</param>
    public async ValueTask<SitePage> PullAsync(
        PullRequest request, Func<ValueTask> onContinued, CancellationToken token)
    {
        var start = FeedCursor.TryParse(request.Cursor);
        var source = new VersionSource(services);
        var cursor = start?.Positions.Length == Feed.ShardCount ? await ReadAsync(request, start, source, token) : null;
        if (cursor is not null)
        {
            await onContinued();
        }

        if (cursor is not null && cursor == start)
        {
            await WaitAsync(cursor, token);
            cursor = await ReadAsync(request, cursor, source, token);
        }

        string? heads = request.OfRemovals && source.Entries.Count > 0 ? $"{await Feed.GetHeadAsync(token)}" : null;
        return new SitePage(
            source.Entries, await membership.ReadStandingAsync(token), cursor?.ToString(), Heads: heads);
    }

    private static bool IsWanted(FeedRecord record, bool ofRemovals) => ofRemovals
        ? record.Kind is RecordKind.Removed or RecordKind.Tombstone || IsMarker(record)
        : record.Kind is RecordKind.Added or RecordKind.Updated && !IsMarker(record);

    private static bool IsMarker(FeedRecord record) =>
        record is { Kind: RecordKind.Added, IsNull: true, IsDeleteMarker: true };

    /// <summary>Returns the same cursor if there is no record, and null if the feed cannot continue it.</summary>
    private async ValueTask<FeedCursor?> ReadAsync(
        PullRequest request, FeedCursor cursor, VersionSource source, CancellationToken token)
    {
        for (int turn = 0; turn < Feed.ShardCount && !source.IsFull; turn++)
        {
            int shard = (int)(((uint)request.Round + turn) % Feed.ShardCount);
            var page = await Feed.ReadAsync(shard, cursor.Positions[shard], waits: false, token);
            if (page.Fault != CursorFault.None)
            {
                return null;
            }

            if (page.Records.Count > 0)
            {
                int done = await source.AddAsync(await NamesOfAsync(page, request, token), request.OfRemovals, token);
                cursor = cursor.With(shard, page.Records[done - 1].Position);
            }
        }

        return cursor;
    }

    /// <summary>Returns a name for each record. Only the first record of a version needs a look-up.</summary>
    private async ValueTask<LocalName[]> NamesOfAsync(FeedPage page, PullRequest request, CancellationToken token)
    {
        // A stale cache would take a new bucket for a deleted one.
        if (page.Records.Any(one => IsWanted(one, request.OfRemovals) && Feed.FindBucket(one.Bucket) is null))
        {
            await Feed.CatchUpAsync(token);
        }

        HashSet<(Metadata.BucketId, Metadata.ObjectKey, Metadata.VersionRef, bool)> seen = [];
        return
        [
            .. page.Records.Select(
                one => IsWanted(one, request.OfRemovals) && seen.Add((one.Bucket, one.Key, one.Version, IsMarker(one)))
                ? new LocalName(Feed.FindBucket(one.Bucket), one.Key, one.Version, IsMarker(one))
                : default),
        ];
    }

    private async Task WaitAsync(FeedCursor cursor, CancellationToken token)
    {
        if (services.Options.WaitsForRecords)
        {
            await Lanes.RaceAsync(Enumerable.Range(0, Feed.ShardCount).Select(WaitFor), token);
        }
        else
        {
            await services.DelayAsync(PollPause, token);
        }

        await services.DelayAsync(Linger, token);

        Func<CancellationToken, Task> WaitFor(int shard) =>
            stop => Feed.ReadAsync(shard, cursor.Positions[shard], waits: true, stop).AsTask();
    }
}
