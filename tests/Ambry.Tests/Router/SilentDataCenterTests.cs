using Ambry.Protocol;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>Every call to the other data centre hangs for two seconds of simulated time.</summary>
public sealed class SilentDataCenterTests
{
    [Theory]
    [InlineData(100)]
    [InlineData(3 * RouterWorld.ChunkBytes)]
    public void A_put_a_read_and_a_delete_do_not_wait_for_it(int size)
    {
        var world = new RouterWorld(nodes: 6, replicas: 3, dataCenters: 2);
        byte[] content = RouterWorld.Bytes(size);
        world.Run(async () =>
        {
            world.Peers.Delay = world.Hang(world.Nodes[1], world.Nodes[3], world.Nodes[5]);

            TimeSpan took = await world.TimeAsync(async () =>
            {
                BlobId id = await world.PutAsync(content);
                await world.ShouldReadAsync(id, content);
                (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
            });

            took.ShouldBeLessThan(TimeSpan.FromSeconds(1));
        });
    }
}
