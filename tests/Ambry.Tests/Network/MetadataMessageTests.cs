using Ambry.Network;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Requests to the mapping over sockets, and whether they certainly were not sent.</summary>
public sealed class MetadataMessageTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(70_000)]
    [InlineData(PeerLimits.MaxMetadataBytes)]
    public async Task Requests_and_answers_of_each_size_arrive_whole(int length)
    {
        await using var kit = new MetadataKit();
        byte[] request = MetadataKit.Bytes(length);

        var answer = await kit.Client().CallMetadataAsync(kit.Node, request, default).InTimeAsync();

        answer.Error.ShouldBe(PeerError.None);
        answer.Body.Span.SequenceEqual(request).ShouldBeTrue();
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.BytesInFlight == 0, "Room is given back.");
    }

    [Fact]
    public async Task Many_large_requests_share_the_room_without_waiting_for_each_other_for_ever()
    {
        await using var kit = new MetadataKit(options => options with { MaxBytesInFlight = 1 << 20 });
        var client = kit.Client();
        byte[] request = MetadataKit.Bytes(700_000);

        var answers = await Task.WhenAll(Enumerable.Range(0, 12)
            .Select(_ => client.CallMetadataAsync(kit.Node, request, default).AsTask())).InTimeAsync();

        answers.ShouldAllBe(answer => answer.Error == PeerError.None && answer.Body.Length == request.Length);
    }

    [Fact]
    public async Task What_is_too_large_is_not_sent()
    {
        await using var kit = new MetadataKit();

        var answer = await kit.Client()
            .CallMetadataAsync(kit.Node, new byte[PeerLimits.MaxMetadataBytes + 1], default).InTimeAsync();

        (answer.Error, answer.WasSent).ShouldBe((PeerError.BadRequest, false));
        kit.Service.Calls.ShouldBe(0);
    }

    [Fact]
    public async Task A_node_answers_only_what_it_serves()
    {
        await using var blobs = new NetworkKit();
        (await blobs.Client().CallMetadataAsync(blobs.Node, new byte[10], default).InTimeAsync()).Error
            .ShouldBe(PeerError.BadRequest);
        await Should.ThrowAsync<IOException>(
            () => blobs.Client().OpenStreamAsync(blobs.Node, 1, default).AsTask().InTimeAsync());

        await using var metadataStore = new MetadataKit();
        (await metadataStore.Client().PutAsync(metadataStore.Node, NetworkKit.Blob(1, 5000), default).InTimeAsync())
            .ShouldBe(PeerError.BadRequest);
        (await metadataStore.Client().GetClusterMapAsync(metadataStore.Node, 1, default).InTimeAsync()).Error
            .ShouldBe(PeerError.BadRequest);
    }

    [Fact]
    public async Task A_node_that_cannot_be_dialled_was_certainly_not_asked()
    {
        DataNodeId gone;
        await using (var kit = new MetadataKit())
        {
            gone = kit.Node;
        }

        await using var client = new TcpPeerClient(new TcpPeerClientOptions(), NetworkKit.Services());
        for (int i = 0; i < 5; i++)
        {
            // The later ones meet an open breaker.
            var answer = await client.CallMetadataAsync(gone, new byte[10], default).InTimeAsync();
            (answer.Error, answer.WasSent).ShouldBe((PeerError.Unreachable, false));
        }
    }

    [Fact]
    public async Task A_request_whose_connection_breaks_under_it_may_have_been_heard()
    {
        await using var kit = new MetadataKit();
        var client = kit.Client();
        kit.Service.Hold();
        var call = client.CallMetadataAsync(kit.Node, new byte[10], default).AsTask();
        await Eventually.ShouldBeTrueAsync(() => kit.Service.Calls == 1, "It arrives.");

        await kit.Listener.DisposeAsync();

        var answer = await call.InTimeAsync();
        (answer.Error, answer.WasSent).ShouldBe((PeerError.Unreachable, true));
    }

    [Fact]
    public async Task A_request_that_waits_for_its_turn_was_not_sent()
    {
        await using var kit = new MetadataKit();
        var client = kit.Client(options => options with
        {
            SmallConnections = 1,
            SmallRequestsPerConnection = 1,
            MaxWaitingPerPeer = 1,
        });
        kit.Service.Hold();
        var first = client.CallMetadataAsync(kit.Node, new byte[10], default).AsTask();
        await Eventually.ShouldBeTrueAsync(() => kit.Service.Calls == 1, "It arrives.");
        var second = client.CallMetadataAsync(kit.Node, new byte[10], default).AsTask();

        var third = await client.CallMetadataAsync(kit.Node, new byte[10], default).InTimeAsync();
        (third.Error, third.WasSent).ShouldBe((PeerError.Busy, false));
        kit.Service.Release();

        (await first.InTimeAsync()).Error.ShouldBe(PeerError.None);
        (await second.InTimeAsync()).Error.ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task The_mapping_neither_waits_for_blobs_nor_makes_them_wait()
    {
        var blobs = new InMemoryPeerService();
        await using var kit = new MetadataKit(blobs: blobs);
        var client = kit.Client(options => options with { SmallConnections = 1, SmallRequestsPerConnection = 1 });
        kit.Service.Hold();
        var call = client.CallMetadataAsync(kit.Node, new byte[10], default).AsTask();
        await Eventually.ShouldBeTrueAsync(() => kit.Service.Calls == 1, "It arrives.");

        (await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync()).ShouldBe(PeerError.None);
        kit.Service.Release();
        (await call.InTimeAsync()).Error.ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task An_answer_that_was_damaged_on_its_way_is_none()
    {
        await using var kit = new MetadataKit();
        using var relay = new SwitchingRelay(kit.Node.Port) { OnAnswer = bytes => bytes.Span[^1] ^= 1 };
        var name = new DataNodeId("damaged.invalid", 1);
        var client = kit.Client(options => options with
        {
            Routes = [new PeerRoute(name, new DataNodeId("127.0.0.1", relay.Port))],
        });

        var answer = await client.CallMetadataAsync(name, MetadataKit.Bytes(1000), default).InTimeAsync();

        (answer.Error, answer.WasSent, answer.Body.Length).ShouldBe((PeerError.Unreachable, true, 0));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(4)]
    public async Task A_request_whose_content_is_not_what_its_frame_says_is_not_served(int at)
    {
        await using var kit = new MetadataKit();
        using RawPeer peer = await kit.ConnectAsync();
        byte[] content = MetadataKit.Bytes(100);
        byte[] frame = RawPeer.Sealed(MetadataCodec.EncodeRequest(content), 1);
        byte[] body = frame[FrameHeader.EncodedLength..];
        if (at == 4)
        {
            body[at] ^= 1;
        }
        else
        {
            content[0] ^= 1;
        }

        await peer.SendAsync((byte[])[.. RawPeer.Frame(MessageType.MetadataStore, 1, body), .. content]);

        (await peer.IsClosedAsync()).ShouldBeTrue();
        kit.Service.Calls.ShouldBe(0);
    }

    [Fact]
    public async Task A_request_that_announces_too_much_is_refused_and_the_connection_closed()
    {
        await using var kit = new MetadataKit();
        using RawPeer peer = await kit.ConnectAsync();
        byte[] body = new byte[8];
        BitConverter.TryWriteBytes(body, PeerLimits.MaxMetadataBytes + 1);

        await peer.SendAsync(RawPeer.Frame(MessageType.MetadataStore, 7, body));

        var answer = await peer.ReceiveAsync().InTimeAsync();
        (answer!.Value.Header.CorrelationId, (PeerError)answer.Value.Body[0]).ShouldBe((7u, PeerError.BadRequest));
        (await peer.IsClosedAsync()).ShouldBeTrue();
    }
}
