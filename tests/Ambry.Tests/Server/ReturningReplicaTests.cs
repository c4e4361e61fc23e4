using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Store.Compaction;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>
/// Replicas whose disk does not read, or comes back with what it held earlier; and what an earlier replica left.
/// </summary>
public class ReturningReplicaTests
{
    /// <summary>The last replica with the data leaves while its disk fails for a while.</summary>
    [Fact]
    public async Task A_replica_whose_disk_cannot_be_read_leaves_only_when_the_new_one_has_everything()
    {
        await using var world = new NodesWorld(nodes: 1, partitions: 1);
        world.Put(1, 1);
        await world.StartAllAsync(nodes: 2);
        await world.RunAsync(rounds: 3);
        for (int number = 0; number < 20; number++)
        {
            (await world.PutAsync(0, 0, number)).ShouldBe(PeerError.None);
        }

        world.DiskOf(0, "/d0").ReadFault = path => path.Contains("/log/", StringComparison.Ordinal)
            ? new DiskException(DiskFault.Device, "EIO", null)
            : null;
        world.Put(0, 1, replaces: 0);
        await world.ApplyAsync();
        await world.RunAsync(rounds: 20);
        world.StatusOf(1, 0).IsInSync.ShouldBeFalse();

        // An operator in a hurry: it leaves too soon, and must not go.
        world.Put(0, 0, ReplicaState.Inactive);
        await world.ApplyAsync();
        await world.RunAsync(rounds: 20);
        world.StatusOf(0, 0).IsDrained.ShouldBeFalse();

        world.DiskOf(0, "/d0").ReadFault = null;
        await world.RunAsync(rounds: 120);
        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
        world.StatusOf(0, 0).IsDrained.ShouldBeTrue();
        for (int number = 0; number < 20; number++)
        {
            (await world.GetAsync(1, 0, number)).ShouldBe(PeerError.None);
        }
    }

