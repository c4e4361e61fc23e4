using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>The hosts of one store, their network and their time. A fork is a world of its own.</summary>
internal sealed class SimWorld
{
    /// <summary>How far a host's clock may be ahead.</summary>
    public static readonly TimeSpan SkewMax = TimeSpan.FromMilliseconds(10);

    private TimeSpan _skipped;

    private SimWorld(StoreRun run, StoreShape shape, SimTime time, Random random)
    {
        (Run, Shape, Time, Random) = (run, shape, time, random);
        Net = new SimNet(time, new Random(random.Next()));
    }

    public StoreRun Run { get; }

    public StoreShape Shape { get; }

    public SimTime Time { get; }

    public Random Random { get; }

    public SimNet Net { get; }

    public List<SimHost> Hosts { get; } = [];

    /// <summary>Every host has it mounted.</summary>
    public SimDrive Share { get; } = new(FullBackups.Share, isFast: false);

    /// <summary>The time that has passed, without the leaps.</summary>
    public TimeSpan Simulated => Time.Elapsed - _skipped;

    public IEnumerable<SimProcess> Serving =>
        Hosts.Select(host => host.Process).OfType<SimProcess>().Where(process => process.IsServing);

    public List<(SimHost Host, SimDrive Drive)> Drives =>
        [.. Hosts.SelectMany(host => host.Drives, (host, drive) => (host, drive))];

    /// <summary>A world with empty disks, in which nothing runs yet.</summary>
    public static SimWorld Create(StoreRun run, StoreShape shape, SimTime time, Random random)
    {
        var world = new SimWorld(run, shape, time, random);
        for (int number = 1; number <= shape.Hosts; number++)
        {
            var skew = TimeSpan.FromMilliseconds(random.Next(SkewMax.Milliseconds));
            var host = new SimHost(world, $"host{number}", skew);
            host.Drives.AddRange(Enumerable.Range(1, shape.Disks).Select(i => new SimDrive($"/data{i}", false)));
            host.Drives.AddRange(Enumerable.Range(1, shape.FastDisks).Select(i => new SimDrive($"/ssd{i}", true)
            {
                ForeignBytes = shape.IsCrowded ? SimDrive.CapacityBytes * 2 / 3 : 0,
            }));
            world.Hosts.Add(host);
        }

        return world;
    }

    public static string NamesOf(IEnumerable<(SimHost Host, SimDrive Drive)> drives) =>
        string.Join(' ', drives.Select(one => one.Host.Name + one.Drive.Path));

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public Task WaitAsync(double seconds) => Time.WaitAsync(TimeSpan.FromSeconds(seconds));

    /// <summary>Waits for a random time within the bounds.</summary>
    public Task WaitAsync(double leastSeconds, double mostSeconds) =>
        WaitAsync(leastSeconds + (Random.NextDouble() * (mostSeconds - leastSeconds)));

    /// <inheritdoc cref="SimTime.Leap"/>
    public void Leap(TimeSpan span)
    {
        _skipped += span;
        Time.Leap(span);
    }

    /// <summary>The first start.</summary>
    public async Task FormAsync()
    {
        if (Shape.IsCluster)
        {
            var seed = SimHost.Form(this);
            await Task.WhenAll(Hosts.Select(host => host.JoinAsync(seed)));
        }

        await StartAsync();
    }

    /// <summary>Starts the hosts that are off.</summary>
    public Task StartAsync() => Task.WhenAll(Hosts.Where(host => host.Process is null).Select(h => h.StartAsync()));

    /// <summary>Ends every fault that loses nothing, except that it starts no host.</summary>
    public void Heal()
    {
        Net.Heal();
        Drives.ForEach(one => one.Drive.Heal());
        Hosts.ForEach(host => host.Process?.Clock.Resume());
    }

    /// <summary>Runs a check on what a power cut would leave now. This world stands still meanwhile.</summary>
    public Task InForkAsync(Func<SimWorld, Task> check)
    {
        var fork = new SimWorld(Run, Shape, new SimTime(Time.GetUtcNow()), new Random(Random.Next()));
        foreach (SimHost host in Hosts)
        {
            var copy = new SimHost(fork, host.Name, host.Skew);
            copy.Drives.AddRange(host.Drives.Select(drive => new SimDrive(drive.Path, drive.IsFast)
            {
                Disk = drive.Disk.CrashedCopy(Random.Next()),
                ForeignBytes = drive.ForeignBytes,
            }));
            fork.Hosts.Add(copy);
        }

        return InAsync(fork, check);
    }

    /// <summary>Runs a check on a new store, which has only the share in common with this one.</summary>
    public Task InNewStoreAsync(Func<SimWorld, Task> check)
    {
        var random = new Random(Random.Next());

        // The other shapes take up to ten times as long.
        StoreShape shape = random.Next(10) == 0
            ? StoreShape.Of(random)
            : new(Hosts: 1, Disks: 1, FastDisks: 0, Parity: null, random.Next(1, 3), HasUndo: true);
        return InAsync(Create(Run, shape, new SimTime(Time.GetUtcNow()), random), async other =>
        {
            await other.FormAsync();
            await check(other);
        });
    }

    private async Task InAsync(SimWorld fork, Func<SimWorld, Task> check)
    {
        fork.Share.Disk = Share.Disk.CrashedCopy(fork.Random.Next());

        // What is ready now still belongs to this world, and must not see the fork's time.
        Run.Loop.Time = fork.Time;
        await fork.WaitAsync(0.001);
        await check(fork);
        fork.Hosts.ForEach(host => host.Kill());
        Run.Simulated += fork.Time.Elapsed;
        Run.Loop.Time = Time;
    }
}
