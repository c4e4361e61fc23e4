using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

public sealed class CodedWriteTests
{
    private static readonly byte[] Content = RouterWorld.Bytes(3001);

    [Fact]
    public async Task Large_blobs_are_coded_and_small_ones_replicated()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2));

        BlobId large = await world.PutAsync(Content);
        BlobId small = await world.PutAsync(RouterWorld.Bytes(999));

        large.Partition.ShouldBe(CodedWorld.Coded);
        world.Peers.CountCopies(large).ShouldBe(6);
        world.Peers.Find(large)!.Content.Length.ShouldBe(751);
        small.Partition.ShouldBe(CodedWorld.Replicated);
        await world.ShouldSoonHoldNothingAsync();
    }

    [Theory]
    [InlineData(2, 1, 1, new[] { 2 }, false)]
    [InlineData(2, 2, 1, new[] { 0 }, true)]
    [InlineData(2, 2, 1, new[] { 0, 3 }, false)]
    [InlineData(4, 2, 1, new[] { 5 }, true)]
    [InlineData(4, 2, 2, new[] { 5 }, false)]
    [InlineData(4, 2, 3, new[] { 5 }, true)]
    public async Task A_write_needs_k_fragments_beyond_any_one_failure_domain(
        int data, int parity, int nodesPerMachine, int[] down, bool isStored)
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(data, parity), nodesPerMachine, hasReplicated: false);
        world.Fail(PeerError.Unreachable, down);

        PutBlobResult put = await world.Router.PutAsync(RouterWorld.Plain, new MemoryStream(Content), default);

        put.Error.ShouldBe(isStored ? RouterError.None : RouterError.Unavailable);
        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task While_a_machine_is_down_new_blobs_are_replicated_and_stray_fragments_deleted()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2), nodesPerMachine: 2);
        world.Fail(PeerError.Unreachable, 4, 5);

        List<BlobId> ids = [];
        for (int i = 0; i < 20; i++)
        {
            world.Peers.ClearCalls();
            ids.Add(await world.PutAsync(Content));
        }

        ids.ShouldAllBe(id => id.Partition == CodedWorld.Replicated);
        world.Peers.Calls.ShouldAllBe(call => call.Id.Partition == CodedWorld.Replicated);
        world.Peers.FaultBefore = null;
        await world.DeleteInBackgroundAsync();
        world.Peers.LiveBlobs.ShouldBe(ids, ignoreOrder: true);
    }

    [Fact]
    public async Task Small_blobs_are_coded_when_no_replicated_partition_has_room()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(2, 2));
        world.Peers.FaultBefore = call =>
            call.Id.Partition == CodedWorld.Replicated ? PeerError.PartitionReadOnly : PeerError.None;

        foreach (byte[] content in (byte[][])[[], [7], RouterWorld.Bytes(999)])
        {
            BlobId id = await world.PutAsync(content);

            id.Partition.ShouldBe(CodedWorld.Coded);
            await world.ShouldReadAsync(id, content);
        }
    }

    [Fact]
    public void A_hung_straggler_delays_no_write_and_frees_the_parity()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(2, 2));
        world.Peers.Delay = world.Hang(world.Nodes[3]);
        world.Run(async () =>
        {
            (await world.TimeAsync(() => world.PutAsync(Content))).ShouldBeLessThan(TimeSpan.FromMilliseconds(10));
            await world.SettleAsync(world.Options.PutStragglerWait * 1.5);
        });
    }

    [Theory]
    [InlineData(PeerOperation.UpdateTtl)]
    [InlineData(PeerOperation.Undelete)]
    public async Task A_change_that_prolongs_a_blob_needs_the_write_quorum(PeerOperation operation)
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2));
        BlobId id = await world.PutAsync(Content, RouterWorld.Plain with { ExpiresAt = DateTimeOffset.MaxValue });

        (await ChangeAsync(4, 5)).ShouldBe(RouterError.Unavailable);
        (await ChangeAsync(5)).ShouldBe(RouterError.None);

        async Task<RouterError> ChangeAsync(params int[] down)
        {
            world.Fail(PeerError.None);
            if (operation == PeerOperation.Undelete)
            {
                (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
            }

            world.Fail(PeerError.Unreachable, down);
            return await (operation == PeerOperation.Undelete
                ? world.Router.UndeleteAsync(id, default)
                : world.Router.UpdateTtlAsync(id, null, default));
        }
    }

    [Theory]
    [InlineData(2, RouterError.None)]
    [InlineData(3, RouterError.Corrupt)]
    public async Task An_undelete_revives_only_a_blob_that_its_fragments_restore(int damaged, RouterError expected)
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2));
        BlobId id = await world.PutAsync(Content);
        (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        world.Peers.FaultBefore = call =>
            call.Operation == PeerOperation.Get && Array.IndexOf(world.Nodes, call.Node) < damaged
                ? PeerError.Corrupt
                : default;

        (await world.Router.UndeleteAsync(id, default)).ShouldBe(expected);

        world.Fail(PeerError.None);
        (await world.Router.GetPropertiesAsync(id, default)).Error
            .ShouldBe(expected == RouterError.None ? RouterError.None : RouterError.NotFound);
        await world.ShouldSoonHoldNothingAsync();
    }
}
