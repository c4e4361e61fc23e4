using Ambry.Protocol;
using Ambry.Server;
using Ambry.Store.Compaction;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>One disk with room for about 750 blobs, and a compaction rate that frees next to nothing.</summary>
public sealed class SteadyOverwriteTests
{
    private const int Live = 375;

    private readonly SkippingClock _clock = new();
    private readonly MaintenanceOptions _options = new()
    {
        ObjectAccount = 1,
        CompactionRate = ThrottleOptions.Fixed(100),
        CompactionFollowsWrites = true,
        PutDelayMax = TimeSpan.FromMilliseconds(800),
    };

    [Fact]
    public async Task A_client_that_would_fill_the_disk_within_the_least_retention_is_slowed_and_not_refused()
    {
        await using DiskWorld world = await OpenAsync(_options);
        var random = new Random(1);
        int[] live = [.. Enumerable.Range(0, Live)];
        for (int number = Live; number < 5 * Live; number++)
        {
            (await WaitAsync(world.PutAsync(0, number))).ShouldBe(PeerError.None);
            int key = random.Next(Live);
            await DeleteAsync(world, live[key]);
            live[key] = number;
            if (number % 10 == 0)
            {
                await WaitAsync(world.Node.Maintenance.Compaction[0].RunIfFillingAsync(default).AsTask());
            }
        }

        // Four times the free space, of which about half is used in each minute.
        (_clock.GetUtcNow() - _clock.Start).TotalMinutes.ShouldBeInRange(3, 15);
    }

    [Fact]
    public async Task A_client_too_slow_to_be_delayed_gets_the_least_retention_before_the_disk_is_full()
    {
        _options.DeletedRetentionMin = TimeSpan.Zero;
        await using DiskWorld world = await OpenAsync(_options, diskBytes: 3000 << 10);
        for (int number = 0; number < Live; number++)
        {
            (await WaitAsync(world.PutAsync(0, Live + number))).ShouldBe(PeerError.None);
            await DeleteAsync(world, number);
            _clock.Advance(TimeSpan.FromMilliseconds(250));
            await WaitAsync(world.Node.Maintenance.Compaction[0].RunIfFillingAsync(default).AsTask());
        }
    }

    [Fact]
    public async Task Live_data_fills_the_disk_without_a_delay()
    {
        await using DiskWorld world = await OpenAsync(_options);
        await DeleteAsync(world, 0);

        for (int number = Live; await WaitAsync(world.PutAsync(0, number)) == PeerError.None; number++)
        {
            _clock.GetUtcNow().ShouldBe(_clock.Start);
        }
    }

    [Fact]
    public async Task Overwrites_pay_for_their_compaction_while_there_is_room()
    {
        _options.DeletedRetention = TimeSpan.Zero;
        await using DiskWorld world = await OpenAsync(_options, diskBytes: 1L << 30);
        for (int number = 0; number < Live; number += 2)
        {
            await world.PutAsync(0, Live + number);
            await DeleteAsync(world, number);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        DateTimeOffset began = _clock.GetUtcNow();
        (await WaitAsync(world.Node.Maintenance.Compaction[0].RunOnceAsync(default).AsTask())).ShouldBePositive();

        _clock.GetUtcNow().ShouldBe(began);
    }

    [Fact]
    public async Task A_large_store_with_room_is_scanned_once_a_day()
    {
        var scans = new ScanCounter();
        await using DiskWorld world = await OpenAsync(
            new() { CompactionPolicy = scans, CompactionRate = ThrottleOptions.Fixed(0), SmallStoreEntries = 100 });
        for (int hour = 0; hour < 10 * 24; hour++)
        {
            await DeleteAsync(world, hour);
            await world.Node.Maintenance.Compaction[0].RunOnceAsync(default);
            _clock.Advance(TimeSpan.FromHours(1));
        }

        scans.Count.ShouldBe(10);
    }

    private static async Task DeleteAsync(DiskWorld world, int number) =>
        (await world.Node.DeleteAsync(new(DiskWorld.Blob(0, number), world.Time.GetUtcNow()), default))
        .ShouldBe(PeerError.None);

    private Task<T> WaitAsync<T>(Task<T> work) => _clock.SkipDelaysAsync(work);

    private async Task<DiskWorld> OpenAsync(MaintenanceOptions options, long diskBytes = 4400 << 10)
    {
        var world = new DiskWorld(disks: 1, partitions: 1)
        {
            Time = _clock,
            Options = new() { SegmentBytesMin = 64 << 10, SegmentBytesMax = 64 << 10, Maintenance = options },
        };
        (world.Disks[0].KeepsReservations, world.Disks[0].CapacityBytes) = (true, diskBytes);
        await world.OpenAsync();
        for (int number = 0; number < Live; number++)
        {
            (await world.PutAsync(0, number)).ShouldBe(PeerError.None);
        }

        return world;
    }

    private sealed class ScanCounter : ICompactionPolicy
    {
        public int Count { get; private set; }

        public CompactionRange? Choose(StoreStatistics statistics)
        {
            Count++;
            return null;
        }
    }
}
