using Ambry.Disks;
using Ambry.Log;
using Ambry.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Log.LogTesting;

namespace Ambry.Tests.Log;

public sealed class LogSalvageTests
{
    private const int Records = 30;
    private const int RecordBytes = 10_000;

    [Fact]
    public async Task A_whole_log_is_left_alone()
    {
        SimDisk disk = await FillAsync();

        (await SalvageAsync(disk)).ShouldBeFalse();

        disk.ListDirectories("aside").ShouldBeEmpty();
    }

    [Fact]
    public async Task Holes_cost_only_their_own_records_and_the_originals_are_kept()
    {
        SimDisk disk = await DamageAsync();
        byte[] original = (await disk.TryReadAllAsync(Segment(3), 1 << 20, default))!;

        (await SalvageAsync(disk)).ShouldBeTrue();

        (await disk.TryReadAllAsync("aside/0/0000000003.log.original", 1 << 20, default)).ShouldBe(original);
        (await SalvageAsync(disk)).ShouldBeFalse();
        await ShouldHaveTheRestAsync(disk);
    }

    [Fact]
    public async Task A_salvage_can_be_repeated_wherever_the_power_is_cut()
    {
        SimDisk disk = await DamageAsync();
        List<SimDisk> cuts = [];
        disk.CallBegun = _ => cuts.Add(disk.Fork());
        await SalvageAsync(disk);
        disk.CallBegun = null;

        cuts.Count.ShouldBeGreaterThan(10);
        foreach ((int seed, SimDisk cut) in cuts.Index())
        {
            SimDisk after = cut.Crash(seed);
            await SalvageAsync(after);
            await ShouldHaveTheRestAsync(after);
        }
    }

    [Fact]
    public async Task The_records_of_two_writers_are_kept_although_their_numbers_repeat()
    {
        SimDisk first = await FillAsync(count: 1);
        SimDisk second = first.Fork();
        await AppendAsync(first, [Bytes(2, 100), Bytes(3, 100)]);
        await AppendAsync(second, [Bytes(4, 2000), Bytes(5, 2000), Bytes(6, 2000)]);
        byte[] overwriting = (await first.TryReadAllAsync(Segment(0), 1 << 20, default))!;
        using (IDiskFile file = second.Open(Segment(0), create: false))
        {
            await file.WriteAsync(0, [overwriting], default);
        }

        await SalvageAsync(second);

        await using AppendLog log = await Open(second);
        (await ReadAll(log)).Select(record => record.Part0)
            .ShouldBe([Bytes(1, RecordBytes), Bytes(2, 100), Bytes(3, 100), Bytes(6, 2000), Bytes(5, 2000)]);
    }

    private static async Task<bool> SalvageAsync(SimDisk disk) =>
        await new LogSalvage(disk, Folder, $"aside/{disk.ListDirectories("aside").Count}").RunAsync(null, default);

    private static async Task AppendAsync(SimDisk disk, IEnumerable<byte[]> records)
    {
        await using AppendLog log = await Open(disk);
        foreach (byte[] record in records)
        {
            await log.AppendAsync(new LogAppend(1, record), default);
        }
    }

    /// <summary>A segment holds six records.</summary>
    private static async Task<SimDisk> FillAsync(int count = Records)
    {
        var disk = new SimDisk();
        await AppendAsync(disk, Enumerable.Range(1, count).Select(lsn => Bytes(lsn, RecordBytes)));
        return disk;
    }

    /// <summary>Removes the records 1 to 6, 11, 12 and 20, and the header of the last segment.</summary>
    private static async Task<SimDisk> DamageAsync()
    {
        SimDisk disk = await FillAsync();
        disk.Delete(Segment(0));
        using IDiskFile cut = disk.Open(Segment(1), create: false), holed = disk.Open(Segment(3), create: false);
        using IDiskFile headless = disk.Open(Segment(4), create: false);
        cut.Truncate(45_000);
        await cut.SyncAsync(default);
        await holed.WriteAndSyncAsync(10_100 + 64, [new byte[5000]], default);
        await headless.WriteAndSyncAsync(0, [new byte[64]], default);
        await disk.SyncDirectoryAsync(Folder, default);
        return disk;
    }

    private static async Task ShouldHaveTheRestAsync(SimDisk disk)
    {
        await AppendAsync(disk, [Bytes(Records + 1, RecordBytes)]);
        await using AppendLog log = await Open(disk);
        var records = await ReadAll(log);
        records.Select(record => (int)record.Lsn).ShouldBe(Enumerable.Range(7, Records - 5).Except([11, 12, 20]));
        records.ShouldAllBe(record => record.Part0.SequenceEqual(Bytes((int)record.Lsn, RecordBytes)));
    }
}
