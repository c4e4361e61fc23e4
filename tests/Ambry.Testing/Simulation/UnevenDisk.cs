namespace Ambry.Testing.Simulation;

/// <summary>
/// A simulated disk whose calls take uneven time: each lets a few other continuations run before and after it, as many
/// as the seed says. So what the calls order is all that is ordered. For one thread only.
/// </summary>
public sealed class UnevenDisk(SimDisk disk, Random random) : DelayedDisk(disk)
{
    private const int TurnsMax = 4;

    protected override async ValueTask WaitAsync()
    {
        for (int turns = random.Next(TurnsMax); turns > 0; turns--)
        {
            await Task.Yield();
        }
    }
}
