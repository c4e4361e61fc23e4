using Ambry.Configuration;
using Ambry.Disks;

namespace Ambry.Simulator.Store;

/// <summary>The first two invariants: acknowledged versions stay, and the status's tolerance is true.</summary>
internal sealed class StoreChecks(SimWorld world, StoreClients clients, StoreAdmin admin)
{
    /// <summary>Longer than an election, and than the 30 seconds for which a restarted replica does not vote.</summary>
    private const double Patience = 60;

    /// <summary>Reads everything. Call it while the clients are stopped.</summary>
    public Task<StoreContents> ReadAsync() => StoreContents.ReadAsync(world, clients.Buckets, _ => true, Patience);

    public async Task ExpectAllAsync()
    {
        StoreContents contents = await ReadAsync();
        contents.Expect(clients.Keys, clients.Keys);
        StoreRun.Demand(!contents.Unreadable.Any(), $"{string.Join(", ", contents.Unreadable)} cannot be read.");
    }

    /// <summary>Forks the disks, removes what the status allows, and reads all that was acknowledged before.</summary>
    public async Task CheckToleranceAsync()
    {
        TimeSpan asked = world.Time.Elapsed;
        if ((await admin.AskAsync())?.Tolerance is not { Disks: >= 0 } tolerance)
        {
            return;
        }

        KeyModel[] promised = [.. clients.Keys.Where(key => key.Pending is null && key.SettledAt < asked)];
        bool losesHosts = world.Shape.IsCluster && tolerance.Machines > 0 && world.Random.Next(2) == 0;

        // The status counts from the present state, so what has failed stays out too.
        bool[] areOff = [.. world.Hosts.Select(host => host.Process is null)];
        bool[] areBroken = [.. world.Drives.Select(one => one.Drive.Disk.Broken is not null)];
        await world.InForkAsync(async fork =>
        {
            List<SimHost> hosts = [.. fork.Hosts.Where((_, i) => !areOff[i])];
            var drives = fork.Drives.Where((one, i) => !areBroken[i] && hosts.Contains(one.Host)).ToList();
            for (int lost = 0; lost < (losesHosts ? tolerance.Machines : tolerance.Disks); lost++)
            {
                _ = losesHosts ? hosts.Remove(fork.Pick(hosts)) : drives.Remove(fork.Pick(drives));
            }

            fork.Drives.Except(drives).ToList().ForEach(one => one.Drive.Disk.Broken = DiskFault.Device);
            hosts.RemoveAll(host => !drives.Exists(one => one.Host == host));
            string kept = SimWorld.NamesOf(drives.Where(one => hosts.Contains(one.Host)));
            world.Run.Count("fork", $"with {kept}");
            await ReadForkAsync(fork, hosts, promised, $"The status said \"{tolerance.Text}\" With {kept},");
        });
    }

    private async Task ReadForkAsync(SimWorld fork, List<SimHost> hosts, KeyModel[] promised, string claim)
    {
        try
        {
            await Task.WhenAll(hosts.Select(host => host.StartAsync()));
        }
        catch (StartupException refusal)
        {
            StoreRun.Demand(false, $"{claim} a start is refused: {refusal.Message}");
        }

        HashSet<string> paths = [.. promised.Select(key => key.Path)];
        StoreContents contents = await StoreContents.ReadAsync(fork, clients.Buckets, paths.Contains, Patience);
        contents.Expect(promised, clients.Keys);
        string[] unreadable = [.. contents.Unreadable.Intersect(paths)];
        StoreRun.Demand(unreadable is [], $"{claim} {string.Join(", ", unreadable)} cannot be read.");
    }
}
