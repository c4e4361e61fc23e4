namespace Ambry.Testing.Metadata;

public static class ElectionTimeouts
{
    /// <summary>
    /// Shortens a long timeout on a machine that has just started. DotNext refuses votes for one timeout after the last
    /// heartbeat, and counts the start of the monotonic clock as one.
    /// </summary>
    public static TimeSpan AtMost(TimeSpan wanted) =>
        TimeSpan.FromTicks(Math.Min(wanted.Ticks, TimeProvider.System.GetElapsedTime(0).Ticks / 2));
}
