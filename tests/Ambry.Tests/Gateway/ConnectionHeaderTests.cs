using System.Net.Sockets;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class ConnectionHeaderTests : GatewayTest
{
    [Theory]
    [InlineData("Close")]
    [InlineData("TE, close")]
    [InlineData("TE", "CLOSE")]
    public async Task A_signature_covers_the_header_as_each_request_sent_it(params string[] closing)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(World.Address);
        var stream = client.GetStream();
        string[][] requests =
            [["Keep-Alive"], ["Keep-Alive"], ["keep-alive"], ["TE"], ["TE"], [], ["KEEP-alive, x"], closing];
        foreach (var lines in requests)
        {
            await stream.WriteAsync(World.Signed("GET", "/bucket", [], [.. lines.Select(one => ("Connection", one))]));
            (await RawClient.ReadAsync(stream, isHead: false)).Status.ShouldBe(200, string.Join('|', lines));
        }

        (await stream.ReadAsync(new byte[1])).ShouldBe(0);
    }
}
