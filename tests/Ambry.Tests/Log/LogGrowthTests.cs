using Ambry.Disks;
using Ambry.Log;
using Ambry.Testing;
using Ambry.Testing.Simulation;
using Shouldly;
using Xunit;
using static Ambry.Tests.Log.LogTesting;

namespace Ambry.Tests.Log;

/// <summary>A log whose first segment is an eighth of the full size.</summary>
public sealed class LogGrowthTests
{
    private const long First = AppendLogOptions.MinSegmentBytes;
    private const long Full = 8 * First;

    private static readonly LogAppend Record = new(1, Bytes(1, 30_000), Part3: Bytes(2, 100));

    [Fact]
    public async Task Segments_double_up_to_the_full_size_also_across_openings()
    {
        SimDisk disk = DiskOf(10 * Full);
        await using (AppendLog young = await Open(disk, Growing()))
        {
            (disk.CapacityBytes - disk.FreeBytes).ShouldBe(First);
            await AppendAsync(young, 3);
        }

        await using AppendLog log = await Open(disk, Growing());
        await AppendAsync(log, 30);

        SizesOf(log).ShouldBe([First, 2 * First, 4 * First, Full, Full]);
        (await ReadAll(log)).Count.ShouldBe(33);
    }

    [Theory]
    [InlineData(3 * Full, 0)]
    [InlineData(10 * Full, 2 * Full)]
    public async Task A_log_on_a_tight_disk_or_with_a_reserve_starts_at_full_size(long diskBytes, long reserveBytes)
    {
        await using AppendLog log = await Open(DiskOf(diskBytes), Growing(reserveBytes));

        SizesOf(log).ShouldBe([Full]);
    }

    [Fact]
    public async Task A_record_must_fit_the_first_segment()
    {
        await using AppendLog log = await Open(new SimDisk(), Growing());

        await Should.ThrowAsync<ArgumentException>(
            async () => await log.AppendAsync(new LogAppend(1, new byte[First]), default));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Full)]
    public async Task A_batch_that_cannot_grow_the_log_loses_only_the_refused_record(long freeBytes)
    {
        SimDisk disk = DiskOf(10 * Full);
        AppendLog log = await Open(disk, Growing());
        using IDiskFile filler = disk.Open("filler", create: true);
        filler.Preallocate(disk.FreeBytes - freeBytes);

        LogAppend[] batch = [Record, Record, Record, new(1, Bytes(3, 100))];
        Task<AppendedRecord>[] appends = [.. batch.Select(record => log.AppendAsync(record, default).AsTask())];

        await Should.ThrowAsync<LogFullException>(appends[2]);
        (await appends[3]).Lsn.ShouldBe(3);
        disk.FreeBytes.ShouldBe(freeBytes);
        filler.Truncate(0);
        await AppendAsync(log, 1);
        await using AppendLog again = await Open(disk.Crash(1), Growing());
        (await ReadAll(again)).Select(record => record.Part0.Length).ShouldBe([30_000, 30_000, 100, 30_000]);
    }

    [Fact]
    public void A_power_cut_at_any_call_of_the_growth_keeps_the_acknowledged_records() => OneThread.Run(async () =>
    {
        var whole = new SimDisk();
        (await AppendUntilStoppedAsync(whole)).ShouldBe(8);
        for (int seed = 0; seed < 3 * whole.MutatingCalls; seed++)
        {
            var disk = new SimDisk { StopAtCall = 1 + (seed / 3) };
            int acknowledged = await AppendUntilStoppedAsync(disk);

            await using AppendLog log = await Open(disk.Crash(seed), Growing());
            int found = (await ReadAll(log)).Count;
            found.ShouldBeGreaterThanOrEqualTo(acknowledged, $"seed {seed}");
            await AppendAsync(log, 8 - found);
            SizesOf(log).ShouldBe([First, 2 * First, 4 * First], $"seed {seed}");
        }
    });

    private static SimDisk DiskOf(long bytes) => new() { KeepsReservations = true, CapacityBytes = bytes };

    private static long[] SizesOf(AppendLog log) => [.. log.Segments.Select(segment => segment.SizeBytes)];

    private static AppendLogOptions Growing(long reserveBytes = 0) =>
        new() { FirstSegmentBytes = First, SegmentBytes = Full, HeadroomBytes = Full, ReserveBytes = reserveBytes };

    private static async Task AppendAsync(AppendLog log, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await log.AppendAsync(Record, default);
        }
    }

    private static async Task<int> AppendUntilStoppedAsync(SimDisk disk)
    {
        int acknowledged = 0;
        try
        {
            await using AppendLog log = await Open(disk, Growing());
            for (; acknowledged < 8; acknowledged++)
            {
                await log.AppendAsync(Record, default);
            }

            return acknowledged;
        }
        catch (IOException)
        {
            return acknowledged;
        }
    }
}
