using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store.Compaction;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A full disk keeps the room that it needs to become empty again.</summary>
public sealed class DiskReserveTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_replica_waits_for_room(bool isAddedAtStart)
    {
        await using NodesWorld world = await FillAsync();
        SimDisk disk = world.DiskOf(0, "/d0");
        long free = disk.FreeBytes;
        await (isAddedAtStart ? world.StopAsync(0) : Task.CompletedTask);
        world.Put(0, 0);
        await (isAddedAtStart ? world.StartAsync(0) : world.ApplyAsync());
        await world.RunAsync(rounds: 300);
        disk.FreeBytes.ShouldBeGreaterThan(free - (1 << 20));

        disk.CapacityBytes *= 2;
        await world.RunAsync(rounds: 10);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_disk_whose_last_byte_another_writer_took_opens_and_compacts(bool restarts)
    {
        await using NodesWorld world = await FillAsync();
        await world[0].TryCompactAsync(null, default);
        TakeAllSpace(world.DiskOf(0, "/d0"));
        if (restarts)
        {
            world.Disks[(0, "/d0")] = world.DiskOf(0, "/d0").Kill();
            (world.DiskOf(0, "/d0").KeepsReservations, world.DiskOf(0, "/d0").CapacityBytes) = (true, 44 << 20);
            await world.StartAsync(0);
        }

        (await world.GetAsync(0, 1, 100)).ShouldBe(PeerError.None);
        for (int number = 1; number < 13; number++)
        {
            (await world.DeleteAsync(0, 1, number)).ShouldBe(PeerError.None);
        }

        world.Time.Advance(TimeSpan.FromDays(8));
        (await world[0].TryCompactAsync(null, default)).ShouldNotBeNull().BytesFreed.ShouldBeGreaterThan(5 << 20);
    }

    [Fact]
    public async Task A_disk_without_a_free_byte_or_a_reserve_opens_for_reads()
    {
        await using NodesWorld world = await FillAsync();
        TakeAllSpace(world.DiskOf(0, "/d0"));
        await world.StopAsync(0);
        await world.StartAsync(0);

        (await world.GetAsync(0, 1, 100)).ShouldBe(PeerError.None, world.StatusOf(0, 1).Reason);
    }

    private static void TakeAllSpace(SimDisk disk)
    {
        using IDiskFile filler = disk.Open("filler", create: true);
        filler.Preallocate(disk.FreeBytes);
        disk.FreeBytes.ShouldBe(0);
    }

    private static async Task<NodesWorld> FillAsync()
    {
        var world = new NodesWorld(nodes: 0, partitions: 0);
        world.Options.Maintenance.CompactionRate = ThrottleOptions.Fixed(0);
        world.Put(1, 0);
        (world.DiskOf(0, "/d0").KeepsReservations, world.DiskOf(0, "/d0").CapacityBytes) = (true, 44 << 20);
        await world.StartAsync(0);
        (await world.PutAsync(0, 1, 100)).ShouldBe(PeerError.None);
        for (int number = 0; number <= 14; number++)
        {
            (await world.PutLargeAsync(0, 1, number) == PeerError.None).ShouldBe(number < 14);
        }

        return world;
    }
}
