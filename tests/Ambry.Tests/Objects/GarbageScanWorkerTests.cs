using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class GarbageScanWorkerTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    /// <summary>After a pause, a gateway waits this long for others to dispute its clock.</summary>
    private static readonly TimeSpan ClockWait = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_blobs_of_a_crash_go_when_they_are_old_and_a_pass_is_due()
    {
        await using var world = await StartAsync();
        var before = world.Objects.LiveBlobs;
        await RunAsync(world, TimeSpan.FromHours(2));
        await LeakAsync(world);
        int withLeak = world.Objects.LiveBlobs.Count;
        await world.OpenAsync();

        await RunAsync(world, TimeSpan.FromHours(22));
        world.Objects.LiveBlobs.Count.ShouldBe(withLeak, "the pass ran, but the blobs are young");
        await RunAsync(world, TimeSpan.FromHours(23));
        world.Objects.LiveBlobs.Count.ShouldBe(withLeak, "the blobs are old, but no pass is due");
        await RunAsync(world, TimeSpan.FromHours(1));

        world.Objects.LiveBlobs.ShouldBe(before, ignoreOrder: true);
    }

    [Theory]
    [InlineData("restored")]
    [InlineData("empty")]
    [InlineData("rolled back")]
    [InlineData("rolled back by an earlier release")]
    public async Task The_blobs_of_lost_keys_stay_and_later_leaks_go(string how)
    {
        await using var world = await BackupWorld.CreateAsync();
        await (how == "rolled back by an earlier release" ? Task.CompletedTask : RunAsync(world, TimeSpan.Zero));
        StoredBackup backup = await world.Worker.TakeAsync(default);
        SimDisk snapshot = world.Snapshot();
        await world.Objects.PutWellAsync("lost", RouterWorld.Bytes(10_000));
        var before = world.Objects.LiveBlobs;
        await (how == "restored" ? world.RestoreAsync(backup) : world.OpenAsync(how == "empty" ? new() : snapshot));
        await (how == "empty" ? world.CreateBucketAsync() : Task.CompletedTask);
        await (how == "rolled back" ? MarkAsync(world) : Task.CompletedTask);
        await RunAsync(world, TimeSpan.Zero);
        await LeakAsync(world);

        await RunAsync(world, 2 * Interval);
        await RunAsync(world, 300 * Interval);

        world.Objects.LiveBlobs.ShouldBe(before, ignoreOrder: true);
        if (how.StartsWith("rolled back", StringComparison.Ordinal))
        {
            world.Log.Texts.ShouldContain(line => line.StartsWith("4 unreferenced blobs", StringComparison.Ordinal));
            (await world.Objects.ScanAsync()).Deleted.Blobs.ShouldBe(4, "an operator's scan deletes them");
        }
    }

    [Fact]
    public async Task A_rebuild_that_begins_during_a_pass_stops_its_deletes()
    {
        await using var world = await StartAsync();
        await LeakAsync(world);
        var before = world.Objects.LiveBlobs;

        // The scan reads a blob before it decides on it.
        world.Objects.Routing.Peers.Gate = async _ => await world.Store.MarkRebuiltAsync(default);

        await RunAsync(world, 2 * Interval);

        world.Objects.LiveBlobs.ShouldBe(before, ignoreOrder: true);
        world.Log.Events.ShouldContain(6411);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_reference_without_a_key_is_released_unless_it_predates_a_loss(bool isMarked, int left)
    {
        await using var world = await StartAsync();
        await RunAsync(world, TimeSpan.FromHours(2));
        await StopBeforeCommitAsync(world, () => world.Objects.CopyAsync("key-1", "copy"));
        await (isMarked ? MarkAsync(world) : Task.CompletedTask);

        await RunAsync(world, 2 * Interval);

        (await world.Objects.ScanAsync(isDryRun: true)).References.ShouldBe(new ReferenceTally(left, 0));
    }

    [Theory]
    [InlineData(1, 20, 30)]
    [InlineData(8, 20, 30)]
    [InlineData(24, 11, 14)]
    public async Task A_paced_pass_is_as_fast_as_30_days_need_and_no_faster(int blobsADay, int daysMin, int daysMax)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int i = 0; i < 300; i++)
        {
            await world.PutWellAsync($"key-{i}", [1]);
        }

        var options = new GarbageScanOptions { BlobsPerSecond = blobsADay / 86400.0, PassLength = 25 * Interval };
        var pace = await ScanPace.MeasureAsync(world.Listing, options, default);
        double seconds = 0;
        foreach (var group in world.Listing.Partitions.Chunk(pace.GroupSize))
        {
            seconds += (await pace.RatesOfAsync(group, default))
                .Zip(group, (rate, partition) => world.LiveBlobs.Count(id => id.Partition == partition) / rate).Max();
        }

        (seconds / 86400).ShouldBeInRange(daysMin, daysMax);
    }

    [Fact]
    public async Task A_restart_continues_each_partition_of_a_paced_pass()
    {
        await using var world = await StartAsync();
        await LeakAsync(world);
        var (time, nodes) = (world.Objects.Routing.Time, world.Objects.Nodes);
        var schedule = new GarbageScanSchedule(Interval, 1e-7, Guid.Empty, IsShared: false) { IsPaced = true };
        time.Advance(2 * Interval);
        using var stop = new CancellationTokenSource();
        nodes.BeforePage = () => time.Advance(TimeSpan.FromSeconds(5));

        // The empty partitions end at once, and the others wait for their rate.
        Task stopped = RunPacedAsync(stop.Token);
        while (await world.Store.Settings.FindAsync("mapping/scan", default) is null && !stopped.IsCompleted)
        {
            await Task.Yield();
        }

        await stop.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(stopped);
        world.Objects.LiveBlobs.Count.ShouldBe(5);
        schedule = schedule with { BlobsPerSecond = 0 };
        await RunPacedAsync(default);

        world.Objects.LiveBlobs.Count.ShouldBe(1);

        async Task RunPacedAsync(CancellationToken token) => await new GarbageScanWorker(
            world.Objects.NewScan(), world.Objects.Metadata, schedule, time, world.Log).RunOnceAsync(token);
    }

    [Fact]
    public async Task A_restart_continues_the_pass()
    {
        await using var world = await StartAsync();
        await LeakAsync(world);
        var nodes = world.Objects.Nodes;
        using var stop = new CancellationTokenSource();
        nodes.BeforePage = () =>
        {
            world.Objects.Routing.Time.Advance(TimeSpan.FromSeconds(5));
            if (nodes.Requests == 5)
            {
                stop.Cancel();
            }
        };
        GarbageScanWorker worker = await WakeAsync(world, 2 * Interval);
        await Should.ThrowAsync<OperationCanceledException>(async () => await worker.RunOnceAsync(stop.Token));
        nodes.BeforePage = null;
        int requests = nodes.Requests;
        Encoding.UTF8.GetString((await world.Store.Settings.FindAsync("mapping/scan", default))!.Value.Span)
            .ShouldBe(Release4.Scan);

        await RunAsync(world, TimeSpan.Zero);
        nodes.Requests.ShouldBe(requests, "the stopped gateway still has the lease");
        await RunAsync(world, TimeSpan.FromMinutes(1));

        (nodes.Requests - requests).ShouldBeInRange(1, 3, "of six partitions");
        world.Objects.LiveBlobs.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_gateway_that_has_lost_the_lease_leaves_the_position_of_its_successor()
    {
        await using var world = await StartAsync();
        await LeakAsync(world);
        var settings = world.Objects.Metadata.Settings;
        byte[] position = Encoding.UTF8.GetBytes("""{"finishedAt":"2020-01-01T00:00:00+00:00","position":null}""");
        world.Objects.Routing.Peers.Gate = async _ =>
        {
            await settings.PutAsync("mapping/scan/lease", Release4.Lease(DateTimeOffset.UnixEpoch), null, default);
            await settings.PutAsync("mapping/scan", position, null, default);
        };

        await RunAsync(world, 2 * Interval);

        (await settings.FindAsync("mapping/scan", default))!.Value.ToArray().ShouldBe(position);
    }

    [Fact]
    public async Task A_gateway_whose_clock_is_days_ahead_deletes_no_upload_in_flight()
    {
        await using var world = await StartAsync();
        var ahead = new ShiftedClock(world.Objects.Routing.Time) { Shift = 2 * Interval };
        GarbageScanWorker right = Create(world);
        var wrong = new GarbageScanWorker(
            new GarbageScan(
                world.Objects.Listing,
                world.Objects.Metadata,
                world.Objects.Routing.Router,
                ahead,
                NullLogger<GarbageScan>.Instance),
            world.Objects.Metadata,
            new GarbageScanSchedule(Interval, 0, new RandomIdSource().NextId(), IsShared: true),
            ahead,
            world.Log);

        // Until its deadline, nothing tells a leak from an upload that will commit.
        await LeakAsync(world);
        var before = world.Objects.LiveBlobs;
        for (int poll = 0; poll < 40; poll++)
        {
            await wrong.RunOnceAsync(default);
            await right.RunOnceAsync(default);
            world.Objects.Routing.Time.Advance(TimeSpan.FromSeconds(15));
        }

        world.Objects.LiveBlobs.ShouldBe(before, ignoreOrder: true);
        world.Log.Events.Count(id => id == 6412).ShouldBe(2, "each gateway warns once");

        ahead.Shift = TimeSpan.Zero;
        world.Objects.Routing.Time.Advance(2 * Interval);
        await wrong.RunOnceAsync(default);
        world.Objects.Routing.Time.Advance(ClockWait);
        await wrong.RunOnceAsync(default);
        world.Objects.LiveBlobs.Count.ShouldBe(before.Count - 4);
    }

    [Fact]
    public async Task Gateways_store_no_time_between_passes()
    {
        await using var world = await StartAsync();
        GarbageScanWorker[] gateways = [Create(world), Create(world)];
        HashSet<ulong> versions = [];
        for (int poll = 0; poll < 40; poll++)
        {
            await gateways[poll % 2].RunOnceAsync(default);
            versions.Add((await world.Objects.Metadata.Settings.FindAsync("mapping/scan/clock", default))!.Version);
            world.Objects.Routing.Time.Advance(TimeSpan.FromMinutes(5));
        }

        versions.ShouldHaveSingleItem();
    }

    private static async Task<BackupWorld> StartAsync()
    {
        var world = await BackupWorld.CreateAsync();
        GarbageScanWorker worker = Create(world);
        await worker.PrepareAsync(default);
        await worker.RunOnceAsync(default);
        return world;
    }

    private static GarbageScanWorker Create(BackupWorld world) => new(
        world.Objects.NewScan(),
        world.Objects.Metadata,
        new GarbageScanSchedule(Interval, 0, new RandomIdSource().NextId(), IsShared: true),
        world.Objects.Routing.Time,
        world.Log);

    private static async Task RunAsync(BackupWorld world, TimeSpan after) =>
        await (await WakeAsync(world, after)).RunOnceAsync(default);

    /// <summary>Advances the time, and returns a new gateway's worker that has compared its clock meanwhile.</summary>
    private static async Task<GarbageScanWorker> WakeAsync(BackupWorld world, TimeSpan after)
    {
        GarbageScanWorker worker = Create(world);
        if (after > ClockWait)
        {
            world.Objects.Routing.Time.Advance(after - ClockWait);
            await worker.RunOnceAsync(default);
        }

        world.Objects.Routing.Time.Advance(after > ClockWait ? ClockWait : after);
        return worker;
    }

    private static async Task MarkAsync(BackupWorld world) =>
        await StoreProvenance.MarkAsync(world.Store.Settings, world.Objects.Routing.Time.GetUtcNow(), default);

    private static async Task LeakAsync(BackupWorld world)
    {
        int blobs = world.Objects.LiveBlobs.Count;
        await StopBeforeCommitAsync(world, () => world.Objects.PutAsync("leaked", RouterWorld.Bytes(10_000)));
        world.Objects.LiveBlobs.Count.ShouldBe(blobs + 4);
    }

    private static async Task StopBeforeCommitAsync(BackupWorld world, Func<Task<Outcome<StoredObject>>> write)
    {
        world.Objects.Metadata.Before = operation => operation == nameof(IMetadataStore.CommitObjectAsync)
            ? throw new IOException("stopped")
            : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(write);
        world.Objects.Metadata.Before = null;
    }
}
