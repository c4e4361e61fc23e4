using System.Text;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Node.DiskSets;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

public sealed class RecodingTests
{
    private const int Bytes = 200_001;

    [Theory]
    [InlineData(6, "4+2", "3+2", 0)]
    [InlineData(6, "2+1", "4+2", 0)]
    [InlineData(3, "3", "2+1", 0)]
    [InlineData(4, "2+2", "3", 1)]
    [InlineData(6, "2+1", "3", 3)]
    public async Task Every_blob_stays_readable_and_only_the_new_replicas_remain(
        int nodes, string from, string to, int firstNode)
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(nodes, from);
        int[] sizes = [1, 1000, Bytes, BlobLimits.MaxContentBytes + 7];
        BlobId[] ids = [.. await Task.WhenAll(sizes.Select(bytes => world.PutAsync(bytes)))];
        int tolerated = FaultTolerance.Of(world.Layout, world.Condition, []).Disks;
        int planned = to.Length == 1 ? 2 : to[^1] - '0';

        await world.BeginAsync(to, firstNode);
        for (int seconds = 0; world.Partition.Recoding is not null; seconds++)
        {
            seconds.ShouldBeLessThan(100, world.Step.Text);
            await world.TickAsync();
            await world.ExpectAsync(ids[2], Bytes);
            FaultTolerance.Of(world.Layout, world.Condition, []).Disks
                .ShouldBe(world.Partition.Generation == 0 ? tolerated : planned);
        }

