using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>What a gateway says of itself while uploads are refused.</summary>
public class WriteWatchTests
{
    [Fact]
    public async Task Uploads_without_room_are_a_fault_until_one_of_its_own_finds_room_again()
    {
        var world = new RouterWorld();
        await WatchAsync(world);
        world.Router.WriteFault.ShouldBeNull();
        bool isFull = true;
        world.Peers.FaultBefore = call => isFull && call.Id.Kind == BlobKind.Simple
            ? PeerError.PartitionReadOnly
            : PeerError.None;
        PutBlobResult refused = await world.Router.PutAsync(
            RouterWorld.Plain with { SizeHint = 100 }, new MemoryStream(new byte[100]), default);
        refused.Error.ShouldBe(RouterError.InsufficientCapacity);
        await WatchAsync(world);
        world.Router.WriteFault.ShouldBe("uploads are refused: no partition has room for new objects");

        // The partitions are tried again, by nobody but the watch.
        world.Time.Advance(TimeSpan.FromSeconds(31));
        await WatchAsync(world);
        world.Router.WriteFault.ShouldNotBeNull();
        isFull = false;
        world.Time.Advance(TimeSpan.FromSeconds(2));
        await WatchAsync(world);

        world.Router.WriteFault.ShouldBeNull();
        await world.DeleteInBackgroundAsync();
        world.Peers.LiveBlobs.ShouldBeEmpty();
        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task Too_few_replicas_that_take_writes_are_a_fault_without_an_upload()
    {
        var world = new RouterWorld(state: n => n == 0 ? ReplicaState.Standby : ReplicaState.Inactive);

        await WatchAsync(world);

        world.Router.WriteFault.ShouldBe("uploads are refused: too few replicas of any partition take writes");
        world.Peers.Calls.ShouldBeEmpty();
    }

    private static async Task WatchAsync(RouterWorld world) =>
        (await world.Router.WatchWritesAsync(default)).ShouldBe(0);
}
