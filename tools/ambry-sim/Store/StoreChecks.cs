using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Router;

namespace Ambry.Simulator.Store;

/// <summary>The first two invariants: acknowledged versions stay, and the status's tolerance is true.</summary>
internal sealed class StoreChecks(SimWorld world, StoreClients clients, HandleClient handles, StoreAdmin admin)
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

    /// <summary>Demands that the copies of each replicated partition hold the same blobs.</summary>
    public async Task ExpectEqualCopiesAsync()
    {
        string? difference = null;
        for (int tries = 0; tries < 10 && (difference = await FindDifferenceAsync()) is not null; tries++)
        {
            await world.WaitAsync(5);
        }

        StoreRun.Demand(difference is null, $"The replicas stay different: {difference}");
    }

    /// <summary>If the status lets a disk fail, a blob stays deleted although that disk dies at the answer.</summary>
    public async Task CheckDeleteAsync(SimDrive lost)
    {
        if ((await admin.AskAsync())?.Tolerance is not { Disks: > 0 } || await handles.TryDeleteAsync() is not { } id)
        {
            return;
        }

        int place = world.Drives.FindIndex(one => one.Drive == lost);
        world.Run.Count("fork after a delete", $"without {SimWorld.NamesOf([world.Drives[place]])}");
        bool[] areRetired = [.. world.Drives.Select(one => one.Host.HasRetired(one.Drive))];
        await world.InForkAsync(async fork =>
        {
            fork.Drives[place].Drive.Disk.Broken = DiskFault.Device;
            await Task.WhenAll(fork.Drives.Where((one, i) => one.Drive.Disk.Broken is null && !areRetired[i])
                .Select(one => one.Host).Distinct().Select(host => host.StartAsync()));
            await fork.WaitAsync(5);
            var reader = new HandleClient(fork);
            for (int tries = 0; await reader.FindAsync(id) is var found and not RouterError.NotFound; tries++)
            {
                // During a conversion the fragments may supply a blob, but never decide an error.
                if (found == RouterError.Unavailable && tries > 1 && fork.Serving.First().Node!.Maps.Live.Current
                    .FindPartition(id.Partition) is { IsConverting: true, ServesFragments: false })
                {
                    return;
                }

                StoreRun.Demand(
                    tries < 15, $"The blob {id} was deleted, and its read ends with {found} after the loss of a disk.");
                await fork.WaitAsync(4);
            }
        });
    }

    /// <summary>Forks the disks, removes what the status allows, and reads all that was acknowledged before.</summary>
    public async Task CheckToleranceAsync()
    {
        TimeSpan asked;
        int members;
        StatusSummary? status;

        // A retirement may take a metadata replica away while the status is collected, and so lower the tolerance.
        do
        {
            (asked, members) = (world.Time.Elapsed, CountMembers());
            status = await admin.AskAsync();
        }
        while (CountMembers() < members);

        if (status?.Tolerance is not { Disks: >= 0 } tolerance)
        {
            return;
        }

        KeyModel[] promised = [.. clients.Keys.Where(key => key.Pending is null && key.SettledAt < asked)];
        bool losesHosts = world.Shape.IsCluster && tolerance.Machines > 0 && world.Random.Next(2) == 0;

        // The status counts from the present state, so what has failed stays out too.
        bool[] areOff = [.. world.Hosts.Select(host => host.Process is null)];
        bool[] areBroken = [.. world.Drives.Select(one => one.Drive.Disk.Broken is not null)];
        bool[] areRetired = [.. world.Drives.Select(one => one.Host.HasRetired(one.Drive))];
        await world.InForkAsync(async fork =>
        {
            List<SimHost> hosts = [.. fork.Hosts.Where((_, i) => !areOff[i])];
            var drives = fork.Drives.Where((one, i) => !areBroken[i] && hosts.Contains(one.Host)).ToList();
            for (int lost = 0; lost < (losesHosts ? tolerance.Machines : tolerance.Disks); lost++)
            {
                _ = losesHosts ? hosts.Remove(fork.Pick(hosts)) : drives.Remove(fork.Pick(drives));
            }

            fork.Drives.Except(drives).ToList().ForEach(one => one.Drive.Disk.Broken = DiskFault.Device);

            // A machine that keeps only a retired disk is lost.
            var used = drives.Except(fork.Drives.Where((_, i) => areRetired[i])).ToList();
            hosts.RemoveAll(host => !used.Exists(one => one.Host == host));
            string kept = SimWorld.NamesOf(drives.Where(one => hosts.Contains(one.Host)));
            world.Run.Count("fork", $"with {kept}");
            await ReadForkAsync(fork, hosts, promised, $"The status said \"{tolerance.Text}\" With {kept},");
        });
    }

    private int CountMembers() => world.Serving.Max(process => process.Node!.Disks?.Roster.Members.Count) ?? 0;

    private async Task<string?> FindDifferenceAsync()
    {
        var copies = (await ReplicaIndex.ListAsync(world)).FindAll(replica => replica.IsCopy);
        return (from replica in copies
                from other in copies
                where other.Partition == replica.Partition
                from blob in replica.Live.Except(other.Live)
                where !clients.IsRunning || blob.Account == HandleClient.Account
                select $"not all copies have {blob}").FirstOrDefault();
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
