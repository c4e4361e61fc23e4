using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Tests.Server.NodesWorld;

namespace Ambry.Tests.Server;

public sealed class DeleteTogetherTests
{
    [Fact]
    public async Task The_router_deletes_together_only_simple_blobs_of_partitions_with_one_replica()
    {
        await using var world = new NodesWorld(nodes: 1, partitions: 3);
        world.Put(partition: 2, node: 1);
        await world.StartAllAsync(nodes: 2);
        await world.RunAsync();
        BlobId[] ids = [Blob(1, 1), Blob(0, 2), Blob(2, 3), Blob(1, 4), AsChunk(Blob(0, 5)), Blob(0, 6), Blob(9, 7)];
        foreach (BlobId id in ids[..5])
        {
            var put = new PutBlobRequest(id, new BlobProperties(1, world.Time.GetUtcNow(), null), default, new byte[1]);
            (await world[0].PutAsync(put, default)).ShouldBe(PeerError.None);
        }

        ids.Select(RouterOf(world).CanDeleteTogether).ShouldBe([true, true, false, true, false, true, false]);
        bool[] deleted = await RouterOf(world).DeleteTogetherAsync(ids);

        deleted.ShouldBe([true, true, false, true, false, false, false]);
        foreach ((BlobId id, bool isDeleted) in ids[..5].Zip(deleted))
        {
            using GetBlobResponse response = await world[0].GetAsync(new GetBlobRequest(id), default);
            response.Error.ShouldBe(isDeleted ? PeerError.Deleted : PeerError.None);
        }

        world[0].Admission.Requests.ShouldBe(0);
    }

    [Fact]
    public async Task A_replica_that_is_not_in_sync_deletes_nothing_together()
    {
        await using var world = new NodesWorld(nodes: 2, partitions: 1);
        await world.StartAllAsync(nodes: 2);
        await world.RunAsync();
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        world.Cut.Add(IdOf(1));
        foreach (ReplicaState request in (ReplicaState[])[ReplicaState.Inactive, ReplicaState.Standby])
        {
            world.Put(partition: 0, node: 0, request);
            await world.ApplyAsync();
        }

        world.StateOf(0, 0).ShouldBe(ReplicaState.Bootstrap);

        (await world[0].DeleteTogetherAsync([Blob(0, 1)], world.Time.GetUtcNow())).ShouldBe([false]);

        world[0].Admission.Requests.ShouldBe(0);
        (await world.DeleteAsync(0, 0, 1)).ShouldBe(PeerError.NotLevel);
    }

    private static BlobId AsChunk(BlobId id) =>
        new(id.Origin, id.Account, id.Container, id.Partition, BlobKind.Chunk, id.Uuid);

    private static BlobRouter RouterOf(NodesWorld world) => new(
        world.ToView(),
        new InProcessPeerClient(node => node == IdOf(0) ? world[0] : world[1]),
        new RouterOptions(),
        new SequentialIds(seed: 1),
        world.Time,
        NullLogger<BlobRouter>.Instance);
}
