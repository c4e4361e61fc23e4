using Ambry.Protocol;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>The frequent checks of timeouts leave out the peers without calls.</summary>
public sealed class UnusedChannelTests
{
    private static readonly TimeSpan Sweep = TimeSpan.FromMilliseconds(50);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_call_after_a_pause_times_out_before_the_next_check_of_all_peers()
    {
        await using var kit = new NetworkKit();
        var client = kit.Client(options => options with { RequestTimeout = Sweep * 4 }, _time);
        (await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync()).ShouldBe(PeerError.None);
        Advance(sweeps: 3);
        using var gate = new RequestGate(kit);
        var held = client.PutAsync(kit.Node, NetworkKit.Blob(2, 10), default);
        await gate.EnteredAsync(1);

        Advance(sweeps: 15);

        (await held.InTimeAsync()).ShouldBe(PeerError.Unreachable);
    }

    [Fact]
    public async Task An_unused_connection_is_closed()
    {
        await using var kit = new NetworkKit();
        var client = kit.Client(options => options with { IdleTimeout = Sweep * 100 }, _time);
        (await client.PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync()).ShouldBe(PeerError.None);
        Advance(sweeps: 90);
        kit.Listener.ConnectionCount.ShouldBe(1);

        Advance(sweeps: 40);

        await Eventually.ShouldBeTrueAsync(() => kit.Listener.ConnectionCount == 0, "the connection is closed.");
    }

    private void Advance(int sweeps) => Enumerable.Range(0, sweeps).ToList().ForEach(_ => _time.Advance(Sweep));
}
