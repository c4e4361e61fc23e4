namespace Ambry.Testing.Simulation.Cluster;

/// <summary>
/// The disk of one life of a simulated node: calls take a few turns, now and then time, more while it is slow, and
/// stand still while the process does. For one thread only.
/// </summary>
internal sealed class TimedDisk(SimDisk disk, SimSite site, SimTime time, Random random) : DelayedDisk(disk)
{
    private const int TurnsMax = 3;

    /// <summary>One call in so many takes time; the others are in a cache.</summary>
    private const int TimedCallEvery = 12;

    /// <summary>On top of what every call takes.</summary>
    public TimeSpan Slowness { get; set; }

    protected override ValueTask AfterWriteAsync() => ValueTask.CompletedTask;

    protected override async ValueTask WaitAsync()
    {
        await site.Running;
        if (Slowness > TimeSpan.Zero || random.Next(TimedCallEvery) == 0)
        {
            await time.WaitAsync(Slowness + TimeSpan.FromMicroseconds(50 + random.Next(2000)));
            return;
        }

        for (int turns = random.Next(TurnsMax); turns > 0; turns--)
        {
            await Task.Yield();
        }
    }
}
