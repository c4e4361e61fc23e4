namespace Ambry.Metadata.Raft.Groups;

/// <summary>An instant on both clocks of a lease.</summary>
internal readonly record struct LeaseInstant(long Timestamp, DateTimeOffset Wall);

/// <summary>
/// Measures a lease's age, including time in which the machine did not run. The steady clock counts a suspend, but a
/// paused virtual machine may not notice until its wall clock is corrected. The clock that advanced more is therefore
/// used. A forward step of the wall clock ends a lease early, which costs one round. Immutable.
/// </summary>
/// <param name="steady">Advances while the machine is suspended.</param>
internal sealed class LeaseClock(TimeProvider steady, TimeProvider wall)
{
    public LeaseInstant Now => new(steady.GetTimestamp(), wall.GetUtcNow());

    /// <summary>Uses the machine's clocks for the system time provider, and otherwise the test's provider.</summary>
    public static LeaseClock For(TimeProvider time) =>
        new(time == TimeProvider.System && OperatingSystem.IsLinux() ? new BootTime() : time, time);

    public TimeSpan ElapsedSince(LeaseInstant instant)
    {
        var elapsed = steady.GetElapsedTime(instant.Timestamp);
        var moved = wall.GetUtcNow() - instant.Wall;
        return moved > elapsed ? moved : elapsed;
    }
}
