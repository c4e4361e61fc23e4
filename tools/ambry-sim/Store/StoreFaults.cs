using Ambry.Admin.Api;
using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Simulator.Store;

/// <summary>
/// The faults within the promise of a shape. Each ends before its method returns. Only one at a time loses a disk for
/// good, and the store is in sync before and after it.
/// </summary>
internal sealed class StoreFaults(
    SimWorld world, StoreAdmin admin, StoreClients clients, StoreChecks checks, HandleClient handles)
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
        ("long absence", world.Drives.Count > 3 ? 1 : 0, AbandonDiskAsync),
        ("loss after a delete", HasCopies ? 1 : 0, () => checks.CheckDeleteAsync(world.Pick(world.Drives).Drive)),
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
        hosts.ForEach(host => host.Kill(isPowerCut: world.Random.Next(hosts.Count == world.Hosts.Count ? 4 : 2) > 0));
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
            (SimHost host, SimDrive drive) = world.Pick(world.Drives);
            await StormAsync(host);
            drive.Disk.Broken = DiskFault.Device;
            world.Net.Heal();
            await world.WaitAsync(0, 10);
            drive.Replace();
            await SettleAsync();

            // Only a start adds an empty disk in the place of a retired one.
            if (host.HasRetired(drive))
            {
                await host.StopAsync();
                await world.StartAsync();
                await SettleAsync();
            }
        }
    }

    /// <summary>A disk stays away until a spare one has its metadata replica, and returns with its old files.</summary>
    private async Task AbandonDiskAsync()
    {
        StatusSummary before = await admin.SettleAsync();
        IReadOnlyList<ShardMemberReport> members = before.Metadata!.Shards[0].Members;
        string name = world.Pick(members).Node;
        int disks = before.Nodes.Count(node => node.Report!.Replicas.Count > 0);
        if (before.Tolerance!.Disks == 0 || members.Count >= disks)
        {
            return;
        }

        NodeSummary own = before.Nodes.First(node => node.Name == name);
        SimHost host = world.Hosts.Find(one => one.Name == name.Split(':')[0]) ?? world.Hosts[0];
        SimDrive drive = host.Drives.First(one => one.Path == own.Folder);
        await Task.WhenAll(clients.StopAsync(), handles.StopAsync());
        drive.Disk.Broken = DiskFault.Device;
        await world.WaitAsync(600);
        await admin.UntilAsync(status => status.Metadata is not null && !IsMember(status), "replace a dead member");
        world.Run.Count("replaced member");
        clients.Start();
        await world.WaitAsync(1, 3);
        world.Heal();
        await SettleAsync();

        bool IsMember(StatusSummary status) =>
            status.Metadata!.Shards.Any(shard => shard.Members.Any(member => member.Node == name));
    }

    private async Task LoseHostAsync()
    {
        if ((await admin.SettleAsync()).Tolerance!.Machines > 0)
        {
            SimHost host = world.Pick(world.Hosts);
            await StormAsync(host);
            host.Kill();
            host.Drives.ForEach(drive => drive.Replace());
            world.Net.Heal();
            await world.WaitAsync(1, 10);
            await host.StartAsync();
            await SettleAsync();
        }
    }

    /// <summary>Lets the replicas drift apart, so that changes rest on bare quorums that include one host.</summary>
    private async Task StormAsync(SimHost sheltered)
    {
        double pause = handles.Pause;
        await handles.StopAsync();
        await handles.FillAsync();
        (world.Net.StarvesReplication, world.Net.Sheltered, handles.Pause) = (true, sheltered.Name, 0.2);
        handles.Start();
        await world.WaitAsync(0.5, 3);
        await handles.StopAsync();
        handles.Pause = pause;
    }

    /// <summary>The next change of a blob would hide that its last one is lost.</summary>
    private async Task SettleAsync()
    {
        await admin.SettleAsync();
        await checks.ExpectEqualCopiesAsync();
        await handles.CheckAsync();
    }

    /// <summary>A snapshot of a virtual disk returns. Its host restarts twice before its peers can notice.</summary>
    private async Task RollBackAsync()
    {
        if ((await admin.SettleAsync()).Tolerance!.Disks == 0 || FindPlainDrive() is not var (host, drive))
        {
            return;
        }

        SimDisk snapshot = drive.Disk.CrashedCopy(world.Random.Next());
        await handles.FillAsync();
        await world.WaitAsync(1, 4);
        await admin.SettleAsync();
        host.Kill();
        (drive.Disk, world.Net.StarvesReplication) = (snapshot, true);
        await host.StartAsync();
        await StormAsync(host);
        host.Kill();
        await host.StartAsync();
        world.Net.Heal();
        await SettleAsync();
    }

    /// <summary>A drive without a metadata replica, which must never be rolled back alone.</summary>
    private (SimHost Host, SimDrive Drive)? FindPlainDrive() =>
        world.Drives.FindAll(one => !one.Drive.Disk.DirectoryExists("mapping")) is [var first, ..] ? first : null;
}
