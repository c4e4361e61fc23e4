using System.Net;
using System.Net.Sockets;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Tests.Server;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

public sealed class LifeChangeTests
{
    [Fact]
    public async Task Life_versions_cross_the_wire_in_both_directions()
    {
        await using var world = new NodesWorld(nodes: 1, partitions: 1);
        await world.StartAsync(0);
        await world.PutAsync(0, 0, 1);
        await using var listener = new PeerListener(
            new() { Listen = new IPEndPoint(IPAddress.Loopback, 0) }, world[0], NetworkKit.Services());
        listener.Start();
        await using var kit = new NetworkKit();
        TcpPeerClient client = kit.Client();

        (await ChangeAsync(1, isUndelete: false, 0)).ShouldBe(new(PeerError.None, 0));
        (await ChangeAsync(1, isUndelete: false, 300)).ShouldBe(new(PeerError.None, 300));
        (await ChangeAsync(1, isUndelete: false, 2)).ShouldBe(new(PeerError.Deleted, 300));
        (await ChangeAsync(1, isUndelete: true, 0)).ShouldBe(new(PeerError.None, 301));
        (await ChangeAsync(1, isUndelete: true, 0)).ShouldBe(new(PeerError.NotDeleted, 301));
        (await ChangeAsync(1, isUndelete: true, 301)).ShouldBe(new(PeerError.None, 301));
        (await ChangeAsync(2, isUndelete: false, 1)).ShouldBe(new(PeerError.NotFound));

        (await ChangeAsync(1, isUndelete: false, 300, isConditional: true)).ShouldBe(new(PeerError.NotDeleted, 301));
        (await ChangeAsync(1, isUndelete: false, 301, isConditional: true)).ShouldBe(new(PeerError.None, 301));
        (await ChangeAsync(1, isUndelete: true, 301, isConditional: true)).ShouldBe(new(PeerError.Deleted, 301));
        (await ChangeAsync(1, isUndelete: true, 302, isConditional: true)).ShouldBe(new(PeerError.None, 302));

        ValueTask<LifeChangeResponse> ChangeAsync(int blob, bool isUndelete, ushort life, bool isConditional = false) =>
            client.ChangeLifeAsync(
                new DataNodeId("127.0.0.1", listener.LocalEndPoint.Port),
                new(NodesWorld.Blob(0, blob), isUndelete, world.Time.GetUtcNow(), life)
                {
                    IsConditional = isConditional,
                },
                default);
    }

    [Theory]
    [InlineData(false, new byte[] { 21, 19 })]
    [InlineData(true, new byte[] { 22, 20 })]
    [InlineData(true, new byte[] { 22, 20 }, PeerError.NotLevel)]
    [InlineData(false, new byte[] { 21, 19, 3 })]
    [InlineData(true, new byte[] { 22, 20, 5 })]
    public async Task An_earlier_release_gets_the_request_that_it_knows(
        bool isUndelete, byte[] types, PeerError result = PeerError.None)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var kit = new NetworkKit();
        Task<LifeChangeResponse> change = kit.Client(options => options with { SmallConnections = 1 }).ChangeLifeAsync(
            new DataNodeId("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port),
            new LifeChangeRequest(NetworkKit.Id(1), isUndelete, DateTimeOffset.UnixEpoch) { IsConditional = true },
            default).AsTask();
        using var peer = new RawPeer(await listener.AcceptSocketAsync());

        foreach (byte type in types)
        {
            PeerError outcome = type == types[^1] ? result : PeerError.BadRequest;
            FrameHeader header = (await peer.ReceiveAsync())!.Value.Header;
            header.Type.ShouldBe(type);

            // Release 0.4.0 adds a life version to NotLevel although it has deferred nothing.
            await peer.SendAsync(outcome == PeerError.NotLevel
                ? RawPeer.Frame(MessageType.LifeAnswer, header.CorrelationId, [(byte)outcome, 1, 0])
                : RawPeer.Frame(MessageType.Outcome, header.CorrelationId, [(byte)outcome]));
        }

        (await change).ShouldBe(new LifeChangeResponse(result));
    }
}
