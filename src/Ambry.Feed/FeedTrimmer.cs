using Ambry.Protocol;

namespace Ambry.Feed;

/// <summary>
/// Keeps the feed within its retention and size, and its gauges current. Every gateway runs one, because a trim is safe
/// to repeat. One caller at a time.
/// </summary>
internal sealed class FeedTrimmer(FeedServices services)
{
    /// <summary>Up to 128 MiB of a shard in one run, after which the other shards have their turn.</summary>
    private const int TrimsMax = 64;

    /// <summary>Returns the number of shards that have more to trim.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        var (feed, options) = (services.Feed, services.Options);
        if (!feed.IsOn)
        {
            return 0;
        }

        int unfinished = 0;
        for (int shard = 0; shard < feed.ShardCount; shard++)
        {
            DateTimeOffset before = services.Time.GetUtcNow() - options.Retention;
            int trims = 0;
            try
            {
                while (trims < TrimsMax && await feed.TrimAsync(
                    shard, before, options.BytesMax / feed.ShardCount, token) > 0)
                {
                    trims++;
                }
            }
            catch (IOException fault)
            {
                // The other shards go on recording while this one has no leader.
                WorkerStatus.Fail(fault.Message);
            }

            unfinished += trims / TrimsMax;
        }

        await feed.DeletedBuckets.ForgetAsync(await feed.GetTailAsync(token), token);
        services.Metrics.Publish(await FeedSurvey.TakeAsync(services, token));
        return unfinished;
    }
}
