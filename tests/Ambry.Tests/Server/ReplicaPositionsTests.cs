using Ambry.Log;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A recorded position misses a lost replica, and never one that a power cut stopped.</summary>
public sealed class ReplicaPositionsTests
{
    private readonly ReplicaPositions _positions = new([]);

    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    public async Task A_power_cut_takes_no_replica_behind_its_position(DurabilityMode mode)
    {
        var options = new StorageNodeOptions { DurabilityMode = mode };
        await using var world = new DiskWorld(1, 1) { Positions = _positions, Options = options };
        await world.OpenAsync();
        for (int seed = 0; seed < 10; seed++)
        {
            (await world.PutAsync(0, seed)).ShouldBe(PeerError.None);
            world.Node.UpdatePositions();
            SimDisk cut = world.Disks[0].CrashedCopy(seed);

            await using var restarted = new DiskWorld(1, 1) { Positions = new ReplicaPositions(_positions.All) };
            restarted.Replace(0, cut);
            await restarted.OpenAsync();

            restarted.Node.Health.Faults.ShouldBeEmpty($"seed {seed}");
        }
    }

    [Fact]
    public async Task A_disk_that_comes_late_and_empty_gets_no_new_replica_in_place_of_the_only_copy()
    {
        await using (var before = new DiskWorld(1, 1) { Positions = _positions })
        {
            await before.OpenAsync();
            before.Node.UpdatePositions();
        }

        await using var world = new DiskWorld(1, 1) { Positions = _positions, Unopenable = "/d0" };
        await world.OpenAsync();
        world.Node.UpdatePositions();
        world.Unopenable = null;
        await world.RunAsync(0);

        world.Node.Replicas.Single().IsDamaged.ShouldBeTrue();
        world.Node.Health.IsReady.ShouldBeFalse();
        world.Disks[0].ListDirectories("").ShouldBeEmpty();
    }
}
