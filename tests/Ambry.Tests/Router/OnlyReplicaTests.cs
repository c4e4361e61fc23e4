using Ambry.Protocol;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>A partition with one replica, whose requests need neither a race nor a quorum.</summary>
public sealed class OnlyReplicaTests
{
    private readonly RouterWorld _world = new(nodes: 1, replicas: 1);

    [Theory]
    [InlineData(PeerError.NotFound, RouterError.NotFound)]
    [InlineData(PeerError.Deleted, RouterError.NotFound)]
    [InlineData(PeerError.Corrupt, RouterError.Corrupt)]
    [InlineData(PeerError.Unreachable, RouterError.Unavailable)]
    [InlineData(PeerError.NotLevel, RouterError.Unavailable)]
    public async Task A_failed_read_has_the_error_of_the_replica_and_holds_nothing(PeerError error, RouterError result)
    {
        BlobId id = await _world.PutAsync(RouterWorld.Bytes(100));
        _world.Peers.FaultBefore = _ => error;

        (await _world.Router.OpenReadAsync(id, 0, 100, ReadScope.Live, default)).Error.ShouldBe(result);

        _world.ShouldHoldNothing();
    }

    [Theory]
    [InlineData(1, 1, 1, true)]
    [InlineData(2, 2, 1, false)]
    [InlineData(2, 1, 2, false)]
    public async Task A_put_is_an_only_copy_only_if_replication_cannot_bring_it_first(
        int nodes, int replicas, int dataCenters, bool isOnlyCopy)
    {
        var world = new RouterWorld(nodes: nodes, replicas: replicas, dataCenters: dataCenters);

        BlobId id = await world.PutAsync([1]);

        world.Peers.Find(id)!.IsOnlyCopy.ShouldBe(isOnlyCopy);
    }

    [Fact]
    public async Task A_put_whose_response_is_lost_fails_and_its_blobs_are_deleted()
    {
        _world.Peers.FaultAfter = _ => PeerError.Unreachable;

        PutBlobResult put = await _world.Router.PutAsync(RouterWorld.Plain, new MemoryStream([1, 2]), default);

        put.Error.ShouldBe(RouterError.Unavailable);
        _world.Peers.LiveBlobs.ShouldNotBeEmpty();
        _world.Peers.FaultAfter = null;
        await _world.DeleteInBackgroundAsync();
        _world.Peers.LiveBlobs.ShouldBeEmpty();
        _world.ShouldHoldNothing();
    }
}
