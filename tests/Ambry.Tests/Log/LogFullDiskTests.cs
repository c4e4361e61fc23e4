using Ambry.Disks;
using Ambry.Log;
using Ambry.Testing;
using Ambry.Testing.Simulation;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Log.LogTesting;

namespace Ambry.Tests.Log;

/// <summary>A full disk where overwriting takes room: on btrfs, and on XFS after a copy of the folder.</summary>
public sealed class LogFullDiskTests
{
    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    public void Appends_without_room_are_refused_and_the_log_reads_on_and_takes_more_when_there_is_some(
        DurabilityMode mode) => OneThread.Run(async () =>
    {
        var disk = new SimDisk { CopiesOnWrite = true };
        await using AppendLog log = await Open(disk, Options(mode, zeroAheadBytes: 4096));
        await log.AppendAsync(new LogAppend(1, Bytes(1, 300)), default);
        await log.AppendAsync(new LogAppend(1, Bytes(2, 300)), default);
        disk.CapacityBytes = disk.UsedBytes + 700;

        // On one thread they make one batch, which has no room although its first record would.
        // Three of the same size: should the second or third come back, they fit behind the one that comes next.
        Task<AppendedRecord>[] refused = [.. Enumerable.Range(10, 3).Select(
            seed => log.AppendAsync(new LogAppend(1, Bytes(seed, 300)), default).AsTask())];
        foreach (Task<AppendedRecord> one in refused)
        {
            (await Assert.ThrowsAsync<LogFullException>(() => one)).InnerException.ShouldBeOfType<DiskFullException>();
        }

        (await ReadAll(log)).Count.ShouldBe(2);
        await log.SyncAsync(default);
        log.SyncedLsn.ShouldBe(2);

        disk.CapacityBytes = long.MaxValue;
        (await log.AppendAsync(new LogAppend(1, Bytes(3, 300)), default)).Lsn.ShouldBe(3);
        await log.SyncAsync(default);
        for (int seed = 0; seed < 20; seed++)
        {
            await using AppendLog after = await Open(disk.CrashedCopy(seed));
            (await ReadAll(after)).Select(record => record.Part0)
                .ShouldBe([Bytes(1, 300), Bytes(2, 300), Bytes(3, 300)]);
        }
    });

    [Fact]
    public async Task A_small_append_finds_room_that_is_too_little_for_the_zeros_behind_it()
    {
        var disk = new SimDisk { CopiesOnWrite = true };
        await using AppendLog log = await Open(disk, Options(zeroAheadBytes: 4096));
        disk.CapacityBytes = disk.UsedBytes + 1000;

        (await log.AppendAsync(new LogAppend(1, Bytes(1, 300)), default)).Lsn.ShouldBe(1);

        (await ReadAll(log)).Count.ShouldBe(1);
    }

    [Fact]
    public async Task What_one_segment_had_no_room_for_is_not_covered_in_the_next()
    {
        var disk = new SimDisk { CopiesOnWrite = true };
        await using AppendLog log = await Open(disk);
        await log.AppendAsync(new LogAppend(1, Bytes(1, 300)), default);
        disk.CapacityBytes = disk.UsedBytes + 700;
        await Should.ThrowAsync<LogFullException>(
            async () => await log.AppendAsync(new LogAppend(1, Bytes(2, 5000)), default));

        disk.CapacityBytes = long.MaxValue;
        await log.SealTailAsync(default);
        await log.AppendAsync(new LogAppend(1, Bytes(3, 10)), default);

        disk.Contents(Segment(1)).Length.ShouldBeLessThan(1000);
    }

    [Theory]
    [InlineData(DurabilityMode.Group)]
    [InlineData(DurabilityMode.Interval)]
    public async Task A_copied_tail_that_could_not_be_left_at_the_start_is_left_once_there_is_room(DurabilityMode mode)
    {
        var (disk, time) = (new SimDisk(), new FakeTimeProvider());
        await (await Open(disk)).DisposeAsync();
        disk.CopiedPaths.Add(Segment(0));
        disk.CapacityBytes = disk.UsedBytes + 1000;
        await using AppendLog log = await AppendLog.OpenAsync(disk, Folder, Options(mode), time, null, default);
        (await log.AppendAsync(new LogAppend(1, Bytes(1, 10)), default)).Position.Segment.ShouldBe(0u);

        disk.CapacityBytes = long.MaxValue;
        time.Advance(TimeSpan.FromSeconds(1));

        (await log.AppendAsync(new LogAppend(1, Bytes(2, 10)), default)).Position.Segment.ShouldBe(1u);
        await log.SyncAsync(default);
        await using AppendLog after = await Open(disk.CrashedCopy(1));
        (await ReadAll(after)).Select(record => record.Part0).ShouldBe([Bytes(1, 10), Bytes(2, 10)]);
    }

