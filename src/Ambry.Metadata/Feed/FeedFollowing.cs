using System.Runtime.CompilerServices;

namespace Ambry.Metadata.Feed;

/// <summary>Reads all shards of the feed for a consumer that keeps its own cursor.</summary>
public static class FeedFollowing
{
    /// <summary>Longer than an election.</summary>
    private const int AttemptsMax = 30;

    /// <summary>A page with more records needs a reservation.</summary>
    private const int SmallPageRecords = 8;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <exception cref="FeedCursorException">The feed cannot continue the cursor.</exception>
    public static async ValueTask CheckAsync(this ChangeFeed feed, FeedCursor cursor, CancellationToken token)
    {
        await RequireShardsAsync(feed, cursor, token);
        for (int shard = 0; shard < feed.ShardCount; shard++)
        {
            await ReadAsync(feed, shard, cursor.Positions[shard], waits: false, token);
        }
    }

    /// <summary>Returns the records after a cursor, with at most one page of each shard in memory.</summary>
    /// <param name="follows">
    /// False ends at the head. True waits for further records, and returns a batch about every second, even if empty.
    /// </param>
    /// <exception cref="FeedCursorException">The feed cannot continue the cursor.</exception>
    /// <exception cref="IOException">A shard stays unavailable.</exception>
    public static IAsyncEnumerable<FeedBatch> ReadAllAsync(
        this ChangeFeed feed, FeedCursor cursor, bool follows, CancellationToken token) =>
        feed.ReadAllAsync(cursor, follows, reserve: null, token);

    /// <summary>The same with one large page at a time. A batch is valid only until the next is asked for.</summary>
    /// <param name="reserve">Waits for the memory of a large page. Null keeps a page of each shard.</param>
    public static async IAsyncEnumerable<FeedBatch> ReadAllAsync(
        this ChangeFeed feed,
        FeedCursor cursor,
        bool follows,
        Func<Task<IDisposable>>? reserve,
        [EnumeratorCancellation] CancellationToken token)
    {
        await RequireShardsAsync(feed, cursor, token);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        List<Task<(int Shard, FeedPage? Page)>> reads = [.. Enumerable.Range(0, feed.ShardCount).Select(NextAsync)];
        try
        {
            while (reads.Count > 0)
            {
                // The oldest finished read comes first, so a busy shard holds back no other.
                var read = reads.Find(one => one.IsCompleted) ?? await Task.WhenAny(reads);
                reads.Remove(read);
                var (shard, page) = await read;
                using var reservation = page is null ? await reserve!() : null;
                page ??= await ReadAsync(feed, shard, cursor.Positions[shard], follows, token);
                var before = cursor;
                cursor = page.Records is [.., var last] ? cursor.With(shard, last.Position) : cursor;
                if (follows || cursor.Positions[shard].Sequence < page.Head.Sequence)
                {
                    reads.Add(NextAsync(shard));
                }

                if (page.Records.Count > 0 || (follows && shard == 0))
                {
                    List<FeedRecord> records = [.. page.Records];
                    yield return new FeedBatch(records, before, cursor);

                    // The enumerator keeps its last batch while it waits for the next reservation.
                    records.RemoveRange(0, reservation is null ? 0 : records.Count);
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)Task.WhenAll(reads))
                .ConfigureAwait(
                    ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<(int Shard, FeedPage? Page)> NextAsync(int shard)
        {
            var next = await ReadAsync(feed, shard, cursor.Positions[shard], follows, stop.Token);
            return (shard, reserve is null || next.Records.Count <= SmallPageRecords ? next : null);
        }
    }

    private static async ValueTask RequireShardsAsync(ChangeFeed feed, FeedCursor cursor, CancellationToken token)
    {
        if (cursor.Positions.Length != feed.ShardCount)
        {
            throw new FeedCursorException(CursorFault.Diverged, await feed.GetHeadAsync(token));
        }
    }

    private static async ValueTask<FeedPage> ReadAsync(
        ChangeFeed feed, int shard, FeedPosition after, bool waits, CancellationToken token)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                var page = await feed.ReadAsync(shard, after, waits, token);
                return page.Fault == CursorFault.None
                    ? page
                    : throw new FeedCursorException(page.Fault, await feed.GetHeadAsync(token));
            }
            catch (IOException) when (waits && attempt < AttemptsMax)
            {
                await Task.Delay(RetryPause, feed.Time, token);
            }
        }
    }
}

/// <summary>Consecutive records of one shard, between two cursors.</summary>
public sealed record FeedBatch(IReadOnlyList<FeedRecord> Records, FeedCursor Before, FeedCursor After);