    [Fact]
    public async Task A_replica_that_passed_a_blob_over_does_not_say_that_it_does_not_exist()
    {
        await using NodesWorld world = await LevelAsync(partitions: 1);
        world.Cut.Add(NodesWorld.IdOf(1));
        world.Cut.Add(NodesWorld.IdOf(2));
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        SimDisk disk = world.DiskOf(0, "/d0");
        string path = $"partitions/0/log/{disk.ListFiles("partitions/0/log").First(f => f.EndsWith(".log"))}";
        int at = disk.Contents(path).AsSpan().IndexOf(NodesWorld.Content(1));
        disk.FlipBit(path, at, 1);
        world.Cut.Clear();
        await world.RunAsync(rounds: 90);

        (await world.GetAsync(0, 0, 1)).ShouldBe(PeerError.Corrupt);
        (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.NotLevel);
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.NotFound);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Standby, "one blob stops no writes");
        (world.StatusOf(1, 0).IsInSync, world.StatusOf(1, 0).Gaps.Count).ShouldBe((false, 1));
        world.Put(0, 0, ReplicaState.Inactive);
        await world.ApplyAsync();
        await world.RunAsync(rounds: 90);
        world.StatusOf(0, 0).IsDrained.ShouldBeFalse("only it could still have the blob");

        (await world[1].GiveUpAsync(NodesWorld.Blob(0, 1), default)).ShouldBe(PeerError.None);
        (await world[1].GiveUpAsync(NodesWorld.Blob(0, 1), default)).ShouldBe(PeerError.NotFound);
        (await world[2].GiveUpAsync(NodesWorld.Blob(0, 1), default)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 30);
        world.StatusOf(0, 0).IsDrained.ShouldBeTrue();
    }

    /// <summary>
    /// The node does not see how the layout takes its replica away, or not how it gives it another one.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_was_down_when_a_move_began_does_not_open_what_an_earlier_replica_left(bool sawItGo)
    {
        await using NodesWorld world = await LevelAsync();
        (await world.PutAsync(2, 0, 1)).ShouldBe(PeerError.None);
        (await world.PutAsync(0, 0, 2)).ShouldBe(PeerError.None);
        if (sawItGo)
        {
            world.Remove(0, 2);
            await world.ApplyAsync();
        }

        world.Crash(2);
        world.HasFolder(2, 0).ShouldBeTrue();
        world.Put(0, 2, replaces: 1);
        await world.ApplyAsync();
        await world.StartAsync(2);
        world.StateOf(2, 0).ShouldBe(ReplicaState.Bootstrap);
        await world.RunAsync(rounds: 5);

        // What is copied by now is of this move, and stays.
        world.Crash(2);
        await world.StartAsync(2);
        (await world.GetAsync(2, 0, 2)).ShouldBe(PeerError.None);
        await world.RunAsync();

        world.StateOf(2, 0).ShouldBe(ReplicaState.Standby);
        for (int node = 0; node < 3; node++)
        {
            (await world.GetAsync(node, 0, 1)).ShouldBe(PeerError.NotFound);
            (await world.GetAsync(node, 0, 2)).ShouldBe(PeerError.None);
        }
    }

    [Fact]
    public async Task A_peer_that_pulled_before_the_map_told_of_it_is_no_sign_of_an_old_disk()
    {
        await using var world = new NodesWorld(nodes: 2, partitions: 1);
        world.Put(1, 2);
        await world.StartAllAsync();
        await world.RunAsync();
        Guid? before = world.StatusOf(0, 0).Incarnation;
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);

        world.Put(0, 2);
        ClusterView next = world.ToView();
        PartitionLayout newer = next.Layout.PartitionLayout with { Version = 9 };
        next = new ClusterView(next.Layout with { PartitionLayout = newer }, next.LocalDataCenter);
        await world[2].ApplyAsync(next, default);
        await world.RunAsync(rounds: 5);
        (await world.GetAsync(2, 0, 1)).ShouldBe(PeerError.None);
        await world[0].ApplyAsync(next, default);
        await world[1].ApplyAsync(next, default);
        await world.RunAsync();

        world.StatusOf(0, 0).Incarnation.ShouldBe(before);
        world.StatusOf(0, 0).IsInSync.ShouldBeTrue();
    }

    [Fact]
    public async Task A_replica_that_was_away_longer_than_the_retention_gives_space_back_as_it_hears_of_deletions()
    {
        await using var world = new NodesWorld(nodes: 2, partitions: 1)
        {
            Options = new StorageNodeOptions
            {
                SegmentBytesMin = 128 << 10,
                SegmentBytesMax = 128 << 10,
                Maintenance = new MaintenanceOptions { CompactionRate = ThrottleOptions.Fixed(0) },
            },
        };
        await world.StartAllAsync(nodes: 2);
        await world.RunAsync();
        for (int number = 0; number < 300; number++)
        {
            (await world.PutAsync(0, 0, number)).ShouldBe(PeerError.None);
        }

        await world.RunAsync();
        await world.StopAsync(1);
        for (int number = 0; number < 300; number++)
        {
            (await world.DeleteAsync(0, 0, number)).ShouldBe(PeerError.None);
        }

        world.Time.Advance(TimeSpan.FromDays(8));
        await world.StartAsync(1);
        CompactionWorker compaction = world[1].Maintenance.Compaction.Single();
        (await compaction.RunOnceAsync(default)).ShouldBe(0, "it has not heard of the deletions");
        long full = world.StatusOf(1, 0).UsedBytes;
        await world.RunAsync();

        (await compaction.RunOnceAsync(default)).ShouldBeGreaterThan(0);
        world.StatusOf(1, 0).UsedBytes.ShouldBeLessThan(full / 2);
        (await compaction.RunOnceAsync(default)).ShouldBe(0);
    }

    [Fact]
    public async Task A_disk_that_comes_back_as_it_was_earlier_is_made_anew_from_the_peers()
    {
        var logger = new RecordingLogger();
        await using NodesWorld world = await LevelAsync(partitions: 1, logger: logger);
        (await world.PutAsync(1, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 3);
        SimDisk old = world.DiskOf(1, "/d0").Copy();
        (await world.PutAsync(1, 0, 2)).ShouldBe(PeerError.None);
        (await world.DeleteAsync(1, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 3);

        world.Crash(1);
        world.Disks[(1, "/d0")] = old;
        await world.StartAsync(1);
        await world.RunAsync();

        logger.Texts.ShouldContain(line => line.Contains("came back as it was earlier"));
        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
        (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.Deleted);
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Peers_skip_no_record_of_a_rolled_back_disk_that_grew_and_restarted_alone(int restarts)
    {
        await using NodesWorld world = await RollBackUnseenAsync(restarts);

        await world.RunAsync();

        for (int node = 0; node < 3; node++)
        {
            (await world.GetAsync(node, 0, 1)).ShouldBe(PeerError.Deleted);
            for (int number = 2; number < 3 + (2 * restarts); number++)
            {
                (await world.GetAsync(node, 0, number)).ShouldBe(PeerError.None, $"blob {number} on node {node}");
            }
        }
    }

    [Fact]
    public async Task A_rolled_back_disk_that_grew_and_restarted_alone_votes_only_when_it_has_caught_up()
    {
        await using NodesWorld world = await RollBackUnseenAsync(restarts: 1);
        world.Cut.UnionWith([NodesWorld.IdOf(0), NodesWorld.IdOf(2)]);

        await world.RunAsync(rounds: 3);
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.NotLevel);

        world.Cut.Clear();
        await world.RunAsync(rounds: 15);
        (await world.GetAsync(1, 0, 99)).ShouldBe(PeerError.NotFound);
    }

    /// <summary>Node 1 loses two records, and takes two others before each restart. No peer polls meanwhile.</summary>
    private static async Task<NodesWorld> RollBackUnseenAsync(int restarts)
    {
        NodesWorld world = await LevelAsync(partitions: 1);
        (await world.PutAsync(1, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync();
        SimDisk old = world.DiskOf(1, "/d0").Copy();
        (await world.PutAsync(1, 0, 2)).ShouldBe(PeerError.None);
        (await world.DeleteAsync(1, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync();
        world.Crash(1);
        world.Disks[(1, "/d0")] = old;
        await world.StartAsync(1);
        for (int number = 3; number < 3 + (2 * restarts); number += 2)
        {
            (await world.PutAsync(1, 0, number)).ShouldBe(PeerError.None);
            (await world.PutAsync(1, 0, number + 1)).ShouldBe(PeerError.None);
            await world.StopAsync(1);
            await world.StartAsync(1);
        }

        return world;
    }

    private static async Task<NodesWorld> LevelAsync(int partitions = 2, RecordingLogger? logger = null)
    {
        var world = new NodesWorld(nodes: 3, partitions);
        if (logger is not null)
        {
            world.Logger = logger;
        }

        await world.StartAllAsync();
        await world.RunAsync();
        return world;
    }
}
