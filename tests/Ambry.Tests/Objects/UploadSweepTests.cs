using Ambry.Objects;
using Ambry.Objects.Consistency;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class UploadSweepTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromDays(7);

    [Fact]
    public async Task Only_uploads_that_nobody_goes_on_with_are_aborted()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        string left = await world.BeginUploadAsync("left");
        await world.PutPartAsync("left", left, 1, [1]);
        string slow = await world.BeginUploadAsync("slow");
        await world.PutPartAsync("slow", slow, 1, [1]);
        world.Routing.Time.Advance(Limit);
        await world.PutPartAsync("slow", slow, 2, [2]);
        string young = await world.BeginUploadAsync("left");
        var sweep = new UploadSweep(
            world.Metadata, world.Routing.Time, Limit, NullLogger<UploadSweep>.Instance);

        (await sweep.RunOnceAsync(default)).ShouldBe(1);
        (await sweep.RunOnceAsync(default)).ShouldBe(0);

        (await world.Store.FindUploadAsync(ObjectsWorld.Path("left"), left, default)).Error
            .ShouldBe(ObjectError.NoSuchUpload);
        (await world.Store.FindUploadAsync(ObjectsWorld.Path("left"), young, default)).Error.ShouldBe(ObjectError.None);
        (await world.Store.FindUploadAsync(ObjectsWorld.Path("slow"), slow, default)).Error.ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();
        world.LiveBlobs.Count.ShouldBe(2);
    }
}
