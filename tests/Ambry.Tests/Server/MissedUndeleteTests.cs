using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A change whose quorum includes a replica that has missed an undelete.</summary>
public sealed class MissedUndeleteTests
{
    /// <summary>Deletes and undeletes alternate. Each digit is the node that misses one; there is no node 3.</summary>
    [Theory]
    [InlineData("321", PeerError.Deleted)]
    [InlineData("221", PeerError.Deleted)]
    [InlineData("32221", PeerError.Deleted)]
    [InlineData("3221", PeerError.None)]
    [InlineData("322221", PeerError.None)]
    public async Task The_last_change_survives_the_loss_of_a_disk(string absent, PeerError expected)
    {
        await using var world = new NodesWorld(nodes: 3, partitions: 1);
        await world.StartAllAsync();
        await world.RunAsync(rounds: 5);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 5);
        BlobId id = NodesWorld.Blob(0, 1);

        foreach ((int step, char digit) in absent.Index())
        {
            var router = new BlobRouter(
                world.ToView(),
                new InProcessPeerClient(node => node == NodesWorld.IdOf(digit - '0') ? null : world.Find(node)),
                new RouterOptions { DeleteSuccessTarget = digit == '3' ? 3 : 2 },
                new SequentialIds(seed: 1),
                world.Time,
                NullLogger<BlobRouter>.Instance);
            RouterError error = step % 2 == 0
                ? await router.DeleteAsync(id, DeleteScope.Whole, default)
                : await router.UndeleteAsync(id, default);
            error.ShouldBe(RouterError.None);
        }

        world.Crash(0);
        world.Wipe(0);
        await world.StartAsync(0);
        await world.RunAsync();

        for (int node = 0; node < 3; node++)
        {
            (await world.GetAsync(node, 0, 1)).ShouldBe(expected, $"node {node}");
        }
    }
}
