namespace Ambry.Metadata.Raft.Groups;

/// <summary>An instant on both clocks of a lease.</summary>
internal readonly record struct LeaseInstant(long Timestamp, DateTimeOffset Wall);

/// <summary>
/// Measures how old a lease is, also over a time in which the machine did not run. A suspended machine counts it by
/// itself; a virtual machine that was paused may not notice, until its wall clock is set right. So of the two clocks
/// the one that moved more is believed: a wall clock that is set forward ends a lease early, which costs one round.
/// Immutable.
/// </summary>
/// <param name="steady">Goes on while the machine is suspended.</param>
internal sealed class LeaseClock(TimeProvider steady, TimeProvider wall)
{
    public LeaseInstant Now => new(steady.GetTimestamp(), wall.GetUtcNow());

    /// <summary>The machine's own clocks for the system's time, else what the test has.</summary>
    public static LeaseClock For(TimeProvider time) =>
        new(time == TimeProvider.System && OperatingSystem.IsLinux() ? new BootTime() : time, time);

    public TimeSpan ElapsedSince(LeaseInstant instant)
    {
        var elapsed = steady.GetElapsedTime(instant.Timestamp);
        var moved = wall.GetUtcNow() - instant.Wall;
        return moved > elapsed ? moved : elapsed;
    }
}
