using Ambry.Metadata.Raft.Groups;

namespace Ambry.Testing.Metadata;

public static class ElectionTimeouts
{
    /// <summary>
    /// Returns a timeout that outlasts a test's limit, once the machine has run for that long. DotNext refuses votes
    /// for one timeout after the last heartbeat, and counts the start of the monotonic clock as one.
    /// </summary>
    public static async Task<TimeSpan> OutlastAsync(TimeSpan limit)
    {
        TimeSpan timeout = 2 * limit;
        while (TimeProvider.System.GetElapsedTime(0) <= RaftTiming.For(timeout).ElectionMax)
        {
            await Pauses.ForAsync(1000);
        }

        return timeout;
    }
}