    [Theory]
    [InlineData("new")]
    [InlineData("rolled")]
    [InlineData("closed")]
    public async Task A_tail_that_is_too_short_to_have_a_block_still_takes_appends_on_a_full_disk(string tail)
    {
        var disk = new SimDisk { InPlaceBytesMin = 512, KeepsReservations = true };
        AppendLog log = await Open(disk);
        if (tail == "rolled")
        {
            await log.AppendAsync(new LogAppend(1, Bytes(1, 10)), default);
            await log.SealTailAsync(default);
        }

        await (tail == "closed" ? log.DisposeAsync() : default);
        disk.CapacityBytes = disk.UsedBytes;
        await using AppendLog open = tail == "closed" ? await Open(disk) : log;

        await open.AppendAsync(new LogAppend(1, Bytes(2, 10)), default);

        await using AppendLog after = await Open(disk.CrashedCopy(1));
        (await ReadAll(after))[^1].Part0.ShouldBe(Bytes(2, 10));
    }

    [Fact]
    public async Task A_sync_without_room_leaves_the_outcome_open_and_ends_the_log()
    {
        var disk = new SimDisk();
        await using AppendLog log = await Open(disk);
        disk.SyncFault = _ => new DiskFullException("full", null);

        var record = new LogAppend(1, Bytes(1, 9));
        (await Should.ThrowAsync<IOException>(async () => await log.AppendAsync(record, default)))
            .ShouldNotBeOfType<LogFullException>();

        disk.SyncFault = null;
        await Should.ThrowAsync<IOException>(async () => await log.AppendAsync(record, default));
    }

    [Fact]
    public async Task A_killed_log_opens_for_reading_on_a_full_disk_and_takes_records_when_there_is_room()
    {
        (SimDisk killed, _) = await OneThenABatch(Bytes(2, 5000), Bytes(3, 5000));
        SimDisk disk = killed.Kill();
        (disk.CopiesOnWrite, disk.CapacityBytes) = (true, disk.UsedBytes + 1000);
        var time = new FakeTimeProvider();
        await using (AppendLog log = await AppendLog.OpenAsync(disk, Folder, Options(), time, null, default))
        {
            (await ReadAll(log)).Count.ShouldBe(3);
            log.DurableLsn.ShouldBe(3);
            log.SyncedLsn.ShouldBe(1, "what follows is read from the cache");
            await Should.ThrowAsync<LogFullException>(
                async () => await log.AppendAsync(new LogAppend(1, Bytes(4, 10)), default));
            await Should.ThrowAsync<DiskFullException>(async () => await log.SyncAsync(default));

            disk.CapacityBytes = long.MaxValue;
            time.Advance(TimeSpan.FromSeconds(1));
            (await log.AppendAsync(new LogAppend(1, Bytes(4, 10)), default)).Lsn.ShouldBe(4);
            log.SyncedLsn.ShouldBe(4);
        }

        await using AppendLog after = await Open(disk.Crash(1));
        (await ReadAll(after)).Count.ShouldBe(4);
    }

    [Fact]
    public async Task A_log_that_was_open_for_reading_alone_is_closed_as_it_was_found()
    {
        (SimDisk killed, _) = await OneThenABatch(Bytes(2, 5000), Bytes(3, 5000));
        SimDisk disk = killed.Kill();
        byte[] before = disk.Contents(Segment(0));
        (disk.CopiesOnWrite, disk.CapacityBytes) = (true, disk.UsedBytes + 1000);

        await (await Open(disk)).DisposeAsync();

        disk.Contents(Segment(0)).ShouldBe(before);
    }
}
