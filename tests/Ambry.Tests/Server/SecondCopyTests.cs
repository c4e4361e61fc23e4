using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Tests.Server.NodesWorld;

namespace Ambry.Tests.Server;

/// <summary>One process with a node for each of two disks. It has no network, yet no blob is an only copy.</summary>
public sealed class SecondCopyTests : IAsyncLifetime
{
    private readonly NodesWorld _world = new(nodes: 2, partitions: 1);
    private BlobRouter _router = null!;
    private BlobId _id;

    public async Task InitializeAsync()
    {
        _world.Put(partition: 0, node: 1, mount: "/d1");
        await _world.StartAllAsync(nodes: 2);
        await _world.RunAsync();
        _router = new BlobRouter(
            _world.ToView(),
            new InProcessPeerClient([_world[0], _world[1]]),
            new RouterOptions(),
            new SequentialIds(seed: 1),
            _world.Time,
            NullLogger<BlobRouter>.Instance);
        _id = (await PutAsync()).Id;
    }

    public async Task DisposeAsync() => await _world.DisposeAsync();

    [Fact]
    public async Task A_put_needs_both_disks()
    {
        (await ErrorAtAsync(0), await ErrorAtAsync(1)).ShouldBe((PeerError.None, PeerError.None));

        _world.DiskOf(1, "/d1").WriteFault = _ => new IOException("The disk has failed.");

        (await PutAsync()).Error.ShouldNotBe(RouterError.None);
    }

    [Theory]
    [InlineData(0, "/d0")]
    [InlineData(1, "/d1")]
    public async Task A_read_survives_either_disk(int node, string mount)
    {
        _world.DiskOf(node, mount).ReadFault = _ => new IOException("The disk has failed.");

        OpenBlobResult opened = await _router.OpenReadAsync(_id, 0, long.MaxValue, ReadScope.Live, default);

        await using IBlobReader reader = opened.Reader.ShouldNotBeNull();
        (await reader.ReadAsync(default)).ToArray().ShouldBe(Content(1));
    }

    [Fact]
    public async Task A_delete_joins_no_batch_and_reaches_both_disks()
    {
        _router.CanDeleteTogether(_id).ShouldBeFalse();
        (await _router.DeleteTogetherAsync([_id])).ShouldBe([false]);

        (await _router.DeleteAsync(_id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);

        (await ErrorAtAsync(0), await ErrorAtAsync(1)).ShouldBe((PeerError.Deleted, PeerError.Deleted));
    }

    private ValueTask<PutBlobResult> PutAsync() =>
        _router.PutAsync(new PutBlobOptions(1, 1, default), new MemoryStream(Content(1)), default);

    private async Task<PeerError> ErrorAtAsync(int node)
    {
        using GetBlobResponse response = await _world[node].GetAsync(new GetBlobRequest(_id), default);
        return response.Error;
    }
}
