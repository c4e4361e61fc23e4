using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Server;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A disk that reads nothing any more, while the page cache goes on answering.</summary>
public sealed class ObservedDiskTests
{
    [Theory]
    [InlineData(true, DiskState.Failed)]
    [InlineData(false, DiskState.Healthy)]
    public async Task Only_reads_that_asked_the_device_speak_for_it(bool isCached, DiskState state)
    {
        var disk = new SimDisk
        {
            IsCached = path => isCached && path == "good",
            ReadFault = path => path == "bad" ? new DiskException(DiskFault.Device, "EIO", null) : null,
        };
        var options = new DiskHealthOptions();
        var health = new DiskHealth("/d", options, NullLogger.Instance);
        var observed = new ObservedDisk(disk, health);
        using IDiskFile good = observed.Open("good", create: true);
        using IDiskFile bad = observed.Open("bad", create: true);
        await good.WriteAsync(0, [new byte[100]], default);

        for (int i = 0; i < options.ConsecutiveErrorsMax; i++)
        {
            await Should.ThrowAsync<DiskException>(async () => await bad.ReadAsync(0, new byte[10], default));
            (await good.ReadAsync(0, new byte[10], default)).ShouldBe(10);
        }

        health.State.ShouldBe(state);
    }

    [Fact]
    public async Task A_probe_reads_past_the_page_cache()
    {
        await using var world = new DiskWorld();
        await world.OpenAsync();
        (await world.PutAsync(0, 1)).ShouldBe(PeerError.None);
        world.Disks[0].IsCached = _ => true;
        world.Disks[0].ReadFault = _ => new DiskException(DiskFault.Device, "EIO of a read", null);

        world.Time.Advance(new DiskHealthOptions().ProbeInterval);
        await world.RunAsync(0);

        world.StatusOf(0).State.ShouldBe(DiskState.Failed);
        world.StatusOf(0).Reason!.ShouldContain("EIO");
    }
}
