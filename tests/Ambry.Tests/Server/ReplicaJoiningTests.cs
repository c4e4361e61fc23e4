using Ambry.ClusterMap;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Replicas that are new, wiped, or may have lost something.</summary>
public class ReplicaJoiningTests
{
    [Fact]
    public async Task New_nodes_take_no_blobs_before_they_have_met()
    {
        await using var world = new NodesWorld();
        await world.StartAllAsync();
        world.StateOf(0, 0).ShouldBe(ReplicaState.Bootstrap);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.TemporarilyDisabled);
        (await world.GetAsync(0, 0, 1)).ShouldBe(PeerError.NotLevel);
        (await world.DeleteAsync(0, 0, 1)).ShouldBe(PeerError.NotLevel);

        await world.RunAsync();

        world.StateOf(0, 0).ShouldBe(ReplicaState.Leader);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Standby);
        world.StateOf(2, 1).ShouldBe(ReplicaState.Standby);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.NotFound);
    }

    [Fact]
    public async Task Replicas_that_wait_for_a_missing_peer_cause_one_warning_a_minute_for_their_disk()
    {
        var log = new RecordingLogger();
        await using var world = new NodesWorld(partitions: 20) { Logger = log };
        await world.StartAllAsync(nodes: 2);

        await world.RunAsync(rounds: 70);

        string[] warnings = [.. log.Warnings.Where(text => text.Contains("cannot catch up", StringComparison.Ordinal))];
        warnings.Length.ShouldBe(2, "One for each running node.");
        warnings.ShouldAllBe(text => text.StartsWith("20 replicas on /d0", StringComparison.Ordinal)
            && text.Contains("before localhost:7002 answer", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_wiped_replica_catches_up_and_does_not_testify_before()
    {
        await using NodesWorld world = await LevelAsync();
        for (int i = 0; i < 20; i++)
        {
            (await world.PutAsync(0, 0, i)).ShouldBe(PeerError.None);
        }

        (await world.DeleteAsync(0, 0, 3)).ShouldBe(PeerError.None);
        await world.RunAsync();
        await world.StopAsync(1);
        world.Wipe(1);
        await world.StartAsync(1);

        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);
        (await world.GetAsync(1, 0, 5)).ShouldBe(PeerError.NotLevel);
        (await world.DeleteAsync(1, 0, 5)).ShouldBe(PeerError.NotLevel);
        (await world.PutAsync(1, 0, 100)).ShouldBe(PeerError.TemporarilyDisabled);
        await world.RunAsync();

        world.StateOf(1, 0).ShouldBe(ReplicaState.Standby);
        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
        (await world.GetAsync(1, 0, 5)).ShouldBe(PeerError.None);
        (await world.GetAsync(1, 0, 3)).ShouldBe(PeerError.Deleted);
        (await world.GetAsync(1, 0, 100)).ShouldBe(PeerError.NotFound);
        Marks(world, 1, 0).HasBootstrap.ShouldBeFalse();
    }

    [Fact]
    public async Task While_a_peer_is_out_of_reach_a_wiped_replica_calls_no_blob_absent_and_names_the_peer()
    {
        var logger = new RecordingLogger();
        await using NodesWorld world = await LevelAsync(logger);
        await world.StopAsync(1);
        world.Wipe(1);
        world.Cut.Add(NodesWorld.IdOf(2));
        await world.StartAsync(1);
        await world.RunAsync(rounds: 70);

        (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.NotLevel);
        logger.Texts.ShouldContain(line => line.Contains("without the records of localhost:7002"));

        // The operator says that it is gone.
        world.Put(0, 2, ReplicaState.Offline);
        world.Put(1, 2, ReplicaState.Offline);
        await world.ApplyAsync();
        await world.RunAsync();
        world.StateOf(1, 0).ShouldBe(ReplicaState.Standby);
        (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.NotFound);
    }

    [Fact]
    public async Task A_replica_that_stops_while_it_catches_up_goes_on_with_that()
    {
        await using NodesWorld world = await LevelAsync();
        await world.StopAsync(1);
        world.Wipe(1);
        await world.StartAsync(1);
        await world.StopAsync(1);
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);

        world.Crash(1);
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);
    }

    [Fact]
    public async Task A_replica_of_group_durability_is_back_at_once_after_a_crash()
    {
        await using NodesWorld world = await LevelAsync();
        (await world.PutAsync(1, 0, 1)).ShouldBe(PeerError.None);
        world.Crash(1);
        await world.StartAsync(1);

        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
        (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.None);
        (await world.PutAsync(1, 0, 3)).ShouldBe(PeerError.None);

        // Only its peers know whether the disk is the one that it was.
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.NotLevel);
        await world.RunAsync(rounds: 3);
        (await world.GetAsync(1, 0, 2)).ShouldBe(PeerError.NotFound);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_replica_of_interval_durability_is_back_at_once_only_if_it_was_closed(bool isClosed)
    {
        await using NodesWorld world = await LevelAsync(options: new StorageNodeOptions
        {
            DurabilityMode = DurabilityMode.Interval,
        });
        (await world.PutAsync(1, 0, 1)).ShouldBe(PeerError.None);
        if (isClosed)
        {
            await world.StopAsync(1);
        }
        else
        {
            world.Crash(1);
        }

        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(isClosed ? ReplicaState.Leader : ReplicaState.Bootstrap);

        // A crash after a clean stop is no clean stop.
        world.Crash(1);
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);
        await world.RunAsync();
        world.StateOf(1, 0).ShouldBe(ReplicaState.Standby);
    }

    [Fact]
    public async Task A_clean_stop_that_cannot_be_examined_never_counts()
    {
        var logger = new RecordingLogger();
        await using NodesWorld world = await LevelAsync(
            logger, new StorageNodeOptions { DurabilityMode = DurabilityMode.Interval });
        await world.StopAsync(1);
        world.DiskOf(1, "/d0").Unexaminable = "partitions/0/clean_stop";
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);
        logger.Warnings.ShouldContain(line => line.Contains("partitions/0/clean_stop exists"));
        await world.RunAsync();
        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();

        // A repair after a crash brings the flag back.
        world.Crash(1);
        world.DiskOf(1, "/d0").Unexaminable = null;
        world.DiskOf(1, "/d0").FileExists("partitions/0/clean_stop").ShouldBeTrue();
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldBe(ReplicaState.Bootstrap);

        await world.RunAsync();
        await world.StopAsync(1);
        await world.StartAsync(1);
        world.StateOf(1, 0).ShouldNotBe(ReplicaState.Bootstrap);
    }

    [Fact]
    public async Task A_lone_replica_leads_at_once_and_leaves_no_marks()
    {
        await using var world = new NodesWorld(nodes: 1);
        await world.StartAsync(0);

        world.StateOf(0, 0).ShouldBe(ReplicaState.Leader);
        Marks(world, 0, 0).HasBootstrap.ShouldBeFalse();
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task Wherever_making_a_replica_is_cut_off_it_never_passes_for_level()
    {
        for (int call = 1; ; call++)
        {
            var disk = new SimDisk { StopAtCall = call };
            bool isDone = await TryMakeAsync(disk);
            for (int seed = 0; seed < 4; seed++)
            {
                SimDisk after = disk.CrashedCopy(seed);
                after.StopAtCall = null;
                bool isBehind = await ReplicaBeginning.PrepareAsync(
                    after, "partitions/7", ReplicaPeers.Some, DurabilityMode.Group, isLeaving: false, default);
                isBehind.ShouldBeTrue($"stopped at call {call}, seed {seed}");
            }

            if (isDone)
            {
                call.ShouldBeGreaterThan(10);
                return;
            }
        }
    }

    [Fact]
    public async Task Wherever_deleting_a_replica_is_cut_off_what_is_left_never_passes_for_a_store()
    {
        for (int call = 1; ; call++)
        {
            var disk = new SimDisk();
            (await TryMakeAsync(disk)).ShouldBeTrue();
            await new ReplicaFlags(disk, "partitions/7").ClearAsync(ReplicaFlags.Bootstrap, default);
            int before = disk.MutatingCalls;
            disk.StopAtCall = before + call;
            bool isDone = await TryAsync(() => new ReplicaFlags(disk, "partitions/7").DeleteFolderAsync(default));
            for (int seed = 0; seed < 4; seed++)
            {
                SimDisk after = disk.CrashedCopy(seed);
                var marks = new ReplicaFlags(after, "partitions/7");
                bool isWhole = !marks.HasDropped && marks.HasStore;
                bool isBehind = await ReplicaBeginning.PrepareAsync(
                    after, "partitions/7", ReplicaPeers.Some, DurabilityMode.Group, isLeaving: false, default);

                // Whole and untouched, or empty: nothing between.
                isBehind.ShouldBe(!isWhole, $"stopped at call {call}, seed {seed}");
                after.ListDirectories("partitions/7").Count.ShouldBe(isWhole ? 2 : 0, $"call {call}, seed {seed}");
            }

            if (isDone)
            {
                call.ShouldBeGreaterThan(10);
                return;
            }
        }
    }

    private static ReplicaFlags Marks(NodesWorld world, int node, uint partition) =>
        new(world.DiskOf(node, "/d0"), $"{StoreOpener.PartitionsFolder}/{partition}");

    private static async Task<NodesWorld> LevelAsync(RecordingLogger? logger = null, StorageNodeOptions? options = null)
    {
        var world = new NodesWorld { Options = options ?? new StorageNodeOptions() };
        if (logger is not null)
        {
            world.Logger = logger;
        }

        await world.StartAllAsync();
        await world.RunAsync();
        world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
        return world;
    }

    private static Task<bool> TryMakeAsync(SimDisk disk) => TryAsync(async () =>
    {
        await ReplicaBeginning.PrepareAsync(
            disk, "partitions/7", ReplicaPeers.Some, DurabilityMode.Group, isLeaving: false, default);
        await using var store = await Ambry.Store.BlobStore.OpenAsync(
            new Ambry.Store.BlobStoreOptions
            {
                PartitionId = new PartitionId(7),
                CapacityBytes = 32L << 20,
                SegmentBytes = 8L << 20,
            },
            disk,
            "partitions/7",
            TimeProvider.System,
            Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance,
            default);
    });

    private static async Task<bool> TryAsync(Func<ValueTask> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
