using Ambry.Protocol;
using Ambry.Server;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A disk whose reads wait in a long queue, while it keeps completing calls.</summary>
public sealed class DiskOverloadTests
{
    private static readonly DiskHealthOptions Limits = new();

    private readonly TaskCompletionSource _queue = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(false, DiskState.Healthy)]
    [InlineData(true, DiskState.Failed)]
    public async Task A_probe_waits_for_as_long_as_the_disk_completes_other_calls(bool stalls, DiskState expected)
    {
        await using DiskWorld world = await OverloadAsync(TimeSpan.Zero);
        world.Time.Advance(Limits.ProbeInterval);
        Task<int> probing = world.RunAsync(0).AsTask();

        world.Time.Advance(10 * Limits.ProbeLimit);
        world.Disks[0].Stall = stalls ? Limits.ProbeLimit : TimeSpan.Zero;
        world.Time.Advance(Limits.ProbeLimit);
        _queue.SetResult();

        await probing;
        world.StatusOf(0).State.ShouldBe(expected);
    }

    [Fact]
    public async Task A_new_download_gets_Busy_while_a_running_one_waits_and_finishes()
    {
        await using DiskWorld world = await OverloadAsync(Limits.ReadBacklogMax);
        var first = new GetBlobRequest(DiskWorld.Blob(0, 1));
        Task<GetBlobResponse>[] running =
        [
            world.Node.GetAsync(first with { IsUnderWay = true }, default).AsTask(),
            world.Node.GetAsync(first with { Offset = 100 }, default).AsTask(),
        ];

        Task<PeerError> refused = world.GetAsync(0, 1);
        await ((Task)refused).WaitAsync(TimeSpan.FromSeconds(30))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _queue.SetResult();

        (await refused).ShouldBe(PeerError.Busy);
        foreach (Task<GetBlobResponse> read in running)
        {
            using GetBlobResponse response = await read;
            response.Error.ShouldBe(PeerError.None);
        }

        world.StatusOf(0).State.ShouldBe(DiskState.Healthy);
    }

    [Fact]
    public async Task Cached_objects_and_other_disks_are_served_beside_the_queue()
    {
        await using DiskWorld world = await OverloadAsync(Limits.ReadBacklogMax);
        await world.PutAsync(1, 2);
        world.Disks[0].IsCached = _ => true;

        (await world.GetAsync(0, 1), await world.GetAsync(1, 2)).ShouldBe((PeerError.None, PeerError.None));
    }

    [Fact]
    public async Task A_shorter_queue_refuses_nothing()
    {
        await using DiskWorld world = await OverloadAsync(Limits.ReadBacklogMax - TimeSpan.FromMilliseconds(1));
        Task<PeerError> read = world.GetAsync(0, 1);

        _queue.SetResult();

        (await read).ShouldBe(PeerError.None);
    }

    private async Task<DiskWorld> OverloadAsync(TimeSpan backlog)
    {
        var world = new DiskWorld();
        await world.OpenAsync();
        (await world.PutAsync(0, 1)).ShouldBe(PeerError.None);
        world.Disks[0].ReadBarrier = _queue.Task;
        world.Disks[0].ReadBacklog = backlog;
        world.Disks[0].Stall = TimeSpan.FromMilliseconds(100);
        return world;
    }
}
