using Ambry.Network;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Certificates that are refused, exchanged or near their end while nodes run.</summary>
public sealed class RenewalTests : IDisposable
{
    private readonly CertificateKit _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData("{0}")]
    [InlineData("# the old gateway\nserial={0}\n")]
    public async Task A_refused_certificate_ends_its_connections_and_makes_no_more(string list)
    {
        var refused = new RefusedCertificates();
        await using var kit = Kit(_certificates.Make("node", "127.0.0.1", refused: refused));
        PeerTls lost = _certificates.Make("lost", "peer");
        TcpPeerClient client = Client(kit, lost);
        (await PutAsync(kit, client)).ShouldBe(PeerError.None);

        refused.Replace(string.Format(null, list, CertificateKit.SerialOf(lost))).ShouldBeNull();

        await Eventually.ShouldBeTrueAsync(() => kit.Listener.ConnectionCount == 0, "It is closed.");
        (await PutAsync(kit, client)).ShouldBe(PeerError.Unreachable);
        (await PutAsync(kit, Client(kit, _certificates.Make("other", "peer")))).ShouldBe(PeerError.None);
    }

    [Fact]
    public void A_list_with_a_line_that_is_no_number_changes_nothing()
    {
        var refused = new RefusedCertificates();
        refused.Replace("0A:0b").ShouldBeNull();
        object before = refused.Edition;

        refused.Replace("12\ngateway-1").ShouldBe("gateway-1");

        refused.Edition.ShouldBeSameAs(before);
    }

    [Fact]
    public async Task A_renewed_certificate_is_shown_to_the_next_connection()
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var refused = new RefusedCertificates();
        PeerTls node = _certificates.Make("node", "127.0.0.1");
        refused.Replace(CertificateKit.SerialOf(node));
        await using var kit = new NetworkKit(options => options with { Tls = node }, listenerTime: time);
        PeerTls client = _certificates.Make("client", "peer", refused: refused);
        (await PutAsync(kit, Client(kit, client))).ShouldBe(PeerError.Unreachable);

        _certificates.Make("node", "127.0.0.1");
        time.Advance(TimeSpan.FromSeconds(11));

        (await PutAsync(kit, Client(kit, client))).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task Files_that_do_not_hold_leave_the_old_certificate_in_place()
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        PeerTls node = _certificates.Make("node", "127.0.0.1");
        await using var kit = new NetworkKit(options => options with { Tls = node }, listenerTime: time);

        await File.WriteAllTextAsync(node.KeyPath, "half a k");
        time.Advance(TimeSpan.FromSeconds(11));

        (await PutAsync(kit, Client(kit, _certificates.Make("client", "peer")))).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(20, true)]
    public async Task The_end_of_a_certificate_is_a_warning_a_month_before(int days, bool isWarned)
    {
        var lines = new RecordingLogger { LevelMin = LogLevel.Information };
        PeerTls tls = _certificates.Make("node", "127.0.0.1", PeerRoles.Data, days);
        await using var client = new TcpPeerClient(
            new TcpPeerClientOptions { Tls = tls }, new NetworkServices(TimeProvider.System, lines));

        lines.Events.Contains(4762).ShouldBe(isWarned);
        lines.Events.ShouldNotContain(4764);
    }

    private static NetworkKit Kit(PeerTls tls) => new(options => options with { Tls = tls });

    private static TcpPeerClient Client(NetworkKit kit, PeerTls tls) =>
        kit.Client(options => options with { Tls = tls, BreakMin = TimeSpan.FromMilliseconds(1) });

    private static async Task<PeerError> PutAsync(NetworkKit kit, TcpPeerClient client) =>
        await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync();
}
