using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Simulator.Store;

/// <summary>
/// The faults within the promise of a shape. Each ends before its method returns. Only one at a time loses a disk for
/// good, and the store is in sync before and after it.
/// </summary>
internal sealed class StoreFaults(SimWorld world, StoreAdmin admin, StoreChecks checks, HandleClient handles)
{
    private bool HasCopies => world.Drives.Count > 1;

    /// <summary>The faults that apply to the store as it is now, each as often as its weight.</summary>
    public IEnumerable<(string Name, int Weight, Func<Task> RunAsync)> Choices =>
    [
        ("restart", 1, RestartAsync),
        ("kill", 2, () => KillAsync([world.Pick(world.Hosts)])),
        ("power cut", 2, () => KillAsync(world.Hosts)),
        ("slow disk", 1, () => HurtDiskAsync(drive => drive.Slowness = TimeSpan.FromMilliseconds(200))),
        ("hung disk", 2, () => HurtDiskAsync(drive => drive.Hang())),
        ("failing disk", HasCopies ? 2 : 0, () => HurtDiskAsync(drive => drive.Disk.Broken = DiskFault.Device)),
        ("lost disk", HasCopies ? 3 : 0, LoseDiskAsync),
        ("hung host", world.Shape.IsCluster ? 2 : 0, HangHostAsync),
        ("partition", world.Shape.IsCluster ? 2 : 0, CutAsync),
        ("lost host", world.Shape.IsCluster ? 4 : 0, LoseHostAsync),
        ("rolled-back disk", world.Shape.IsCluster && FindPlainDrive() is not null ? 4 : 0, RollBackAsync),
    ];

    private async Task RestartAsync()
    {
        SimHost host = world.Pick(world.Hosts);
        await host.StopAsync();
        await world.WaitAsync(0, 3);
        await world.StartAsync();
    }

    private async Task KillAsync(List<SimHost> hosts)
    {
        hosts.ForEach(host => host.Kill(isPowerCut: hosts.Count == world.Hosts.Count && world.Random.Next(4) > 0));
        await (world.Serving.Any() ? ObserveAsync() : world.WaitAsync(0, 3));
        await world.StartAsync();
    }

    private Task HurtDiskAsync(Action<SimDrive> hurt)
    {
        hurt(world.Pick(world.Drives).Drive);
        return ObserveAsync();
    }

    private Task HangHostAsync()
    {
        world.Pick(world.Hosts).Process!.Clock.Pause();
        return ObserveAsync();
    }

    private Task CutAsync()
    {
        (SimHost host, bool isMutual) = (world.Pick(world.Hosts), world.Random.Next(3) > 0);
        foreach (SimHost other in world.Hosts.Where(other => other != host && world.Random.Next(5) > 0))
        {
            world.Net.Cut(host.Name, other.Name);
            world.Net.Cut(isMutual ? other.Name : host.Name, isMutual ? host.Name : other.Name);
        }

        return ObserveAsync();
    }

    /// <summary>Lets a fault last, while the operator looks at the status and sometimes relies on it.</summary>
    private async Task ObserveAsync()
    {
        await world.WaitAsync(0.1, world.Random.Next(3) == 0 ? 12 : 3);
        await (world.Random.Next(4) == 0 ? checks.CheckToleranceAsync() : admin.AskAsync());
        await world.WaitAsync(0, 2);
        world.Heal();
    }

    private async Task LoseDiskAsync()
    {
        if ((await admin.SettleAsync()).Tolerance!.Disks > 0)
        {
            await StormAsync();
            SimDrive drive = world.Pick(world.Drives).Drive;
            drive.Disk.Broken = DiskFault.Device;
            await world.WaitAsync(0, 10);
            drive.Replace();
            await admin.SettleAsync();
        }
    }

    private async Task LoseHostAsync()
    {
        if ((await admin.SettleAsync()).Tolerance!.Machines > 0)
        {
            await StormAsync();
            SimHost host = world.Pick(world.Hosts);
            host.Kill();
            host.Drives.ForEach(drive => drive.Replace());
            await world.WaitAsync(1, 10);
            await host.StartAsync();
            await admin.SettleAsync();
        }
    }

    /// <summary>Lets the replicas drift apart, so that changes rest on bare quorums when a disk is lost.</summary>
    private async Task StormAsync()
    {
        double pause = handles.Pause;
        (world.Net.StarvesReplication, world.Net.LossPercent, handles.Pause) = (true, 10, 0.1);
        await world.WaitAsync(1, world.Shape.IsCluster ? 12 : 2);
        world.Net.Heal();
        handles.Pause = pause;
    }

    /// <summary>A snapshot of a virtual disk returns. Its host restarts twice before its peers can notice.</summary>
    private async Task RollBackAsync()
    {
        if ((await admin.SettleAsync()).Tolerance!.Disks == 0 || FindPlainDrive() is not var (host, drive))
        {
            return;
        }

        SimDisk snapshot = drive.Disk.CrashedCopy(world.Random.Next());
        await world.WaitAsync(1, 4);
        host.Kill();
        (drive.Disk, world.Net.StarvesReplication) = (snapshot, true);
        await host.StartAsync();
        await world.WaitAsync(2, 5);
        await StormAsync();
        world.Net.StarvesReplication = true;
        host.Kill();
        await host.StartAsync();
        world.Net.Heal();
        await admin.SettleAsync();
    }

    /// <summary>A drive without a metadata replica, which must never be rolled back alone.</summary>
    private (SimHost Host, SimDrive Drive)? FindPlainDrive() =>
        world.Drives.FindAll(one => !one.Drive.Disk.DirectoryExists("mapping")) is [var first, ..] ? first : null;
}
