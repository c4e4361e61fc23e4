using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>A replica that is late, or that the router wrongly takes for down, costs clients nothing.</summary>
public class StragglerTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_read_sees_a_delete_and_an_undelete_that_one_replica_has_not_answered_yet(int late)
    {
        var world = new RouterWorld();
        world.Run(async () =>
        {
            byte[] content = RouterWorld.Bytes(10);
            BlobId id = await world.PutAsync(content);
            world.Peers.Delay = async (call, token) =>
            {
                bool isLate = call.Node == world.Nodes[late] && call.Operation != PeerOperation.Get;
                await world.WaitAsync(TimeSpan.FromSeconds(isLate ? 1 : 0), token);
                return PeerError.None;
            };

            (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
            for (int i = 0; i < 20; i++)
            {
                (await world.Router.GetPropertiesAsync(id, default)).Error.ShouldBe(RouterError.NotFound);
            }

            await world.WaitAsync(TimeSpan.FromSeconds(2));
            (await world.Router.UndeleteAsync(id, default)).ShouldBe(RouterError.None);
            for (int i = 0; i < 20; i++)
            {
                await world.ShouldReadAsync(id, content);
            }

            await world.WaitAsync(TimeSpan.FromSeconds(2));
        });
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 0)]
    public async Task No_put_fails_when_a_node_dies_while_another_is_back_but_still_marked_down(int back, int dead)
    {
        var world = new RouterWorld();
        foreach (int away in (int[])[back, dead])
        {
            world.Peers.FaultBefore = call => call.Node == world.Nodes[away] ? PeerError.Unreachable : PeerError.None;
            for (int i = 0; i < 20; i++)
            {
                await world.PutAsync(RouterWorld.Bytes(10));
            }
        }
    }
}
