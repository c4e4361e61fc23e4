using Ambry.Control.Certificates;
using Ambry.Network;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Connections that are handed over as streams.</summary>
public sealed class MetadataStreamTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-streams-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_carries_bytes_both_ways_until_its_end(bool isSecure)
    {
        var tls = isSecure ? MakeTls() : null;
        await using var kit = new MetadataKit(options => options with { Tls = tls });
        var client = kit.Client(options => options with { Tls = tls });
        byte[] sent = MetadataKit.Bytes(300_000);
        byte[] received = new byte[sent.Length];

        await using (Stream stream = await client.OpenStreamAsync(kit.Node, 42, default).InTimeAsync())
        {
            var echo = stream.ReadExactlyAsync(received).AsTask();
            await stream.WriteAsync(sent);
            await stream.FlushAsync();
            await echo.InTimeAsync();
        }

        received.ShouldBe(sent);
        kit.Service.Channels.ShouldBe([42]);
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.StreamCount == 0, "It ends.");
    }

    [Fact]
    public async Task There_are_no_more_streams_than_the_bound_and_a_place_is_given_back()
    {
        await using var kit = new MetadataKit(options => options with { MaxStreams = 2 });
        var client = kit.Client();
        await using Stream first = await client.OpenStreamAsync(kit.Node, 1, default).InTimeAsync();
        Stream second = await client.OpenStreamAsync(kit.Node, 2, default).InTimeAsync();

        var refused = await Should.ThrowAsync<IOException>(
            () => client.OpenStreamAsync(kit.Node, 3, default).AsTask().InTimeAsync());
        refused.Message.ShouldContain(nameof(PeerError.Busy));

        await second.DisposeAsync();
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.StreamCount == 1, "A place is free.");
        await using Stream third = await client.OpenStreamAsync(kit.Node, 3, default).InTimeAsync();
        (await client.CallMetadataAsync(kit.Node, new byte[3], default).InTimeAsync()).Error.ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Streams_end_when_the_listener_drains_or_closes(bool drains)
    {
        await using var kit = new MetadataKit();
        await using Stream stream = await kit.Client().OpenStreamAsync(kit.Node, 1, default).InTimeAsync();
        var read = stream.ReadAsync(new byte[1]).AsTask();

        await (drains ? kit.Listener.DrainAsync(default) : kit.Listener.DisposeAsync().AsTask()).InTimeAsync();

        (await EndsAsync(read)).ShouldBeTrue();
        kit.Listener.StreamCount.ShouldBe(0);
    }

    [Fact]
    public async Task A_channel_that_nobody_serves_is_closed()
    {
        await using var kit = new MetadataKit();
        kit.Service.Serves = false;
        await using Stream stream = await kit.Client().OpenStreamAsync(kit.Node, 1, default).InTimeAsync();

        (await EndsAsync(stream.ReadAsync(new byte[1]).AsTask())).ShouldBeTrue();
    }

    [Fact]
    public async Task Only_the_first_frame_of_a_connection_can_make_it_a_stream()
    {
        await using var kit = new MetadataKit();
        using RawPeer peer = await kit.ConnectAsync();
        byte[] content = MetadataKit.Bytes(10);
        byte[] call = [.. RawPeer.Sealed(MetadataCodec.EncodeRequest(content), 1), .. content];
        byte[] open = RawPeer.Sealed(MetadataCodec.EncodeOpenStream(5), 2);

        await peer.SendAsync(call);
        (await peer.ReceiveAsync().InTimeAsync())!.Value.Header.CorrelationId.ShouldBe(1u);
        await peer.ReadAsync(content.Length);
        await peer.SendAsync(open);
        var refused = await peer.ReceiveAsync().InTimeAsync();

        (refused!.Value.Header.CorrelationId, (PeerError)refused.Value.Body[0])
            .ShouldBe((2u, PeerError.BadRequest));
        await peer.SendAsync(call);
        (await peer.ReceiveAsync().InTimeAsync())!.Value.Header.CorrelationId.ShouldBe(1u);
        kit.Service.Channels.ShouldBeEmpty();
    }

    [Fact]
    public async Task What_comes_with_the_hello_is_against_the_protocol()
    {
        await using var kit = new MetadataKit();
        using RawPeer peer = await kit.ConnectAsync();
        byte[] open = RawPeer.Sealed(MetadataCodec.EncodeOpenStream(5), 2);

        await peer.SendAsync((byte[])[.. open, .. open]);

        var refused = await peer.ReceiveAsync().InTimeAsync();
        ((PeerError)refused!.Value.Body[0]).ShouldBe(PeerError.BadRequest);
        kit.Service.Channels.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_node_that_cannot_be_dialled_gives_no_stream()
    {
        DataNodeId gone;
        await using (var kit = new MetadataKit())
        {
            gone = kit.Node;
        }

        await using var client = new TcpPeerClient(new TcpPeerClientOptions(), NetworkKit.Services());
        await Should.ThrowAsync<IOException>(
            () => client.OpenStreamAsync(gone, 1, default).AsTask().InTimeAsync());
    }

    [Fact]
    public async Task A_stranger_gets_no_stream()
    {
        await using var kit = new MetadataKit(options => options with { Tls = MakeTls() });
        var client = kit.Client(options => options with { StreamTimeout = TimeSpan.FromSeconds(0.5) });

        await Should.ThrowAsync<IOException>(
            () => client.OpenStreamAsync(kit.Node, 1, default).AsTask().InTimeAsync());

        kit.Service.Channels.ShouldBeEmpty();
    }

    private static async Task<bool> EndsAsync(Task<int> read)
    {
        try
        {
            return await read.InTimeAsync() == 0;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private PeerTls MakeTls()
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        PemPair authority = CertificateMaker.MakeAuthority("Ours", now, TimeSpan.FromDays(2));
        using var signer = System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(
            authority.Certificate, authority.Key);
        PemPair node = CertificateMaker.MakeNode(signer, ["127.0.0.1"], now, TimeSpan.FromDays(1));
        return new PeerTls
        {
            CertificatePath = Write("node.pem", node.Certificate),
            KeyPath = Write("node.key", node.Key),
            AuthorityPath = Write("authority.pem", authority.Certificate),
        };
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_root, name);
        File.WriteAllText(path, text);
        return path;
    }
}
