using Ambry.Metadata.Feed;
using Ambry.Protocol;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Decides whether another process still has a reader. A suspended lease lasts until work has waited for half a lease,
/// because a living worker renews it within a second of any work. One caller at a time.
/// </summary>
internal sealed class LeaseWatch(TimeProvider time, TimeSpan lease)
{
    /// <summary>Replication scans its buckets daily, which no change announces.</summary>
    private static readonly TimeSpan SuspensionMax = TimeSpan.FromHours(25);

    private (ulong System, long At)? _held;
    private long? _workSince;

    /// <param name="system">The position of the newest change of a bucket or a setting.</param>
    /// <param name="hasRecords">Whether records follow a suspended reader.</param>
    public bool IsHeld(FeedReader? reader, ulong system, bool hasRecords)
    {
        if (reader?.LeaseEnd != FeedReader.Suspended)
        {
            (_held, _workSince) = ((system, time.GetTimestamp()), null);
            return Leases.IsHeld(reader?.LeaseEnd, lease, time.GetUtcNow());
        }

        // A process that has just started cannot know what has changed since the suspension.
        if (hasRecords || _held is not { } held || held.System != system
            || time.GetElapsedTime(held.At) >= SuspensionMax)
        {
            _workSince ??= time.GetTimestamp();
        }

        return _workSince is not { } since || time.GetElapsedTime(since) < lease / 2;
    }
}
