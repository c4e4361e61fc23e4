using System.Buffers;
using Ambry.Node.Peers;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Host;

public sealed class LocalFirstPeerClientTests
{
    private static readonly DataNodeId Self = new("self", 1);
    private static readonly BlobProperties Properties = new(3, DateTimeOffset.UnixEpoch, null);

    private readonly FakeTimeProvider _time = new();
    private readonly HeldPeer _local = new();
    private readonly HeldPeer _remote = new();
    private readonly LocalFirstPeerClient _client;

    public LocalFirstPeerClientTests()
    {
        _client = new LocalFirstPeerClient(Self, _local, _remote, MemoryPool<byte>.Shared, copyBytesMax: 4, _time);
        _remote.Written.SetResult(PeerError.None);
    }

    [Fact]
    public async Task Only_other_nodes_are_reached_through_the_transport()
    {
        _local.Written.SetResult(PeerError.None);
        foreach (DataNodeId node in new[] { Self, new DataNodeId("other", 1), Self })
        {
            (await _client.PutAsync(node, Put([1, 2, 3]), default)).ShouldBe(PeerError.None);
        }

        (_local.Puts.Count, _remote.Puts.Count).ShouldBe((2, 1));
    }

    [Fact]
    public async Task A_hung_disk_holds_a_bounded_copy_and_not_the_callers_memory()
    {
        byte[] content = [1, 2, 3];
        ValueTask<PeerError> put = _client.PutAsync(Self, Put(content), default);
        _time.Advance(TimeSpan.FromSeconds(5));
        (await put).ShouldBe(PeerError.Unreachable);
        content[0] = 9;

        await _client.PutAsync(Self, Put(content), default);

        _local.Puts.ShouldHaveSingleItem().Content.ToArray().ShouldBe([1, 2, 3]);
        _remote.Puts.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_read_releases_the_nodes_response_before_the_client_has_the_bytes()
    {
        var stored = new GetBlobResponse(Properties, default, null, new byte[] { 1, 2, 3 });
        _local.Read.SetResult(stored);

        using GetBlobResponse response = await _client.GetAsync(Self, new GetBlobRequest(default, 0, 3), default);

        response.Content.ToArray().ShouldBe([1, 2, 3]);
        stored.Content.IsEmpty.ShouldBeTrue();
    }

    [Fact]
    public async Task A_put_does_not_time_out_while_a_slow_disk_finishes_earlier_ones()
    {
        ValueTask<PeerError> first = _client.PutAsync(Self, Put([1]), default);
        var earlier = _local.Written;
        _local.Written = new();
        ValueTask<PeerError> second = _client.PutAsync(Self, Put([2]), default);

        _time.Advance(TimeSpan.FromSeconds(4));
        earlier.SetResult(PeerError.None);
        await first;
        _time.Advance(TimeSpan.FromSeconds(4));
        _local.Written.SetResult(PeerError.None);

        (await second).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task Abandoned_reads_of_a_hung_disk_count_against_the_limit()
    {
        var request = new GetBlobRequest(default, 0, 3);
        _remote.Read.SetResult(new GetBlobResponse(PeerError.Busy));
        foreach (PeerError expected in new[] { PeerError.Unreachable, PeerError.Busy })
        {
            ValueTask<GetBlobResponse> read = _client.GetAsync(Self, request, default);
            _time.Advance(TimeSpan.FromSeconds(5));
            (await read).Error.ShouldBe(expected);
        }
    }

    [Fact]
    public async Task A_slow_client_holds_the_read_bytes_but_not_the_nodes_admission()
    {
        var gate = new AdmissionGate(16, 100);
        gate.TryEnter(1, 3, hasContent: true).ShouldBeTrue();
        using var memory = new MemoryStream();
        byte[] content = [1, 2, 3];
        _local.Read.SetResult(new(Properties, default, new Admitted(gate, 1, 3).Holding(memory), content));

        GetBlobResponse response = await _client.GetAsync(Self, new GetBlobRequest(default, 0, 3), default);

        response.Content.Equals(content).ShouldBeTrue("the content is not copied");
        (gate.Requests, memory.CanRead).ShouldBe((0, true));
        response.Dispose();
        (gate.Requests, memory.CanRead).ShouldBe((0, false));
    }

    private static PutBlobRequest Put(byte[] content) => new(default, Properties, default, content);

    private sealed class HeldPeer : IPeerClient
    {
        public TaskCompletionSource<PeerError> Written { get; set; } = new();

        public TaskCompletionSource<GetBlobResponse> Read { get; } = new();

        public List<PutBlobRequest> Puts { get; } = [];

        public ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token)
        {
            Puts.Add(request);
            return new(Written.Task);
        }

        public ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
            new(Read.Task);

        public ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token) =>
            new(Written.Task);

        public ValueTask<PeerError> UpdateTtlAsync(
            DataNodeId node, UpdateTtlRequest request, CancellationToken token) => new(Written.Task);

        public ValueTask<PeerError> UndeleteAsync(
            DataNodeId node, UndeleteBlobRequest request, CancellationToken token) => new(Written.Task);

        public ValueTask<LifeChangeResponse> ChangeLifeAsync(
            DataNodeId node, LifeChangeRequest request, CancellationToken token) =>
            request.SendPlainAsync(this, node, token);
    }
}
