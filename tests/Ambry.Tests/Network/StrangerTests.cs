using System.Net;
using System.Net.Sockets;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>What connections cost that say nothing, or cannot prove anything.</summary>
public sealed class StrangerTests
{
    private static readonly PeerSecrets Secrets =
        new(ClusterSecret.Read(new string('s', ClusterSecret.LengthMin), out _), isRequired: true);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Silent_connections_keep_nobody_out(bool isProven)
    {
        PeerSecrets? secrets = isProven ? Secrets : null;
        await using var kit = new NetworkKit(options => options with
        {
            Secrets = secrets,
            MaxConnections = 4,
            MaxUnproven = 8,
            MaxUnprovenOfAddress = 4,
        });
        var silent = new List<RawPeer>();
        for (int i = 0; i < 50; i++)
        {
            silent.Add(await kit.ConnectAsync());
        }

        TcpPeerClient client = kit.Client(options => options with { Secrets = secrets });
        (await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync()).ShouldBe(PeerError.None);

        kit.Listener.WaitingCount.ShouldBeLessThanOrEqualTo(4);
        silent.ForEach(peer => peer.Dispose());
    }

    [Fact]
    public async Task Who_says_nothing_has_seconds()
    {
        await using var kit = new NetworkKit(listenerTime: _time);
        using RawPeer silent = await kit.ConnectAsync();
        using RawPeer slow = await kit.ConnectAsync();
        await slow.SendAsync(new byte[3]);
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.WaitingCount == 2, "Both wait.");

        _time.Advance(TimeSpan.FromSeconds(6));

        (await silent.IsClosedAsync()).ShouldBeTrue();
        (await slow.IsClosedAsync()).ShouldBeTrue();
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.WaitingCount == 0, "Their places are free.");
    }

    [Fact]
    public async Task Refused_connections_of_an_address_are_a_line_and_then_one_a_minute()
    {
        var lines = new RecordingLogger { LevelMin = LogLevel.Information };
        var options = new PeerListenerOptions { Listen = new IPEndPoint(IPAddress.Loopback, 0), Secrets = Secrets };
        await using var listener = new PeerListener(
            options, new InMemoryPeerService(), new NetworkServices(_time, lines));
        listener.Start();
        byte[] request = RawPeer.Sealed(ReplicationCodec.EncodeMapRequest(3), 5);
        for (int i = 0; i < 20; i++)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(listener.LocalEndPoint);
            using var stranger = new RawPeer(socket);
            await stranger.SendAsync(request);
            (await stranger.IsClosedAsync()).ShouldBeTrue();
        }

        lines.Events.ShouldBe([4700, 4705]);
        _time.Advance(TimeSpan.FromMinutes(1.1));
        lines.Events.ShouldBe([4700, 4705, 4707]);
        _time.Advance(TimeSpan.FromMinutes(5));
        lines.Events.ShouldBe([4700, 4705, 4707]);
    }

    [Fact]
    public void The_oldest_of_the_address_that_has_most_goes_for_a_newcomer()
    {
        var places = new UnprovenPlaces(max: 4, maxOfAddress: 3);
        var many = IPAddress.Parse("10.0.0.1");
        UnprovenPlaces.Visitor[] first = [.. Enumerable.Range(0, 3).Select(_ => places.Enter(many, new Door()))];
        UnprovenPlaces.Visitor other = places.Enter(IPAddress.Parse("10.0.0.2"), new Door());

        UnprovenPlaces.Visitor third = places.Enter(IPAddress.Parse("10.0.0.3"), new Door());
        first.Select(visitor => visitor.IsDismissed).ShouldBe([true, false, false]);

        places.Leave(first[0]);
        places.Leave(first[1]);
        places.Count.ShouldBe(3);
        (other.IsDismissed, third.IsDismissed).ShouldBe((false, false));

        places.Close();
        (other.IsDismissed, third.IsDismissed).ShouldBe((true, true));
        places.Enter(many, new Door()).IsDismissed.ShouldBeTrue();
    }

    private sealed class Door : IDisposable
    {
        public void Dispose()
        {
            // Nothing is behind it.
        }
    }
}
