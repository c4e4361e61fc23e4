using Ambry.Protocol;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>Overload refuses new downloads and only delays running ones.</summary>
public sealed class BusyReadTests
{
    private static readonly byte[] Content = RouterWorld.Bytes(20 * RouterWorld.ChunkBytes);

    [Theory]
    [InlineData(1, PeerError.Busy)]
    [InlineData(3, PeerError.Busy)]
    [InlineData(3, PeerError.Unreachable)]
    public void A_running_download_outlasts_busy_replicas(int replicas, PeerError ofLastNode)
    {
        var world = new RouterWorld(nodes: replicas, replicas: replicas);
        world.Run(async () =>
        {
            BlobId id = await world.PutAsync(Content);
            await using IBlobReader reader = (await OpenAsync(world, id)).Reader!;
            DateTimeOffset until = world.Time.GetUtcNow() + TimeSpan.FromSeconds(10);
            world.Peers.FaultBefore = call => world.Time.GetUtcNow() >= until ? PeerError.None
                : call.Node == world.Nodes[^1] ? ofLastNode
                : PeerError.Busy;

            (await OpenAsync(world, id)).Error.ShouldNotBe(RouterError.None);
            (await RouterWorld.DrainAsync(reader)).ShouldBe(Content);
        });
    }

    [Fact]
    public void A_download_ends_when_its_replicas_stay_busy()
    {
        var world = new RouterWorld();
        world.Run(async () =>
        {
            await using IBlobReader reader = (await OpenAsync(world, await world.PutAsync(Content))).Reader!;
            world.Peers.FaultBefore = _ => PeerError.Busy;

            TimeSpan waited = await world.TimeAsync(
                () => Assert.ThrowsAsync<BlobReadException>(() => RouterWorld.DrainAsync(reader)));

            waited.ShouldBeInRange(BlobFetcher.BusyPatience, 2 * BlobFetcher.BusyPatience);
        });
    }

    [Fact]
    public async Task A_running_download_joins_a_full_queue_for_memory()
    {
        var budget = new ByteBudget(10, maxWaiters: 0, TimeSpan.FromSeconds(5), new RouterWorld().Time);
        budget.TryReserve(10).ShouldBeTrue();

        (await budget.ReserveAsync(1, default)).ShouldBeFalse();
        ValueTask<bool> running = budget.ReserveAsync(1, isUnderWay: true, default);
        budget.Release(10);

        (await running).ShouldBeTrue();
    }

    private static ValueTask<OpenBlobResult> OpenAsync(RouterWorld world, BlobId id) =>
        world.Router.OpenReadAsync(id, 0, long.MaxValue, ReadScope.Live, default);
}
