using System.Diagnostics;
using System.Globalization;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Router;

/// <summary>Router, peer client and listeners together, with the limits that a cluster has, over slow links.</summary>
[Collection(nameof(SlowLinkTests))]
[Trait("Speed", "Slow")]
public class SlowClusterTests(ITestOutputHelper output)
{
    private const int Mebi = 1024 * 1024;
    private const int LinkBytesPerSecond = 6 * Mebi;

    /// <summary>AMBRY_SLOW_UPLOADS=64 sends as many of 16 MiB, with the budget of a gateway: minutes.</summary>
    [Fact]
    public async Task Uploads_that_are_many_times_what_the_links_carry_in_their_limits_all_succeed()
    {
        bool isFull = int.TryParse(
            Environment.GetEnvironmentVariable("AMBRY_SLOW_UPLOADS"), CultureInfo.InvariantCulture, out int uploads);
        (uploads, int size) = isFull ? (uploads, 16 * Mebi) : (16, 4 * Mebi);
        await using NetworkKit first = Node();
        await using NetworkKit second = Node();
        using var toFirst = new SlowRelay(first.Node.Port, LinkBytesPerSecond);
        using var toSecond = new SlowRelay(second.Node.Port, LinkBytesPerSecond);
        DataNodeId[] nodes = [new("127.0.0.1", toFirst.Port), new("127.0.0.1", toSecond.Port)];
        await using var client = new TcpPeerClient(new TcpPeerClientOptions(), NetworkKit.Services());
        var options = new RouterOptions();
        options.MemoryBudgetBytes = isFull ? options.MemoryBudgetBytes : 24 * Mebi;
        var router = new BlobRouter(
            RouterWorld.CreateView(nodes, 2, 4),
            client,
            options,
            new SequentialIds(7),
            RunningTime.Instance,
            NullLogger<BlobRouter>.Instance);
        var clock = Stopwatch.StartNew();

        PutBlobResult[] results = await Task.WhenAll(Enumerable.Range(0, uploads).Select(number => router.PutAsync(
            RouterWorld.Plain with { SizeHint = size },
            new MemoryStream(RouterWorld.Bytes(size, number)),
            default).AsTask()));

        output.WriteLine($"{uploads} uploads of {size} bytes to two nodes: {clock.Elapsed.TotalSeconds:F1} s");
        results.ShouldAllBe(result => result.Error == RouterError.None);
        (first.Listener.ConnectionCount + second.Listener.ConnectionCount)
            .ShouldBe(toFirst.Accepted + toSecond.Accepted, "No connection was given up.");
        router.BackgroundDeleter.Count.ShouldBe(0);
    }

    /// <summary>Takes blobs and keeps none: a thousand would fill the memory.</summary>
    private static NetworkKit Node()
    {
        var kit = new NetworkKit();
        kit.Service.Fault = _ => PeerError.None;
        return kit;
    }
}
