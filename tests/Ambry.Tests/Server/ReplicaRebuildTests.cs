using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Damaged replicas begin anew from their peers.</summary>
public sealed class ReplicaRebuildTests
{
    private const string Descriptor = "partitions/0/store.descriptor";
    private const string LogFolder = "partitions/0/log";

    [Theory]
    [InlineData("last record", false)]
    [InlineData("last record", true)]
    [InlineData("no log", false)]
    [InlineData("no descriptor", true)]
    [InlineData("bad descriptor", false)]
    public async Task A_damaged_replica_is_rebuilt_and_leaves_no_files_behind(string damage, bool isCoded)
    {
        await using NodesWorld world = await StartAsync(isCoded);
        await DamageAsync(world, 0, damage);
        await world.RunAsync();

        await ShouldBeWholeAsync(world, 0);
        HasAside(world, 0).ShouldBeFalse();
    }

    [Fact]
    public async Task A_replica_that_the_scrub_quarantines_is_rebuilt()
    {
        await using NodesWorld world = await StartAsync();
        int[] numbers = [.. Enumerable.Range(2, Ambry.Store.Compaction.MaintenanceStatus.DamagedMax + 1)];
        await Task.WhenAll(numbers.Select(number => world.PutFragmentsAsync(number, 0, 1, 2)));
        Array.ForEach(numbers, number => world.Damage(0, number));
        while (world.StatusOf(0, 0).IsServing)
        {
            (await PassPositionTests.StepAsync(world[0].Maintenance.Scrub[0].RunOnceAsync, world.Time)).ShouldNotBe(0);
        }

        await world.RunAsync();

        await ShouldBeWholeAsync(world, 0);
        (await world.ReadStoredAsync(0, numbers[^1])).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replicas_that_their_peers_cannot_rebuild_stay_untouched(bool isCoded)
    {
        await using NodesWorld world = await StartAsync(isCoded);
        await DamageAsync(world, 0);
        await DamageAsync(world, 1);
        await world.WipeAsync(2);
        await world.RunAsync();

        world.StatusOf(0, 0).IsDamaged.ShouldBeTrue();
        world.StatusOf(1, 0).IsDamaged.ShouldBeTrue();
    }

    [Fact]
    public async Task Two_damaged_replicas_keep_the_files_with_a_blob_that_the_third_lacks()
    {
        await using NodesWorld world = await StartAsync();
        await world.PutFragmentsAsync(2, 0, 1);
        await DamageAsync(world, 0);
        await DamageAsync(world, 1);
        await world.RunAsync();

        foreach (int node in new[] { 0, 1 })
        {
            await ShouldBeWholeAsync(world, node);
            HasAside(world, node).ShouldBeTrue();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_files_stay_until_a_silent_peer_returns(bool hasRoom)
    {
        await using NodesWorld world = await StartAsync();
        world.Crash(2);
        world.DiskOf(0, "/d0").CapacityBytes = hasRoom ? long.MaxValue : 20 << 20;
        await DamageAsync(world, 0);
        await world.RunAsync();
        world.StatusOf(0, 0).IsDamaged.ShouldBe(!hasRoom);
        HasAside(world, 0).ShouldBe(hasRoom);

        await world.StartAsync(2);
        await world.RunAsync();
        await ShouldBeWholeAsync(world, 0);
        HasAside(world, 0).ShouldBeFalse();
    }

    [Fact]
    public async Task The_store_of_another_fragment_is_not_taken_for_damage()
    {
        await using NodesWorld world = await StartAsync(isCoded: true);
        world.Crash(0);
        world.Disks[(0, "/d0")] = world.DiskOf(1, "/d0").Copy();
        await world.StartAsync(0);
        await world.RunAsync();

        world[0].Health.Faults.ShouldHaveSingleItem().ShouldContain("aside");
    }

    [Theory]
    [InlineData(Descriptor)]
    [InlineData("partitions/0/bootstrap_in_progress")]
    [InlineData("partitions/0/rolled_back")]
    public async Task A_file_that_cannot_be_examined_is_not_taken_for_damage(string file)
    {
        await using NodesWorld world = await StartAsync();
        SimDisk disk = world.DiskOf(0, "/d0");
        await world.StopAsync(0);
        disk.Unexaminable = file;
        await world.StartAsync(0);
        (world.StatusOf(0, 0).IsInSync, world.StatusOf(0, 0).IsDamaged).ShouldBe((false, false));

        disk.Unexaminable = null;
        await world.RunAsync();
        await ShouldBeWholeAsync(world, 0);
        disk.ListDirectories("").ShouldNotContain("damaged");
    }

    [Theory]
    [InlineData("0.bak", false)]
    [InlineData("0.3", true)]
    [InlineData("7", false)]
    public async Task An_unused_folder_that_cannot_be_examined_does_not_stop_the_sweep(string name, bool isListed)
    {
        await using NodesWorld world = await StartAsync();
        SimDisk disk = world.DiskOf(0, "/d0");
        await world.StopAsync(0);
        disk.CreateDirectory(disk.Unexaminable = $"partitions/{name}");
        disk.CreateDirectory("partitions/9");
        disk.Open("partitions/9/dropped", create: true).Dispose();

        await world.StartAsync(0);

        disk.ListDirectories("partitions").ShouldBe(["0", name]);
        await world.RunAsync();
        world[0].OtherGenerations.ShouldBe(isListed ? [$"/d0/partitions/{name}"] : []);
    }

    [Fact]
    public async Task A_replica_is_rebuilt_three_times_in_a_week()
    {
        await using NodesWorld world = await StartAsync();
        for (int time = 1; time <= 4; time++)
        {
            await DamageAsync(world, 0);
            await world.RunAsync();
            world.StatusOf(0, 0).IsServing.ShouldBe(time <= 3);
        }

        world[0].Health.Faults.ShouldHaveSingleItem().ShouldContain("3 times in a week; replace the disk");
        world.Time.Advance(TimeSpan.FromDays(7));
        await world.RunAsync();
        await ShouldBeWholeAsync(world, 0);
    }

    [Fact]
    public async Task A_running_rebuild_does_not_ask_the_operator_to_move_its_folder()
    {
        await using NodesWorld world = await StartAsync();
        await DamageAsync(world, 0, "last record");
        List<string> faults = [];
        world.DiskOf(0, "/d0").CallBegun = _ => faults.AddRange(world[0].Health.Faults);
        await world.RunAsync(rounds: 20);
        world.DiskOf(0, "/d0").CallBegun = null;

        faults.ShouldContain(fault => fault.Contains("closed"));
        faults.ShouldNotContain(fault => fault.Contains("stop the node"));
    }

    [Fact]
    public async Task A_rebuild_ends_wherever_the_power_is_cut()
    {
        await using NodesWorld world = await StartAsync();
        await DamageAsync(world, 0, "last record");
        SimDisk disk = world.DiskOf(0, "/d0");
        List<SimDisk> cuts = [];
        disk.CallBegun = call => cuts.Add(disk.CrashedCopy(seed: call));
        await world.RunAsync(rounds: 20);
        disk.CallBegun = null;

        cuts.Count.ShouldBeGreaterThan(50);
        foreach (SimDisk cut in cuts)
        {
            world.Crash(0);
            world.Disks[(0, "/d0")] = cut;
            await world.StartAsync(0);
            (await world.ReadStoredAsync(0, 1)).ShouldNotBe(PeerError.NotFound);
            await world.RunAsync(rounds: 20);
            await ShouldBeWholeAsync(world, 0);
        }
    }

    private static bool HasAside(NodesWorld world, int node) =>
        world.DiskOf(node, "/d0").ListFiles("damaged/0/log").Count > 0;

    private static async Task ShouldBeWholeAsync(NodesWorld world, int node)
    {
        world[node].Health.Faults.ShouldBeEmpty();
        world.StatusOf(node, 0).IsInSync.ShouldBeTrue();
        (await world.ReadStoredAsync(node, 1)).ShouldBe(PeerError.None);
    }

    private static async Task DamageAsync(NodesWorld world, int node, string damage = "no descriptor")
    {
        SimDisk disk = world.DiskOf(node, "/d0");
        if (damage == "last record")
        {
            world.Damage(node, 1);
        }

        await world.StopAsync(node);
        switch (damage)
        {
            case "no log":
                disk.Delete($"{LogFolder}/{disk.ListFiles(LogFolder).Single()}");
                break;
            case "no descriptor":
                disk.Delete(Descriptor);
                break;
            case "bad descriptor":
                disk.FlipBit(Descriptor, 20, 1);
                break;
        }

        await world.StartAsync(node);
        world.StatusOf(node, 0).IsDamaged.ShouldBeTrue();
    }

    private static async Task<NodesWorld> StartAsync(bool isCoded = false)
    {
        NodesWorld world = isCoded ? await CodedNodes.StartAsync() : new NodesWorld(partitions: 1);
        await world.StartAllAsync(isCoded ? 0 : 3);
        await world.RunAsync(rounds: 5);
        await world.PutFragmentsAsync(1, 0, 1, 2);
        await world.RunAsync();
        return world;
    }
}
