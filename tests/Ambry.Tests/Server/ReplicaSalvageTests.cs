using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Three replicas with fences. The first is salvaged from a folder with a bad file.</summary>
public sealed class ReplicaSalvageTests
{
    private const string Folder = "partitions/0";
    private const string Descriptor = "store.descriptor";
    private const string Tokens = "replica.tokens";

    [Theory]
    [InlineData(Tokens)]
    [InlineData("store.summary")]
    [InlineData("scrub.position")]
    public async Task A_derived_file_with_a_bad_inode_does_not_count_after_a_repair(string name)
    {
        await using NodesWorld world = await StartAsync();
        await StopAsync(world);
        SimDisk disk = world.DiskOf(0, "/d0");
        string path = $"{Folder}/{name}";
        byte[] stale = [1, 2, 3];
        await SalvageAsync(world, name);
        await RestartAsync(world);
        world.StatusOf(0, 0).IsInSync.ShouldBeTrue();
        (await world.GetAsync(0, 0, 1)).ShouldBe(PeerError.None);

        await StopAsync(world);
        disk.Unexaminable = null;
        disk.Overwrite(path, stale);
        disk.FileExists($"{path}.void").ShouldBeTrue();
        await RestartAsync(world);
        await PassPositionTests.StepAsync(world[0].Maintenance.Scrub[0].RunOnceAsync, world.Time);

        disk.FileExists($"{path}.void").ShouldBeFalse();
        (disk.FileExists(path) ? disk.Contents(path) : []).ShouldNotBe(stale);
    }

    [Theory]
    [InlineData(Descriptor, 1)]
    [InlineData(Descriptor, 3)]
    [InlineData(Tokens, 1)]
    [InlineData(Tokens, 3)]
    public async Task An_older_copy_serves_only_if_a_peer_has_what_it_lost(string name, int older)
    {
        await using NodesWorld world = await StartAsync();
        await StopAsync(world);
        SimDisk[] copies = [.. Enumerable.Range(0, older).Select(node => world.DiskOf(node, "/d0").Copy())];
        await RestartAsync(world);
        (await world.PutAsync(0, 0, 2)).ShouldBe(PeerError.None);
        await world.RunAsync();
        await StopAsync(world);
        foreach ((int node, SimDisk copy) in copies.Index())
        {
            world.Disks[(node, "/d0")] = copy;
        }

        await SalvageAsync(world, name);
        await RestartAsync(world);
        (await world.GetAsync(0, 0, 2)).ShouldNotBe(PeerError.NotFound);

        // A replica that its peers have outrun begins anew, and only a repair lets its folder be deleted.
        world.DiskOf(0, "/d0").Unexaminable = null;
        await world.RunAsync();
        (await world.GetAsync(0, 0, 2)).ShouldBe(older == 3 ? PeerError.NotLevel : PeerError.None);
        world[0].Health.Faults.Any(fault => fault.Contains("--accept-loss content")).ShouldBe(older == 3);
    }

    private static async Task<NodesWorld> StartAsync()
    {
        var world = new NodesWorld(partitions: 1);
        await RestartAsync(world);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync();
        return world;
    }

    private static async Task RestartAsync(NodesWorld world)
    {
        for (int node = 0; node < 3; node++)
        {
            var recorded = world.Positions.GetValueOrDefault(node)?.All ?? [];
            world.Positions[node] = new ReplicaPositions(recorded) { RefusesLoss = true };
            await world.StartAsync(node);
        }

        await world.RunAsync();
    }

    private static async Task StopAsync(NodesWorld world)
    {
        for (int node = 0; node < 3; node++)
        {
            world[node].UpdatePositions();
            await world.StopAsync(node);
        }
    }

    private static async Task SalvageAsync(NodesWorld world, string badFile)
    {
        SimDisk disk = world.DiskOf(0, "/d0");
        string path = $"{Folder}/{badFile}";
        if (badFile == Descriptor)
        {
            disk.FlipBit(path, 20, 1);
        }
        else
        {
            disk.Open(path, create: true).Dispose();
            disk.Unexaminable = path;
        }

        await new ReplicaSalvage(disk, new RandomIdSource(), world.Time)
            .RunAsync(world.ToView().ReplicasOf(NodesWorld.IdOf(0)).Single(), catchesUp: true, default);
    }
}
