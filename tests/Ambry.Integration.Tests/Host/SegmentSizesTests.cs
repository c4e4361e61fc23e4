using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Node.Local;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class SegmentSizesTests
{
    private static readonly ServerOptions Defaults = DevDefaults.For("data");

    [Theory]
    [InlineData(160_000_000, false, 4.25)]
    [InlineData(2_000_000_000, false, 29.75)]
    [InlineData(10_000_000_000, false, 128)]
    [InlineData(2_000_000_000, true, 128)]
    public void A_new_store_follows_the_free_space_unless_the_size_is_set(long free, bool isSet, double mebibytes) =>
        SegmentSizes.ForNewStore(
                new SimDisk { CapacityBytes = free },
                Defaults with { Storage = Defaults.Storage with { IsSegmentSizeFixed = isSet } })
            .ShouldBe((long)(mebibytes * (1 << 20)));

    [Theory]
    [InlineData(17, 17)]
    [InlineData(128, 128)]
    [InlineData(256, 128)]
    public async Task A_store_on_a_filled_disk_keeps_the_size_of_its_segments(long stored, long expected)
    {
        const string Folder = "disk0/partitions/2/log";
        var disk = new SimDisk();
        var options = new AppendLogOptions { SegmentBytes = stored << 20 };
        await (await AppendLog.OpenAsync(disk, Folder, options, TimeProvider.System, null, default)).DisposeAsync();
        // A roll that a crash interrupted.
        disk.Open($"{Folder}/0000000001.log", create: true).Dispose();
        disk.CapacityBytes = 1 << 20;

        (await SegmentSizes.FindAsync(disk, Defaults, default)).ShouldBe(expected << 20);
    }

    [Theory]
    [InlineData(500, 400, false, 0)]
    [InlineData(1500, 400, false, 256)]
    [InlineData(20_000, 400, false, 1024)]
    [InlineData(20_000, 400, true, 0)]
    [InlineData(20_000, 3, false, 0)]
    public async Task A_large_disk_with_room_gets_large_segments(long gibibytes, long free, bool isSet, long expected)
    {
        var disk = new SimDisk { CapacityBytes = gibibytes << 30, KeepsReservations = true };
        using var filler = disk.Open("filler", create: true);
        filler.Preallocate((gibibytes - free) << 30);
        ServerOptions options = Defaults with { Storage = Defaults.Storage with { IsSegmentSizeFixed = isSet } };

        (await SegmentSizes.FindLargeAsync(disk, options, default)).ShouldBe(expected << 20);
        (await SegmentSizes.FindLargeAsync(disk, options with { SegmentBytes = 8 << 20 }, default)).ShouldBe(0);
    }

    [Theory]
    [InlineData(128, 10, 1)]
    [InlineData(8192, 32, 64)]
    public void The_metadata_log_fits_its_disk(long disk, int segment, long retained)
    {
        MetadataOptions fitted = Defaults.MetadataStore.ToOptions().FitTo(new SimDisk { CapacityBytes = disk << 20 });

        (fitted.LogSegmentBytes, fitted.LogRetainBytesMax).ShouldBe((segment << 20, retained << 20));
    }
}
