using Ambry.Network;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>A link that is slow, or has much to carry, makes requests slower and fails none.</summary>
/// <remarks>These run alone: a pause of the process that other tests cause looks like a stalled link.</remarks>
[CollectionDefinition(nameof(SlowLinkTests), DisableParallelization = true)]
[Collection(nameof(SlowLinkTests))]
[Trait("Speed", "Slow")]
public sealed class SlowLinkTests
{
    private const int Mebi = 1024 * 1024;

    [Fact]
    public async Task Contents_that_take_many_times_the_limit_of_a_request_all_arrive()
    {
        await using var kit = new NetworkKit();
        using var relay = new SlowRelay(kit.Node.Port, 8 * Mebi);
        TcpPeerClient client = kit.Client(options => options with
        {
            RequestTimeout = TimeSpan.FromSeconds(1),
            StallTimeout = TimeSpan.FromSeconds(2),
            BulkRequestsPerConnection = 4,
        });
        var node = new DataNodeId("127.0.0.1", relay.Port);

        // Twelve wait for a turn, the others for those before them on their connection.
        PeerError[] answers = await Task.WhenAll(Enumerable.Range(1, 20).Select(
            number => client.PutAsync(node, NetworkKit.Blob(number, 2 * Mebi), default).AsTask())).InTimeAsync();

        answers.ShouldAllBe(error => error == PeerError.None);
        relay.Accepted.ShouldBe(2, "No connection was given up.");
    }

    [Fact]
    public async Task Answers_that_stand_behind_others_all_arrive()
    {
        await using var kit = new NetworkKit();
        using var relay = new SlowRelay(kit.Node.Port, 8 * Mebi);
        TcpPeerClient client = kit.Client(options => options with
        {
            RequestTimeout = TimeSpan.FromSeconds(1),
            StallTimeout = TimeSpan.FromSeconds(2),
            BulkConnections = 1,
        });
        kit.Service.Keep(NetworkKit.Blob(1, 2 * Mebi));
        var node = new DataNodeId("127.0.0.1", relay.Port);

        GetBlobResponse[] answers = await Task.WhenAll(Enumerable.Range(1, 12).Select(
            _ => client.GetAsync(node, new GetBlobRequest(NetworkKit.Id(1)), default).AsTask())).InTimeAsync();

        answers.ShouldAllBe(answer => answer.Error == PeerError.None);
        relay.Accepted.ShouldBe(1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_put_that_is_withdrawn_half_way_harms_no_other_on_its_connection(bool isWaiting)
    {
        await using var kit = new NetworkKit();
        using var relay = new SlowRelay(kit.Node.Port, 3 * Mebi);
        TcpPeerClient client = kit.Client(options => options with
        {
            BulkConnections = 1,
            BulkRequestsPerConnection = isWaiting ? 1 : 16,
        });
        using var cancellation = new CancellationTokenSource();
        var node = new DataNodeId("127.0.0.1", relay.Port);
        byte[] memory = NetworkKit.Blob(1, 4 * Mebi).Content.ToArray();
        Task<PeerError> withdrawn = client.PutAsync(
            node, NetworkKit.Blob(1, 4 * Mebi) with { Content = memory }, cancellation.Token).AsTask();
        await Eventually.ShouldBeTrueAsync(() => kit.Listener.BytesInFlight > 0, "It has begun.");
        Task<PeerError>[] others =
        [
            .. Enumerable.Range(2, 3).Select(
                number => client.PutAsync(node, NetworkKit.Blob(number, Mebi), default).AsTask()),
        ];

        await cancellation.CancelAsync();

        // The caller has its memory back at once, and may use it for something else.
        await Should.ThrowAsync<OperationCanceledException>(withdrawn.InTimeAsync());
        kit.Listener.BytesInFlight.ShouldBeGreaterThan(0);
        memory.AsSpan().Clear();
        (await Task.WhenAll(others).InTimeAsync()).ShouldAllBe(error => error == PeerError.None);
        relay.Accepted.ShouldBe(1);
        kit.Service.Find(NetworkKit.Id(1))!.Content.Span.SequenceEqual(NetworkKit.Blob(1, 4 * Mebi).Content.Span)
            .ShouldBeTrue();
    }

    [Fact]
    public async Task A_peer_that_has_much_to_do_is_busy_and_not_away()
    {
        await using var kit = new NetworkKit();
        TcpPeerClient client = kit.Client(options => options with
        {
            SmallConnections = 1,
            SmallRequestsPerConnection = 1,
            MaxWaitingPerPeer = 1,
        });
        using var gate = new RequestGate(kit);
        Task<PeerError> running = DeleteAsync(client, kit.Node, 1, default);
        await gate.EnteredAsync(1);

        for (int i = 0; i < 20; i++)
        {
            using var cancellation = new CancellationTokenSource();
            Task<PeerError> waiting = DeleteAsync(client, kit.Node, 2, cancellation.Token);
            (await DeleteAsync(client, kit.Node, 3, default).InTimeAsync()).ShouldBe(PeerError.Busy);
            await cancellation.CancelAsync();
            await Assert.ThrowsAsync<RequestWithdrawnException>(() => waiting);
        }

        gate.Open();
        (await running.InTimeAsync()).ShouldBe(PeerError.None);
        (await DeleteAsync(client, kit.Node, 4, default).InTimeAsync()).ShouldBe(PeerError.None);
    }

    private static Task<PeerError> DeleteAsync(
        TcpPeerClient client, DataNodeId node, int number, CancellationToken token) => client.DeleteAsync(
            node, new DeleteBlobRequest(NetworkKit.Id(number), DateTimeOffset.UnixEpoch), token).AsTask();
}
