using System.Collections;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Looks for an item that the target takes, behind a queue that is full of failures. Without one, a long run of
/// rejected items would pass for an outage. It tries only the first unsent item of a key, which keeps the order. An
/// item that arrives is sent again in its turn. One caller at a time.
/// </summary>
internal sealed class LookAhead(FeedServices services, RunningTarget target, DeliveryQueue queue, int shard)
{
    /// <summary>A collision only leaves an item untried.</summary>
    private const int KeyBits = 1 << 21;
    private const int BucketsPerPage = 4;

    /// <summary>The time that the queue gets to drain, at first and after each success.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private BitArray? _seen;
    private FeedPosition _position = queue.Read;
    private long _since = services.Time.GetTimestamp();

    /// <summary>Tries the last item of some buckets in the next page.</summary>
    public async Task StepAsync(IFeedConsumer consumer, CancellationToken token)
    {
        if (services.Time.GetElapsedTime(_since) < Patience
            || (await services.Feed.ReadAsync(shard, _position, waits: true, token)).Records
                is not [.., var last] records)
        {
            return;
        }

        await services.Feed.CatchUpAsync(token);
        var firsts = (await consumer.SelectAsync(records, token)).Where(IsFirstOfKey).Reverse();
        _position = last.Position;
        foreach (TargetItem item in firsts.DistinctBy(one => one.Id.Bucket).Take(BucketsPerPage))
        {
            await using (item)
            {
                if ((await target.Retries.AttemptAsync(() => item.SendAsync(false, token), false, token)).HasSent)
                {
                    _since = services.Time.GetTimestamp();
                    return;
                }
            }
        }
    }

    private bool IsFirstOfKey(TargetItem item)
    {
        int bit = item.Id.GetHashCode() & (KeyBits - 1);
        bool isFirst = !(_seen ??= new BitArray(KeyBits))[bit] && !queue.HasKeyOf(item);
        _seen[bit] = true;
        return isFirst;
    }
}
