using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A TTL update that only node 0 has, while the blob is deleted and undeleted.</summary>
public sealed class MissedTtlUpdateTests
{
    /// <summary>
    /// Deletes and undeletes alternate, and each digit is the node that misses one. At "-" the nodes replicate, at "o"
    /// nobody pulls from node 0, and at "x" its disk is lost.
    /// </summary>
    [Theory]
    [InlineData("00")]
    [InlineData("22")]
    [InlineData("0-x0")]
    [InlineData("2-x0")]
    [InlineData("2o0")]
    [InlineData("00o-x")]
    [InlineData("0000")]
    [InlineData("000-0")]
    [InlineData("000-x0")]
    [InlineData("2o00-x0")]
    [InlineData("001-x0")]
    [InlineData("001-00-x0")]
    public async Task The_update_reaches_every_replica(string steps)
    {
        await using var world = new NodesWorld(nodes: 3, partitions: 1);
        await world.StartAllAsync();
        await world.RunAsync(rounds: 5);
        (BlobId id, byte[] content, var now) = (NodesWorld.Blob(0, 1), NodesWorld.Content(1), world.Time.GetUtcNow());
        var properties = new BlobProperties(content.Length, now) { ExpiresAt = now.AddDays(2) };
        (await world[0].PutAsync(new(id, properties, default, content), default)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 5);
        (await world[0].UpdateTtlAsync(new(id, null, now), default)).ShouldBe(PeerError.None);

        int changes = 0;
        foreach (char step in steps + '-')
        {
            await (char.IsDigit(step)
                ? ChangeAsync(world, id, absent: step - '0', isDelete: changes++ % 2 == 0)
                : ReplicateAsync(world, step));
        }

        for (int node = 0; node < 3; node++)
        {
            using GetBlobResponse blob = await world[node].GetAsync(new GetBlobRequest(id), default);
            blob.Error.ShouldBe(PeerError.None, $"node {node}");
            blob.Properties!.ExpiresAt.ShouldBeNull($"node {node}");
        }
    }

    private static async Task ChangeAsync(NodesWorld world, BlobId id, int absent, bool isDelete)
    {
        var router = new BlobRouter(
            world.ToView(),
            new InProcessPeerClient(node => node == NodesWorld.IdOf(absent) ? null : world.Find(node)),
            new RouterOptions(),
            new SequentialIds(seed: 1),
            world.Time,
            NullLogger<BlobRouter>.Instance);
        RouterError error = isDelete
            ? await router.DeleteAsync(id, DeleteScope.Whole, default)
            : await router.UndeleteAsync(id, default);
        error.ShouldBe(RouterError.None);
    }

    private static async Task ReplicateAsync(NodesWorld world, char step)
    {
        if (step == 'x')
        {
            world.Crash(0);
            world.Wipe(0);
            await world.StartAsync(0);
        }
        else if (step == 'o')
        {
            world.Cut.Add(NodesWorld.IdOf(0));
        }

        await world.RunAsync();
        world.Cut.Clear();
    }
}
