namespace Ambry.Server;

/// <summary>Settings for monitoring disks and reopening stores.</summary>
public sealed class DiskHealthOptions
{
    /// <summary>A fault that no request hits is detected within this time.</summary>
    public TimeSpan ProbeInterval { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>The same in an idle process. A probe wakes a sleeping disk.</summary>
    public TimeSpan IdleProbeInterval { get; set; } = TimeSpan.FromHours(6);

    /// <summary>Replaces <see cref="ProbeLimit"/> after an idle time. A hard disk spins up within it.</summary>
    public TimeSpan SpinUpLimit { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The probe interval of an unhealthy disk; short, so that recovery is detected quickly.</summary>
    public TimeSpan ProbeIntervalWhenBad { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A probe fails once the disk has completed no call for this long. Time in the disk's queues does not count.
    /// </summary>
    public TimeSpan ProbeLimit { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The wait in a disk's read queue from which new downloads get Busy. It is long, because no other replica can
    /// serve them.
    /// </summary>
    public TimeSpan ReadBacklogMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The same for a replica with peers. After this long a router would count the node as failed.</summary>
    public TimeSpan ReadBacklogMaxWithPeers { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// This many consecutive errors of one kind of call fail the disk before its next probe. One bad sector should not
    /// fail a disk; a dead controller reaches the limit in milliseconds.
    /// </summary>
    public int ConsecutiveErrorsMax { get; set; } = 10;

    /// <summary>The initial delay before reopening a failed store. It doubles with each failure.</summary>
    public TimeSpan ReopenPauseMin { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest delay. Every reopening costs a scan of the store's newest segment.</summary>
    public TimeSpan ReopenPauseMax { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>Stores that open concurrently on one disk. A few scans keep it busy; many cause seeks.</summary>
    public int OpeningsAtOnce { get; set; } = 4;

    /// <summary>
    /// Treats the layout's capacities as upper bounds. An overcommitted disk is then logged without a warning.
    /// </summary>
    public bool CapacityIsUpperBound { get; set; }

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ProbeInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ProbeIntervalWhenBad, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ProbeLimit, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(IdleProbeInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(SpinUpLimit, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReadBacklogMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReadBacklogMaxWithPeers, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(ConsecutiveErrorsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReopenPauseMin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(ReopenPauseMax, ReopenPauseMin);
        ArgumentOutOfRangeException.ThrowIfLessThan(OpeningsAtOnce, 1);
    }
}
