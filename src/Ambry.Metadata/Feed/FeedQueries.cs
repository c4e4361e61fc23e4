using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>Answers a <see cref="FeedQuery"/>. Stateless.</summary>
internal static class FeedQueries
{
    /// <summary>About 1,400 records. Each reader holds one answer for every shard.</summary>
    private const int AnswerBytes = 256 * 1024;
    private const int ScanRows = 16;

    public static async ValueTask<ShardPage> AnswerAsync(IShardState state, FeedQuery query, CancellationToken token)
    {
        if (await state.GetAsync(StateKeys.FeedState, token) is not { } stored)
        {
            return ShardPage.Refused(MetadataError.PreconditionFailed);
        }

        List<ShardRow> rows = [new(StateKeys.FeedState, stored)];
        ulong head = FeedCodec.State(stored).Head.Sequence;
        long bytes = 0;
        for (ulong last = query.After; last < head && bytes < AnswerBytes;)
        {
            var items = await state.ScanAsync(StateKeys.FeedRow(last + 1), StateKeys.FeedRowsEnd, ScanRows, token);
            last = items.Count > 0 ? StateKeys.FeedSequence(items[^1].Key.Span) : head;
            foreach (var item in items.TakeWhile(_ => bytes < AnswerBytes))
            {
                rows.Add(new ShardRow(item.Key, item.Value));
                bytes += item.Value.Length;
            }
        }

        // A trim may have removed rows under the scan. Only the state after it shows that the position has expired.
        if (query.After < head && await state.GetAsync(StateKeys.FeedState, token) is { } later)
        {
            rows[0] = new ShardRow(StateKeys.FeedState, later);
        }

        return new ShardPage(MetadataError.None, rows, IsTruncated: false);
    }

    /// <summary>Reads, and while the query's position is the head, waits for a record and reads again.</summary>
    public static async ValueTask<ShardPage> WaitAsync(
        IShard shard, ShardMachine machine, FeedQuery query, TimeProvider time, CancellationToken token)
    {
        Task recorded = machine.NextRecord;
        var once = query with { WaitMilliseconds = 0 };
        var page = await shard.ReadAsync(once, token);
        if (page.Rows is not [{ Value: { } stored }] || FeedCodec.State(stored).Head.Sequence != query.After)
        {
            return page;
        }

        await recorded.WaitAsync(TimeSpan.FromMilliseconds(query.WaitMilliseconds), time, token)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return await shard.ReadAsync(once, token);
    }
}
