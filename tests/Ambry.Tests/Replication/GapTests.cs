using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Testing;
using Ambry.Testing.Replication;
using Shouldly;
using Xunit;
using static Ambry.Tests.Replication.ReplicationKit;

namespace Ambry.Tests.Replication;

/// <summary>What cannot be taken over from a peer is waited for, and never forgotten.</summary>
public class GapTests
{
    private const int Length = 5000;

    [Fact]
    public async Task A_disk_that_cannot_be_read_for_a_while_costs_nothing()
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape { NodesPerDataCenter = 2 });
        for (int number = 1; number <= 9; number++)
        {
            await PutAsync(world, 0, number, Length);
        }

        world[0].Disk.ReadFault = path => path.Contains("/log/", StringComparison.Ordinal)
            ? new DiskException(DiskFault.Device, "EIO", null)
            : null;
        await world.RunAsync(TimeSpan.FromSeconds(20));

        world[1].Engine.Gaps.ShouldBeEmpty("a read error says nothing about the bytes");
        world[1].Engine.IsInSync(P0).ShouldBeFalse();
        world[1].Engine.Lags.Single().LastError.ShouldBe(PeerError.DiskUnavailable);

        world[0].Disk.ReadFault = null;
        await world.RunAsync(TimeSpan.FromSeconds(40));
        for (int number = 1; number <= 9; number++)
        {
            await ShouldHoldAsync(world, 1, number, Length);
        }

        world[1].Engine.IsInSync(P0).ShouldBeTrue();
    }

    [Fact]
    public async Task A_bad_sector_becomes_a_gap_and_holds_up_nothing_else_for_good()
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape { NodesPerDataCenter = 2 });
        await PutAsync(world, 0, 1, Length);
        await PutAsync(world, 0, 2, Length);
        (string path, int at) = Find(world[0].Disk, 1);
        world[0].Disk.BadSector = (path, at, at + 512);

        await world.RunAsync(world[1].Options.UnreadPatience - TimeSpan.FromSeconds(10));
        world[1].Engine.Gaps.ShouldBeEmpty();
        await world.RunAsync(TimeSpan.FromSeconds(60));

        await ShouldHoldAsync(world, 1, 2, Length);
        ReplicaGap gap = world[1].Engine.Gaps.ShouldHaveSingleItem();
        (gap.Id, gap.Source, gap.Error, gap.SizeBytes)
            .ShouldBe((Id(1), world[0].Id, PeerError.DiskUnavailable, Length));
        world[1].Engine.MayLack(Id(1)).ShouldBeTrue();
        world[1].Engine.MayLack(Id(3)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_gap_outlives_the_process_and_is_closed_when_a_replica_has_the_blob_whole(bool isPowerCut)
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape { NodesPerDataCenter = 2 });
        await PutAsync(world, 0, 1, Length);
        await PutAsync(world, 0, 2, Length);
        (string path, int at) = Find(world[0].Disk, 1);
        world[0].Disk.FlipBit(path, at, 3);
        await world.RunAsync(TimeSpan.FromSeconds(40));
        world[1].Engine.Gaps.ShouldHaveSingleItem().Error.ShouldBe(PeerError.Corrupt);
        world[1].Engine.Lags.Single().Durable.Lsn.ShouldBe(2);

        await (isPowerCut ? world[1].CutPowerAsync(1) : world[1].KillAsync());
        await world[1].StartAsync();
        world[1].Engine.MayLack(Id(9)).ShouldBeTrue("nobody has read what is missing here");
        await world.RunAsync(TimeSpan.FromSeconds(1));

        world[1].Engine.Gaps.ShouldHaveSingleItem().Id.ShouldBe(Id(1));
        (world[1].Engine.MayLack(Id(1)), world[1].Engine.MayLack(Id(9))).ShouldBe((true, false));

        // The bit flips back: no new record tells of it.
        world[0].Disk.FlipBit(path, at, 3);
        await world.RunAsync(TimeSpan.FromMinutes(2));
        await ShouldHoldAsync(world, 1, 1, Length);
        world[1].Engine.Gaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_source_of_a_gap_keeps_its_tombstones_until_the_operator_gives_the_blob_up()
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape { NodesPerDataCenter = 2 });
        await PutAsync(world, 0, 1, Length);
        await PutAsync(world, 0, 2, Length);
        (string path, int at) = Find(world[0].Disk, 2);
        world[0].Disk.FlipBit(path, at, 3);
        await PutAsync(world, 0, 3, Length);
        await world.RunAsync(TimeSpan.FromSeconds(40));
        world[0].Engine.FloorOf(P0).ShouldBe(1);

        (await world[1].Engine.GiveUpAsync(Id(7), NoToken)).ShouldBeFalse();
        (await world[1].Engine.GiveUpAsync(Id(2), NoToken)).ShouldBeTrue();
        await world[1].KillAsync();
        await world[1].StartAsync();
        await world.RunAsync(TimeSpan.FromSeconds(10));

        world[1].Engine.Gaps.ShouldBeEmpty();
        world[0].Engine.FloorOf(P0).ShouldBe(3);
    }

    [Fact]
    public async Task A_deletion_closes_a_gap()
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape { NodesPerDataCenter = 2 });
        await PutAsync(world, 0, 1, Length);
        (string path, int at) = Find(world[0].Disk, 1);
        world[0].Disk.FlipBit(path, at, 3);
        await world.RunAsync(TimeSpan.FromSeconds(10));
        world[1].Engine.Gaps.Count.ShouldBe(1);

        (await DeleteAsync(world, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(TimeSpan.FromSeconds(5));

        world[1].Engine.Gaps.ShouldBeEmpty();
        (await ErrorOfAsync(world, 1, 1)).ShouldBe(PeerError.Deleted);
    }

    private static (string Path, int At) Find(SimDisk disk, int number)
    {
        string path = $"disk0/0/log/{disk.ListFiles("disk0/0/log").Single()}";
        int at = disk.Contents(path).AsSpan().IndexOf(Content(number, Length));
        at.ShouldBeGreaterThan(0);
        return (path, at);
    }
}
