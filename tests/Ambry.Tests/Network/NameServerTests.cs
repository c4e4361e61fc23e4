using System.Net;
using System.Net.Sockets;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Dials under a name server that the test controls.</summary>
public sealed class NameServerTests
{
    private static readonly IPAddress[] First = [IPAddress.Parse("127.0.0.2")];
    private static readonly IPAddress[] Second = [IPAddress.Loopback];

    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _asked = [];
    private TaskCompletionSource<IPAddress[]> _answer = new();

    private NetworkServices Services => NetworkKit.Services(_time) with
    {
        Resolve = host =>
        {
            _asked.Add(host);
            return _answer.Task;
        },
    };

    [Fact]
    public async Task A_dial_outlasts_a_slow_answer_and_tries_each_address_of_the_located_host()
    {
        await using var kit = new NetworkKit();
        var options = new TcpPeerClientOptions { Locate = _ => new DataNodeId("new.invalid", kit.Node.Port) };
        Task<DialFault?> dial = new PeerDialer(options, Services).DiagnoseAsync(new DataNodeId("old.invalid", 1));

        _time.Advance(TimeSpan.FromSeconds(6));
        _answer.SetResult([.. First, .. Second]);

        (await dial).ShouldBeNull();
        _asked.ShouldBe(["new.invalid"]);
    }

    [Fact]
    public async Task The_last_address_serves_until_one_slow_look_up_has_replaced_it()
    {
        HostAddresses host = await KnownHostAsync();
        Task<IPAddress[]> dial = host.FindAsync();
        _time.Advance(TimeSpan.FromSeconds(0.1));

        (await dial).ShouldBe(First);
        (await host.FindAsync()).ShouldBe(First);
        _asked.Count.ShouldBe(2);

        // Off the test's context, the look-up continues inside the call.
        await Task.Run(() => _answer.SetResult(Second));
        _answer = new();
        _answer.SetException(new SocketException((int)SocketError.TryAgain));
        (await host.FindAsync()).ShouldBe(Second);
    }

    [Fact]
    public async Task A_name_that_no_longer_exists_loses_its_address()
    {
        HostAddresses host = await KnownHostAsync();
        _answer.SetException(new SocketException((int)SocketError.HostNotFound));

        await Should.ThrowAsync<SocketException>(host.FindAsync);
    }

    private async Task<HostAddresses> KnownHostAsync()
    {
        var host = new HostAddresses("peer.invalid", Services);
        _answer.SetResult(First);
        await host.FindAsync();
        _answer = new();
        return host;
    }
}
