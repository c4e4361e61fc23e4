using System.Net;
using System.Text;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;
using Ambry.Network;

namespace Ambry.Integration.Tests.Host;

public sealed class PeerTimeoutsTests
{
    private static readonly PeerListenerOptions Listener = new() { Listen = new IPEndPoint(IPAddress.Loopback, 0) };

    [Fact]
    public void Without_keys_the_transport_keeps_its_defaults()
    {
        PeerTimeouts timeouts = Read("").Options!.MetadataStore.PeerTimeouts;
        var client = new TcpPeerClientOptions();

        timeouts.ShouldBe(PeerTimeouts.Default);
        timeouts.Apply(client).ShouldBe(client);
        timeouts.Apply(Listener).ShouldBe(Listener);
    }

    [Theory]
    [InlineData("""  "metadata": {"electionTimeout": "10s"},  """, 20, 5)]
    [InlineData("""  "metadata": {"electionTimeout": "10s"}, "peers": {"connectTimeout": "2s"},  """, 20, 2)]
    [InlineData("""  "peers": {"answerTimeout": "1m"},  """, 60, 0.5)]
    public void Timeouts_follow_the_election_timeout_unless_they_are_set(string keys, double answer, double connect)
    {
        PeerTimeouts timeouts = Read(keys).Options!.MetadataStore.PeerTimeouts;

        TcpPeerClientOptions client = timeouts.Apply(new TcpPeerClientOptions());

        (client.RequestTimeout.TotalSeconds, client.ConnectTimeout.TotalSeconds).ShouldBe((answer, connect));
        client.StallTimeout.ShouldBeGreaterThan(client.RequestTimeout);
        client.MetadataTimeout.ShouldBeGreaterThan(client.RequestTimeout);
        timeouts.Apply(Listener).ReceiveTimeout.ShouldBeGreaterThan(client.StallTimeout);
    }

    [Fact]
    public void A_timeout_out_of_range_is_refused_with_the_range() =>
        Read("""  "peers": {"answerTimeout": "1s"},  """).Faults.ShouldHaveSingleItem().ShouldContain("2s to 2m");

    private static ServerOptionsResult Read(string keys) => NodeFile.Read(
        Encoding.UTF8.GetBytes($$"""
            { {{keys}} "roles": ["data"], "node": {"host": "127.0.0.1", "port": 6001}, "dataCenter": 1,
              "dataDir": "d", "admin": "127.0.0.1:6101" }
            """),
        "/etc/ambry",
        _ => null);
}
