using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>The scrub and hard delete keep their place over a restart. Each blob takes one step.</summary>
public sealed class PassPositionTests
{
    private const int Blobs = 3;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Runs_of_one_step_scrub_every_record_once(bool crashes)
    {
        await using NodesWorld world = await FillAsync(partitions: 3, Blobs);
        for (int run = 0; run < 3 * Blobs; run++)
        {
            world.Time.Advance(TimeSpan.FromMinutes(crashes ? 1 : 0));
            (await ScrubAsync(world)).ShouldBe(1);
            await (crashes ? Task.CompletedTask : world.StopAsync(0));
            world.Crash(0);
            await world.StartAsync(0);
        }

        (await ScrubAsync(world)).ShouldBe(0);
        world.Time.Advance(TimeSpan.FromDays(1));
        (await ScrubAsync(world)).ShouldBe(1);
    }

    [Fact]
    public async Task Daily_restarts_reach_the_last_partition_although_the_first_is_due_again()
    {
        await using NodesWorld world = await FillAsync(partitions: 3, Blobs);
        SimDisk disk = world.DiskOf(0, "/d0");
        disk.FlipBit($"partitions/2/log/{disk.ListFiles("partitions/2/log")[0]}", 3 << 19, 1);
        for (int run = 0; run < (3 * Blobs) - 1; run++)
        {
            await world.StopAsync(0);
            world.Time.Advance(TimeSpan.FromDays(1));
            await world.StartAsync(0);
            await ScrubAsync(world);
        }

        (await world[0].Audit.FindCopiesAsync([NodesWorld.Blob(2, 1)], default))[0].DamagedAt.ShouldNotBeNull();
    }

    /// <summary>The steps are as slow, against their pauses, as those of a busy 20 TB disk.</summary>
    [Fact]
    public async Task With_a_crash_each_day_a_slow_disk_is_verified_within_30_days()
    {
        var clock = new SkippingClock();
        await using var world = new NodesWorld(nodes: 1, partitions: 2) { Time = clock };
        world.Options.SegmentBytesMin = world.Options.SegmentBytesMax = (1 << 20) + 8192;
        world.Options.Maintenance = new() { ScrubBytesPerSecond = 4, ScrubPassTime = TimeSpan.FromDays(25) };
        await world.StartAsync(0);
        for (int number = 0; number < 30; number++)
        {
            (await world.PutLargeAsync(0, (uint)number % 2, number)).ShouldBe(PeerError.None);
        }

        HashSet<string> read = [];
        while (read.Count < 30)
        {
            world.DiskOf(0, "/d0").ReadFault = path =>
            {
                clock.Advance(TimeSpan.FromHours(path.Contains("/log/") && read.Add(path) ? 10 : 0));
                return null;
            };
            await clock.SkipDelaysAsync(world[0].Maintenance.Scrub[0].RunOnceAsync(default).AsTask());
            (clock.GetUtcNow() - clock.Start).TotalDays.ShouldBeLessThan(30);
            world.Crash(0);
            await world.StartAsync(0);
        }
    }

    [Fact]
    public async Task A_damaged_position_costs_only_the_position()
    {
        await using NodesWorld world = await FillAsync(partitions: 1, Blobs);
        await ScrubAsync(world);
        await world.StopAsync(0);
        world.DiskOf(0, "/d0").FlipBit("partitions/0/scrub.position", 56, 1);
        await world.StartAsync(0);

        for (int step = 0; step <= Blobs; step++)
        {
            (await ScrubAsync(world)).ShouldBe(step < Blobs ? 1 : 0);
        }
    }

    [Fact]
    public async Task Empty_stores_get_no_writes()
    {
        await using NodesWorld world = await FillAsync(partitions: 2, blobs: 0);
        int calls = world.DiskOf(0, "/d0").MutatingCalls;
        for (int step = 0; step < 5; step++)
        {
            await ScrubAsync(world);
        }

        world.DiskOf(0, "/d0").MutatingCalls.ShouldBe(calls);
    }

    [Fact]
    public async Task Runs_of_one_step_finish_a_pass_of_hard_delete()
    {
        await using NodesWorld world = await FillAsync(partitions: 1, blobs: 9);
        for (int number = 0; number < Blobs; number++)
        {
            (await world.DeleteAsync(0, 0, number)).ShouldBe(PeerError.None);
        }

        world.Time.Advance(TimeSpan.FromDays(8));
        world.Options.Maintenance.HardDelete = true;
        for (int run = 0; run <= Blobs; run++)
        {
            await world.StopAsync(0);
            await world.StartAsync(0);
            int steps = await StepAsync(world[0].Maintenance.HardDelete[0].RunOnceAsync, world.Time);
            steps.ShouldBe(run < Blobs ? 1 : 0);
        }
    }

    /// <summary>Lets the time pass that a step waits for its rate limit.</summary>
    internal static async Task<int> StepAsync(Func<CancellationToken, ValueTask<int>> run, FakeTimeProvider time)
    {
        Task<int> step = run(default).AsTask();
        while (!step.IsCompleted)
        {
            time.Advance(TimeSpan.FromMilliseconds(1));
            await Task.Yield();
        }

        return await step;
    }

    private static Task<int> ScrubAsync(NodesWorld world) =>
        StepAsync(world[0].Maintenance.Scrub[0].RunOnceAsync, world.Time);

    private static async Task<NodesWorld> FillAsync(int partitions, int blobs)
    {
        var world = new NodesWorld(nodes: 1, partitions);
        await world.StartAsync(0);
        for (int i = 0; i < partitions * blobs; i++)
        {
            (await world.PutLargeAsync(0, (uint)(i / blobs), i % blobs)).ShouldBe(PeerError.None);
        }

        return world;
    }
}
