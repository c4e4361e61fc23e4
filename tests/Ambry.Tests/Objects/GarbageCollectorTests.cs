using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class GarbageCollectorTests
{
    [Fact]
    public async Task With_nothing_to_do_it_says_so()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("k", [1]);

        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);

        world.LiveBlobs.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_blob_that_cannot_be_deleted_now_stays_queued_and_others_go()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var stuck = await world.PutWellAsync("a", [1]);
        await world.PutWellAsync("b", [2]);
        await DeleteAsync(world, "a", "b");
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Delete && call.Id == stuck.Version.Blob.Id
                ? PeerError.Unreachable
                : PeerError.None;

        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(1);
        world.LiveBlobs.ShouldBe([stuck.Version.Blob.Id]);

        world.Routing.Peers.FaultBefore = null;
        world.Routing.Time.Advance(TimeSpan.FromMinutes(10));
        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(1);
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_blobs_of_one_partition_are_deleted_together_so_that_they_share_syncs()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int i = 0; i <= 100; i++)
        {
            await world.PutWellAsync("k", [1]);
        }

        var deleted = new ConcurrentQueue<BlobId>();
        world.Routing.Peers.FaultBefore = call =>
        {
            deleted.Enqueue(call.Id);
            return PeerError.None;
        };

        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(100);

        var partitions = deleted.Distinct().Select(id => id.Partition).ToList();
        int runs = 1 + partitions.Zip(partitions.Skip(1)).Count(pair => pair.First != pair.Second);
        runs.ShouldBe(partitions.Distinct().Count());
        runs.ShouldBeGreaterThan(1);
    }

    [Fact]
    public async Task What_is_done_and_what_waits_is_counted_at_a_pace()
    {
        using var meters = new TestMeters();
        await using var world = await ObjectsWorld.CreateAsync();
        var stuck = await world.PutWellAsync("a", [1]);
        await world.PutWellAsync("b", [2]);
        await world.PutWellAsync("c", [3]);
        await DeleteAsync(world, "a", "b", "c");
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Delete && call.Id == stuck.Version.Blob.Id
                ? PeerError.Unreachable
                : PeerError.None;
        var garbageCollector = new GarbageCollector(
            world.Metadata,
            world.Routing.Router,
            NullLogger<GarbageCollector>.Instance,
            world.Routing.Time,
            itemsPerSecond: 1,
            new ObjectsMetrics(meters));

        var run = garbageCollector.RunOnceAsync(default).AsTask();
        run.IsCompleted.ShouldBeFalse("one a second");
        while (!run.IsCompleted)
        {
            // A loaded machine may leave the run without a thread: time that stops would leave it waiting for ever.
            world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        (await run).ShouldBe(2);
        garbageCollector.QueueLengths.Sum().ShouldBe(1);
        meters.Sum("ambry.objects.reclaim.items", "done").ShouldBe(2);
        meters.Sum("ambry.objects.reclaim.items", "deferred").ShouldBe(1);
    }

    [Fact]
    public async Task A_deletion_that_stopped_half_way_is_finished()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("k", RouterWorld.Bytes(5 * RouterWorld.ChunkBytes));
        await DeleteAsync(world, "k");
        int deletes = 0;
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Delete && ++deletes > 5 ? PeerError.Unreachable : PeerError.None;
        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
        int left = world.LiveBlobs.Count;
        left.ShouldBeInRange(1, 5);

        world.Routing.Peers.FaultBefore = null;
        world.Routing.Time.Advance(TimeSpan.FromMinutes(10));
        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(1);

        world.LiveBlobs.ShouldBeEmpty();
        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
    }

    [Fact]
    public async Task Work_whose_acknowledgement_was_lost_is_done_again_without_harm()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("a", [1]);
        (await world.CopyAsync("a", "b")).Error.ShouldBe(ObjectError.None);
        await world.PutWellAsync("b", [2]);
        world.Metadata.Before = name => name == nameof(IMetadataStore.AcknowledgeGarbageAsync)
            ? throw new IOException("The process stops here.")
            : Task.CompletedTask;
        (await world.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
        world.Metadata.Before = null;

        await world.CollectGarbageAsync();

        (await world.ReadAsync("a")).ShouldBe([1]);
        (await world.ReadAsync("b")).ShouldBe([2]);
        await DeleteAsync(world, "a", "b");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Only_who_leads_a_shard_works_its_queue_off_and_the_next_leader_goes_on()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var one = new Led(world);
        var other = new Led(world);
        one.Shards.UnionWith(Enumerable.Range(0, world.Metadata.ShardCount));
        await world.PutWellAsync("a", [1]);
        await world.PutWellAsync("b", [2]);
        await DeleteAsync(world, "a");

        (await other.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
        (await one.GarbageCollector.RunOnceAsync(default)).ShouldBe(1);

        await DeleteAsync(world, "b");
        other.Shards.UnionWith(one.Shards);
        one.Shards.Clear();
        (await one.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
        (await other.GarbageCollector.RunOnceAsync(default)).ShouldBe(1);
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_queue_that_its_leader_leaves_alone_is_worked_off_by_another_process()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var standIn = new Led(world);
        string[] keys = [.. Enumerable.Range(0, 30).Select(i => $"k{i}")];
        foreach (string key in keys)
        {
            await world.PutWellAsync(key, [1]);
        }

        await DeleteAsync(world, keys);
        for (int minute = 0; minute < 15; minute++)
        {
            (await standIn.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
            world.Routing.Time.Advance(TimeSpan.FromMinutes(1));
        }

        (await standIn.GarbageCollector.RunOnceAsync(default)).ShouldBe(keys.Length);

        world.LiveBlobs.ShouldBeEmpty();
        (await standIn.GarbageCollector.RunOnceAsync(default)).ShouldBe(0);
    }

    /// <summary>A process that leads some shards.</summary>
    private sealed class Led
    {
        public Led(ObjectsWorld world)
        {
            GarbageCollector = new GarbageCollector(
                world.Metadata,
                world.Routing.Router,
                NullLogger<GarbageCollector>.Instance,
                world.Routing.Time,
                itemsPerSecond: 0,
                metrics: null,
                Shards.Contains);
        }

        public HashSet<int> Shards { get; } = [];

        public GarbageCollector GarbageCollector { get; }
    }

    private static async Task DeleteAsync(ObjectsWorld world, params string[] keys)
    {
        foreach (string key in keys)
        {
            (await world.Store.DeleteObjectAsync(ObjectsWorld.Path(key), ObjectsWorld.Deletion, default)).Error
                .ShouldBe(ObjectError.None);
        }
    }
}
