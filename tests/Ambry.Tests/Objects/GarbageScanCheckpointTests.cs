using System.Text.Json;
using Ambry.Objects.Consistency;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class GarbageScanCheckpointTests
{
    [Fact]
    public async Task A_scan_from_a_stored_checkpoint_reports_what_an_unbroken_one_does()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int i = 0; i < 20; i++)
        {
            await GarbageScanTests.LeakAsync(world, "leaked" + i, [1, 2, 3]);
        }

        world.Age();
        var options = new GarbageScanOptions { BlobsPerSecond = 0, PageRecords = 4, ListMax = 15 };
        var (progress, stored) = (new GarbageScanProgress(), new List<string>());
        progress.Checkpoint = (_, _) =>
        {
            stored.Add(JsonSerializer.Serialize(GarbageScanCheckpoint.Of(progress)));
            return default;
        };
        var whole = await world.NewScan().RunAsync(options, progress, default);

        stored.Count.ShouldBeGreaterThan(4);
        foreach (string json in stored)
        {
            var resumed = new GarbageScanProgress(JsonSerializer.Deserialize<GarbageScanCheckpoint>(json));
            var report = await world.NewScan().RunAsync(options, resumed, default);
            (report.Examined, report.Unreferenced).ShouldBe((20L, whole.Unreferenced));
            report.Listed.Select(blob => blob.Id).ShouldBe(whole.Listed.Select(blob => blob.Id));
        }

        var last = new GarbageScanProgress(JsonSerializer.Deserialize<GarbageScanCheckpoint>(stored[^1]));
        whole.Positions.Count.ShouldBeGreaterThan(1);
        whole.Positions.Count(position => !last.IsDone(position.Partition)).ShouldBe(1);
    }
}