        (world.Partition.Coding?.ToString() ?? $"{world.Partition.Replicas.Count}").ShouldBe(to);
        world.Folders().ShouldBe(world.PlannedFolders());
        await world.ExpectAsync(await world.PutAsync(Bytes + 1), Bytes + 1);
        Enumerable.Range(firstNode, planned).ToList().ForEach(node => world.Nodes.Crash(node));
        await Task.WhenAll(ids.Zip(sizes, (id, bytes) => world.ExpectAsync(id, bytes)));
    }

    [Fact]
    public async Task A_partition_is_recoded_while_it_has_lost_as_many_disks_as_its_parity()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(6, "4+2");
        BlobId id = await world.PutAsync(Bytes);
        await world.LoseAsync(0, 1);

        await world.PauseAsync(isPaused: true);
        await world.BeginAsync("2+2", firstNode: 2);
        await world.RunUntilAsync(null);

        world.Nodes.Crash(2);
        world.Nodes.Crash(3);
        await world.ExpectAsync(id, Bytes);
    }

    [Theory]
    [InlineData(RecodingPhase.Waiting)]
    [InlineData(RecodingPhase.Copying)]
    [InlineData(RecodingPhase.Checking)]
    [InlineData(RecodingPhase.Frozen)]
    [InlineData(RecodingPhase.Switched)]
    public async Task Changes_hold_in_every_phase(RecodingPhase phase)
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(5, "2+2");
        BlobId deleted = await world.PutAsync(Bytes);
        BlobId undeleted = await world.PutAsync(Bytes + 1);
        BlobId extended = await world.PutAsync(Bytes + 2, world.Nodes.Time.GetUtcNow().AddDays(3));
        (await world.Router.DeleteAsync(undeleted, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        await world.BeginAsync("3+2");
        await world.RunUntilAsync(phase);

        Task<RouterError[]> changes = Task.WhenAll(
            world.Router.DeleteAsync(deleted, DeleteScope.Whole, default).AsTask(),
            world.Router.UndeleteAsync(undeleted, default).AsTask(),
            world.Router.UpdateTtlAsync(extended, null, default).AsTask());
        await (phase == RecodingPhase.Frozen ? Task.CompletedTask : changes);
        await world.RunUntilAsync(RecodingPhase.Switched);
        while (!changes.IsCompleted)
        {
            world.Nodes.Time.Advance(TimeSpan.FromMilliseconds(200));
            await Task.Yield();
        }

        (await changes).ShouldAllBe(error => error == RouterError.None);
        await world.RunUntilAsync(null);
        world.Nodes.Time.Advance(TimeSpan.FromDays(4));
        (await world.Router.GetPropertiesAsync(deleted, default)).Error.ShouldBe(RouterError.NotFound);
        await world.ExpectAsync(undeleted, Bytes + 1);
        await world.ExpectAsync(extended, Bytes + 2);
        (await world.Router.UndeleteAsync(deleted, default)).ShouldBe(RouterError.None);
        await world.ExpectAsync(deleted, Bytes);
    }

    [Fact]
    public async Task The_switch_waits_for_a_change_that_a_node_took_with_an_older_map()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+2");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("2+1");
        await world.RunUntilAsync(RecodingPhase.Checking);
        await world.Nodes.RunAsync(rounds: 5);
        world.Late.Add(3);
        await world.RunUntilAsync(RecodingPhase.Frozen);
        await world.TickAsync(seconds: 3);

        var delete = new DeleteBlobRequest(id, world.Nodes.Time.GetUtcNow());
        (await world.Nodes[0].DeleteAsync(delete, default)).ShouldBe(PeerError.TemporarilyDisabled);
        (await world.Nodes[3].DeleteAsync(delete, default)).ShouldBe(PeerError.None);
        world.Late.Clear();
        await world.Nodes[3].ApplyAsync(world.Nodes.ToView(), default);
        ConversionPlanner.NextRecoding(world.Layout, world.Condition).Text.ShouldContain("to get the last records");
        await world.RunUntilAsync(null);

        (await world.Router.GetPropertiesAsync(id, default)).Error.ShouldBe(RouterError.NotFound);
    }

    [Fact]
    public async Task A_deleted_blob_keeps_its_content_although_a_refilled_replica_has_only_its_tombstone()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+2");
        BlobId id = await world.PutAsync(Bytes);
        (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        world.Nodes.Cut.UnionWith([NodesWorld.IdOf(2), NodesWorld.IdOf(3)]);
        await world.Nodes.WipeAsync(0);
        await world.TickAsync(seconds: 5);
        world.Nodes.Cut.Clear();
        await world.TickAsync(seconds: 40);
        world.Nodes.StatusOf(0, 0).LastLsn.ShouldBe(1);

        await world.BeginAsync("3+1");
        await world.RunUntilAsync(null);

        (await world.Router.UndeleteAsync(id, default)).ShouldBe(RouterError.None);
        world.Nodes.Crash(1);
        await world.ExpectAsync(id, Bytes);
    }

    [Theory]
    [InlineData("4+2", "3+2")]
    [InlineData("2+2", "3")]
    public async Task Routers_and_nodes_with_the_maps_before_and_after_the_switch_read_from_each_other(
        string from, string to)
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(6, from);
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync(to);
        await world.RunUntilAsync(RecodingPhase.Frozen);
        BlobRouter stale = world.RouterOn(new LiveClusterMap(world.Nodes.ToView()));
        world.Late.UnionWith([0, 2, 4]);

        await world.RunUntilAsync(RecodingPhase.Switched);
        await world.TickAsync(seconds: 20);

        await world.ExpectAsync(id, Bytes);
        await world.ExpectAsync(id, Bytes, stale);
        world.Late.Clear();
        await world.RunUntilAsync(null);
        world.Nodes[1].Replicas[0].Gaps.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(RecodingPhase.Copying)]
    [InlineData(RecodingPhase.Checking)]
    [InlineData(RecodingPhase.Frozen)]
    [InlineData(RecodingPhase.Switched)]
    public async Task A_recoding_resumes_after_a_power_cut(RecodingPhase phase)
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(phase);

        await world.RestartAllAsync(seed: (int)phase);
        await world.RunUntilAsync(null);

        world.Folders().ShouldBe(world.PlannedFolders());
        await world.RestartAllAsync(seed: 7);
        await world.ExpectAsync(id, Bytes);
    }

    [Fact]
    public async Task The_room_that_a_recoding_borrows_does_not_shorten_the_retention()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(3 * BlobLimits.MaxContentBytes);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Checking);
        SimDisk disk = world.Nodes.DiskOf(0, "/d0");
        disk.CapacityBytes = 1L << 30;
        long used = disk.CapacityBytes - disk.FreeBytes;

        // The stores keep five segments in reserve, and the rest is filled to 85 %.
        disk.CapacityBytes = (long)(used / 0.85) + (5 * StoreOpener.SegmentBytesMin);
        await world.Nodes.RunAsync(rounds: 1);
        world.Nodes[0].Maintenance.Compaction[0].ObjectRetention.ShouldBe(TimeSpan.FromDays(7));

        disk.CapacityBytes -= used / 2;
        await world.Nodes.RunAsync(rounds: 1);
        world.Nodes[0].Maintenance.Compaction[0].ObjectRetention.ShouldBeLessThan(TimeSpan.FromDays(7));
    }

    [Fact]
    public async Task Disks_from_before_a_recoding_keep_their_replicas_under_a_later_map()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(Bytes);
        SimDisk[] copies = [.. Enumerable.Range(0, 3).Select(node => world.Nodes.DiskOf(node, "/d0").CrashedCopy(1))];
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(null);

        foreach ((int node, SimDisk copy) in copies.Index())
        {
            world.Nodes.Crash(node);
            world.Nodes.Disks[(node, "/d0")] = copy;
            await world.Nodes.StartAsync(node);
        }

        await world.TickAsync(seconds: 20);
        world.Folders().Where(folder => folder.EndsWith("/0", StringComparison.Ordinal)).Count().ShouldBe(3);
        world.Nodes[0].OtherGenerations.ShouldBe(["/d0/partitions/0"]);
    }

    [Fact]
    public async Task The_empty_folder_of_an_interrupted_deletion_goes_without_a_warning()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(null);

        world.Nodes.Crash(0);
        world.Nodes.DiskOf(0, "/d0").CreateDirectory("partitions/0");
        await world.Nodes.StartAsync(0);

        world.Nodes[0].OtherGenerations.ShouldBeEmpty();
        world.Folders().ShouldBe(world.PlannedFolders(), ignoreOrder: true);
    }

    [Fact]
    public async Task Machines_that_were_rolled_back_save_their_map_when_they_get_a_later_one()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(Bytes);
        SimDisk[] copies = [.. Enumerable.Range(0, 3).Select(node => world.Nodes.DiskOf(node, "/d0").CrashedCopy(1))];
        ClusterLayout older = world.Layout;
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(null);
        world.Nodes.DiskOf(0, "/d0").ListFiles("").ShouldNotContain(name => name.EndsWith(".json"));
        ClusterLayout later = world.Layout;

        world.Nodes.Layout = older;
        foreach ((int node, SimDisk copy) in copies.Index())
        {
            world.Nodes.Crash(node);
            world.Nodes.Disks[(node, "/d0")] = copy;
            await world.Nodes.StartAsync(node);
        }

        world.Nodes.Layout = later;
        await world.TickAsync(seconds: 60);

        string name = $"former-map-{older.Version}.json";
        world.Nodes[0].FormerMaps.ShouldBe([$"/d0/{name}"]);
        copies[0].Contents(name).ShouldBe(older.ToJson());
        GenerationFolders.HasCaughtUp(copies[0].ListFiles($"partitions/0.{world.Partition.Generation}"))
            .ShouldBeFalse();
    }

    [Fact]
    public async Task The_switch_waits_until_every_old_folder_is_flagged()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(Bytes);
        SimDisk disk = world.Nodes.DiskOf(0, "/d0");
        disk.SyncFault = path => path.Contains("frozen_for", StringComparison.Ordinal) ? new("full") : null;
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Frozen);

        await world.TickAsync(seconds: 15);
        world.Partition.Generation.ShouldBe(0);
        world.Step.IsBlocked.ShouldBeTrue();
        world.Step.Text.ShouldContain("localhost:7000 cannot record the freeze");

        disk.SyncFault = null;
        await world.RunUntilAsync(null);
        world.Folders().ShouldBe(world.PlannedFolders());
    }

    [Fact]
    public async Task A_replica_that_has_served_outlives_an_older_map_that_abandons_its_recoding()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(Bytes);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Copying);
        ClusterLayout older = world.Layout;
        await world.RunUntilAsync(null);
        string[] only = world.Folders();

        world.Nodes.Layout = older;
        await world.RestartAllAsync(seed: 1);
        await world.RunUntilAsync(null);
        await world.TickAsync(seconds: 3);

        world.Partition.Generation.ShouldBe(0);
        only.ShouldBeSubsetOf(world.Folders());
    }

    [Fact]
    public async Task A_full_disk_ends_a_recoding_that_is_paused_in_its_check()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Checking);
        await world.PauseAsync(isPaused: true);

        var full = new ClusterCondition(world.Condition.Nodes.Select(node => node with { FreeBytes = 0 }));

        ConversionPlanner.NextRecoding(world.Layout, full).Text.ShouldContain("abandoned its recoding");
    }

    [Fact]
    public async Task A_position_from_before_the_switch_is_no_loss()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        await world.PutAsync(Bytes);
        ReplicaStatus old = world.Nodes.StatusOf(0, 0);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Switched);
        var positions = new ReplicaPositions([new(old.Partition, new(old.Incarnation!.Value, old.LastLsn, false))]);
        world.Nodes.Positions[0] = positions;

        await world.RestartAllAsync(seed: 1);

        ReplicaSurvey.OfStores(world.Nodes[0], positions).Lost.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_dead_target_ends_the_freeze_and_its_retirement_ends_the_recoding()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(5, "2+2");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("3+2");
        await world.RunUntilAsync(RecodingPhase.Frozen);

        world.Nodes.Crash(4);
        await world.TickAsync(seconds: 3);
        world.Partition.Recoding!.Phase.ShouldBe(RecodingPhase.Checking);

        // Repair goes on meanwhile.
        await world.Nodes.WipeAsync(0);
        await world.TickAsync(seconds: 20);
        world.Nodes.StatusOf(0, 0).IsInSync.ShouldBeTrue();

        await world.LoseAsync(4);
        await world.RunUntilAsync(null);
        (world.Partition.Generation, world.Partition.PartitionState).ShouldBe((0, PartitionState.ReadWrite));
        await world.Nodes.StartAsync(4);
        world.Folders().Where(folder => folder[0] != '4').ShouldBe(world.PlannedFolders());
        await world.ExpectAsync(id, Bytes);
    }

    [Fact]
    public async Task A_freeze_ends_although_a_node_answers_and_never_takes_the_map()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+2");
        await world.BeginAsync("2+1");
        await world.RunUntilAsync(RecodingPhase.Checking);
        world.Late.Add(3);
        await world.RunUntilAsync(RecodingPhase.Frozen);

        await world.TickAsync(seconds: 12);
        world.Late.Clear();
        await world.TickAsync(seconds: 30);

        world.Partition.Recoding!.Phase.ShouldBe(RecodingPhase.Checking);
        await world.RunUntilAsync(null);
    }

    [Fact]
    public async Task The_old_replicas_stay_until_every_new_one_is_in_sync()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Switched);

        world.Nodes.Crash(3);
        await world.TickAsync(seconds: 30);
        world.Folders().ShouldContain("0/0");

        await world.Nodes.WipeAsync(3);
        await world.RunUntilAsync(null);
        world.Folders().ShouldBe(world.PlannedFolders());
        await world.ExpectAsync(id, Bytes);
    }

    [Fact]
    public async Task A_paused_recoding_copies_nothing_and_a_cancelled_one_leaves_nothing()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("2+2");
        await world.RunUntilAsync(RecodingPhase.Copying);

        await world.PauseAsync(isPaused: true);
        await world.TickAsync(seconds: 10);
        world.Nodes[3].Recodings.Single().UsedBytes!.Value.ShouldBeLessThan(Bytes / 4);
        world.Step.Text.ShouldBe("partition 0: its recoding to 2+2 is paused");

        // This node misses the cancellation and the next beginning.
        world.Nodes.Crash(2);
        await world.EditAsync(ConversionPlanner.CancelRecodings(world.Layout, [new PartitionId(0)]));
        world.Folders().Where(folder => folder[0] != '2').ShouldBe(["0/0", "1/0"]);
        await world.PauseAsync(isPaused: false);
        await world.BeginAsync("3+1");
        await world.Nodes.StartAsync(2);
        await world.RunUntilAsync(null);

        world.Folders().ShouldBe(world.PlannedFolders());
        await world.ExpectAsync(id, Bytes);
    }

    [Fact]
    public async Task The_check_finds_a_damaged_new_fragment_and_has_it_repaired()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "3");
        BlobId id = await world.PutAsync(Bytes);
        await world.BeginAsync("2+1", firstNode: 1);
        await world.RunUntilAsync(RecodingPhase.Checking);
        SimDisk disk = world.Nodes.DiskOf(1, "/d0");
        string log = $"partitions/0.{world.Partition.Recoding!.Generation}/log";
        string path = $"{log}/{disk.ListFiles(log).Order().First()}";
        disk.FlipBit(path, disk.Contents(path).AsSpan().IndexOf(RecodingWorld.Content(Bytes).AsSpan(0, 64)) + 9, 3);

        await world.TickAsync(seconds: 2);
        world.Step.Text.ShouldContain($"localhost:7001 answers Corrupt for its fragment of blob {id}");
        await world.RunUntilAsync(null);

        world.Nodes.Crash(2);
        await world.ExpectAsync(id, Bytes);
    }

    [Fact]
    public async Task Only_a_map_with_a_recoding_has_a_version_that_earlier_releases_refuse()
    {
        await using RecodingWorld world = await RecodingWorld.StartAsync(4, "2+1");
        Encoding.UTF8.GetString(world.Layout.ToJson()).ShouldStartWith("{\n  \"version\": 2,");

        await world.BeginAsync("2+2");

        Encoding.UTF8.GetString(world.Layout.ToJson()).ShouldStartWith("{\n  \"version\": 4,");
        LayoutChangeRules.Check(world.Layout, ConversionPlanner.FinishRecodings(world.Layout))
            .ShouldContain(fault => fault.Contains("only a recoding changes it", StringComparison.Ordinal));
    }
}
