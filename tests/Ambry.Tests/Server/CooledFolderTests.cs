using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Partition 0 cools from the fast node 0, which has no other replica, to node 2.</summary>
public sealed class CooledFolderTests : IAsyncLifetime
{
    private const string Mount = "/d0";

    private readonly NodesWorld _world = new(nodes: 0, partitions: 0);
    private long _version;

    private static ReplicaEntry[] Leaving =>
        [On(0) with { ReplicaState = ReplicaState.Inactive }, On(1), On(2) with { Replaces = NodesWorld.IdOf(0) }];

    public async Task InitializeAsync()
    {
        Place(On(0), On(1), On(2) with { Replaces = NodesWorld.IdOf(0) });
        await _world.StartAllAsync();
        await _world.RunAsync(rounds: 10);
        (await _world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await _world.RunAsync(rounds: 10);
    }

    public async Task DisposeAsync() => await _world.DisposeAsync();

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_fast_disk_that_was_never_drained_keeps_its_folder_and_warns(bool restarts, bool isRemoved)
    {
        Place(isRemoved ? [] : [On(1), On(2)]);
        await (restarts ? RestartAsync() : _world.ApplyAsync());
        await _world.RunAsync(rounds: 2);

        _world.HasFolder(0, 0).ShouldBeTrue();
        _world[0].OtherGenerations.ShouldBe(["/d0/partitions/0"]);
        _world[0].FormerMaps.Count.ShouldBe(restarts ? 0 : 1);
    }

    [Fact]
    public async Task A_drained_folder_is_deleted_after_a_power_cut_but_not_by_the_opening()
    {
        await DrainAsync();
        Place(On(1), On(2));
        await _world.ApplyAsync(except: 0);
        await RestartAsync();
        _world.HasFolder(0, 0).ShouldBeTrue("offline commands open disks too");

        await _world.RunAsync(rounds: 1);

        _world.HasFolder(0, 0).ShouldBeFalse();
        _world[0].OtherGenerations.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_drained_folder_stays_while_no_slow_replica_answers()
    {
        await DrainAsync();
        Place(On(1), On(2));
        await _world.ApplyAsync(except: 0);
        _world.Cut.UnionWith([NodesWorld.IdOf(1), NodesWorld.IdOf(2)]);
        await RestartAsync();
        await _world.RunAsync(rounds: 30);
        _world[0].OtherGenerations.ShouldBe(["/d0/partitions/0"]);
        (await _world[0].ListStrayFoldersAsync()).ShouldBe(["/d0/partitions/0"]);

        _world.Cut.Remove(NodesWorld.IdOf(2));
        await _world.RunAsync(rounds: 10);
        _world.HasFolder(0, 0).ShouldBeFalse();
    }

    [Fact]
    public async Task A_drained_folder_stays_if_every_slow_replica_has_begun_anew()
    {
        await DrainAsync();
        Place(On(1), On(2));
        foreach (int node in (int[])[0, 1, 2])
        {
            _world.Crash(node);
        }

        _world.Wipe(1);
        _world.Wipe(2);
        await _world.StartAllAsync();
        await _world.RunAsync(rounds: 60);

        _world[0].OtherGenerations.ShouldBe(["/d0/partitions/0"]);

        // The planner removes a partition whose replicas are empty.
        Place();
        await _world.ApplyAsync();
        await _world.RunAsync(rounds: 70);
        _world[0].OtherGenerations.ShouldBe(["/d0/partitions/0"]);
    }

    [Fact]
    public async Task A_sweep_that_fails_is_repeated()
    {
        await DrainAsync();
        Place(On(1), On(2));
        await _world.ApplyAsync(except: 0);
        await RestartAsync();
        SimDisk disk = _world.DiskOf(0, Mount);
        disk.SyncFault = path => path.Contains(ReplicaFlags.Dropped, StringComparison.Ordinal) ? new("once") : null;
        await _world.RunAsync(rounds: 1);
        _world.HasFolder(0, 0).ShouldBeTrue();

        disk.SyncFault = null;
        await _world.RunAsync();
        _world.HasFolder(0, 0).ShouldBeFalse();
    }

    [Fact]
    public async Task A_drain_proves_nothing_once_the_replica_has_served_again()
    {
        await DrainAsync();
        Place(On(0), On(1));
        await _world.ApplyAsync();
        await _world.RunAsync();

        Place(On(1), On(2));
        await RestartAsync();
        await _world.RunAsync(rounds: 2);

        _world.HasFolder(0, 0).ShouldBeTrue();
    }

    [Fact]
    public async Task A_disk_that_cannot_write_the_flag_still_cools()
    {
        SimDisk disk = _world.DiskOf(0, Mount);
        disk.SyncFault = path => path.Contains(ReplicaFlags.Drained, StringComparison.Ordinal) ? new("full") : null;
        await DrainAsync();
        disk.FileExists($"partitions/0/{ReplicaFlags.Drained}").ShouldBeFalse();

        Place(On(1), On(2));
        await _world.ApplyAsync();

        _world.HasFolder(0, 0).ShouldBeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_device_error_of_the_flag_holds_the_report_back_for_a_while(bool heals)
    {
        SimDisk disk = _world.DiskOf(0, Mount);
        int tries = 0;
        disk.SyncFault = path => path.Contains(ReplicaFlags.Drained, StringComparison.Ordinal)
            ? new DiskException(DiskFault.Device, $"EIO {++tries}", null)
            : null;
        Place(Leaving);
        await _world.ApplyAsync();
        for (int round = 0; round < 40 && tries == 0; round++)
        {
            await _world.RunAsync(rounds: 1);
        }

        await _world.RunAsync(rounds: 12);
        (_world.StatusOf(0, 0).IsDrained, tries).ShouldBe((false, 3));

        disk.SyncFault = heals ? null : disk.SyncFault;
        await _world.RunAsync(rounds: 15);

        _world.StatusOf(0, 0).IsDrained.ShouldBeTrue();
        disk.FileExists($"partitions/0/{ReplicaFlags.Drained}").ShouldBe(heals);
    }

    private static ReplicaEntry On(int node) => new("localhost", NodesWorld.IdOf(node).Port, Mount);

    private async Task DrainAsync()
    {
        Place(Leaving);
        await _world.ApplyAsync();
        await _world.RunAsync();
        _world.StatusOf(0, 0).IsDrained.ShouldBeTrue();
    }

    private Task RestartAsync()
    {
        _world.Crash(0);
        return _world.StartAsync(0);
    }

    /// <param name="replicas">None for a partition that has left the map.</param>
    private void Place(params ReplicaEntry[] replicas)
    {
        DataNodeLayout[] nodes = [.. Enumerable.Range(0, 3).Select(node => new DataNodeLayout(
            "localhost", On(node).Port, "", HardwareState.Available, [new(Mount, 1L << 34, HardwareState.Available)])
        {
            IsFast = node == 0,
        })];
        PartitionState state = _version == 0 ? PartitionState.ReadWrite : PartitionState.ReadOnly;
        PartitionEntry[] partitions =
        [
            new(0, "resident", state, 32L << 20, replicas) { Cools = true },
            new(1, "cooled", PartitionState.ReadOnly, 32L << 20, [On(1), On(2)]),
        ];
        _world.Layout = new ClusterLayout(
            new HardwareLayout("c", 1, [new DatacenterLayout("d", 1, nodes)])
            {
                DiskSet = new(1) { Tiers = TierPolicy.Default },
            },
            new PartitionLayout("c", ++_version, [.. partitions.Where(one => one.Replicas.Count > 0)]));
    }
}
