using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

public sealed class CodedReadTests
{
    private static readonly ErasureCode Code = new(4, 2);

    private static readonly byte[] Content = RouterWorld.Bytes(4000);

    private readonly RouterWorld _world = CodedWorld.Create(Code);

    [Theory]
    [InlineData(2, 1)]
    [InlineData(2, 2)]
    [InlineData(4, 2)]
    [InlineData(5, 3)]
    public async Task Any_range_is_read_without_any_m_fragments(int data, int parity)
    {
        var random = new Random(TestSeed.Value);
        PeerError[] errors = [PeerError.Unreachable, PeerError.Corrupt, PeerError.NotLevel, PeerError.NotFound];
        RouterWorld world = CodedWorld.Create(
            new ErasureCode(data, parity), configure: options => options.ChunkSizeBytes = 700_001);
        foreach (int size in (int[])[1001, 700_001, 1_600_003])
        {
            world.Fail(PeerError.None);
            world.Time.Advance(TimeSpan.FromHours(1));
            byte[] content = RouterWorld.Bytes(size);
            BlobId id = await world.PutAsync(content);
            for (int round = 0; round < 40; round++)
            {
                int[] lost = random.GetItems<int>([.. Enumerable.Range(0, data + parity)], random.Next(parity + 1));
                PeerError error = errors[random.Next(errors.Length)];
                world.Peers.FaultBefore = call => call.Id.Partition == CodedWorld.Coded
                    && lost.Contains(Array.IndexOf(world.Nodes, call.Node)) ? error : default;
                int offset = round % 4 == 0 ? 0 : random.Next(size + 1);
                int length = round % 8 == 0 ? int.MaxValue : random.Next(1 << random.Next(22));

                byte[] read = await world.ReadAsync(id, offset, length);

                read.AsSpan().SequenceEqual(content.AsSpan(offset, Math.Min(length, size - offset)))
                    .ShouldBeTrue($"seed {TestSeed.Value}, {size} bytes, round {round}");
            }
        }

        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task A_healthy_read_asks_only_the_data_fragments_of_its_range()
    {
        BlobId id = await _world.PutAsync(RouterWorld.Bytes(2 * RouterWorld.ChunkBytes));
        _world.Peers.ClearCalls();

        await _world.ReadAsync(id, 2000, 100);

        _world.Peers.Calls.Where(call => call.Id.Kind == BlobKind.Chunk).Select(call => call.Node)
            .ShouldBe([_world.Nodes[1], _world.Nodes[2]]);
    }

    [Theory]
    [InlineData(600_000)]
    [InlineData(1_400_002)]
    public async Task Large_fragments_reach_the_reader_without_a_copy(int size)
    {
        RouterWorld world = CodedWorld.Create(Code, configure: options => options.ChunkSizeBytes = 700_001);
        byte[] content = RouterWorld.Bytes(size);
        BlobId id = await world.PutAsync(content);
        await world.ShouldSoonHoldNothingAsync();
        long rented = world.Pool.Rented;

        await world.ShouldReadAsync(id, content);

        world.Pool.Rented.ShouldBe(rented);
        await world.ShouldSoonHoldNothingAsync();
    }

    [Fact]
    public async Task Properties_need_one_fragment_and_show_no_header()
    {
        BlobId id = await _world.PutAsync(Content);
        _world.Fail(PeerError.Unreachable, 0, 1, 2, 3, 4);

        BlobPropertiesResult found = await _world.Router.GetPropertiesAsync(id, default);

        found.Properties!.SizeBytes.ShouldBe(Content.Length);
        found.UserMetadata.ToArray().ShouldBe(RouterWorld.Plain.UserMetadata.ToArray());
    }

    [Theory]
    [InlineData(new int[0], PeerError.Unreachable, new[] { 0, 1, 5 }, RouterError.Unavailable)]
    [InlineData(new int[0], PeerError.Corrupt, new[] { 0, 1, 5 }, RouterError.Corrupt)]
    [InlineData(new[] { 0 }, PeerError.Unreachable, new[] { 1, 5 }, RouterError.Unavailable)]
    [InlineData(new[] { 0 }, PeerError.NotLevel, new[] { 1, 2, 3, 4, 5 }, RouterError.Unavailable)]
    [InlineData(new[] { 0, 4 }, PeerError.Unreachable, new[] { 5 }, RouterError.NotFound)]
    [InlineData(new[] { 0, 4 }, PeerError.None, new int[0], RouterError.None)]
    [InlineData(new int[0], PeerError.Deleted, new[] { 2 }, RouterError.NotFound)]
    public async Task Not_found_needs_a_tombstone_or_m_votes_and_no_k_fragments(
        int[] absent, PeerError error, int[] failing, RouterError expected)
    {
        BlobId id = await _world.PutAsync(Content);
        Array.ForEach(absent, node => _world.Peers.Forget(_world.Nodes[node], id));
        _world.Fail(error, failing);

        (await ErrorOfAsync(_world, id)).ShouldBe(expected);
        await _world.ShouldSoonHoldNothingAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_replica_with_another_fragment_is_passed_over(bool withItsHeader)
    {
        BlobId id = await _world.PutAsync(Content);
        PutBlobRequest? other = null;
        _world.Peers.Rewrite(_world.Nodes[2], id, stored => other = stored);
        _world.Peers.Rewrite(
            _world.Nodes[1], id, stored => withItsHeader ? other! : stored with { Content = other!.Content });

        await _world.ShouldReadAsync(id, Content);
    }

    [Fact]
    public void A_hung_replica_delays_a_read_by_its_patience_until_it_counts_as_down() => _world.Run(async () =>
    {
        BlobId id = await _world.PutAsync(Content);
        _world.Peers.Delay = _world.Hang(_world.Nodes[1]);
        List<TimeSpan> times = [];
        for (int i = 0; i < 12; i++)
        {
            times.Add(await _world.TimeAsync(() => _world.ShouldReadAsync(id, Content)));
        }

        times.Max().ShouldBeLessThan(_world.Options.ReadPatience * 1.1);
        times[^1].ShouldBeLessThan(TimeSpan.FromMilliseconds(10));
        await _world.SettleAsync(TimeSpan.FromSeconds(3));
    });

    [Fact]
    public void A_cancelled_read_holds_nothing() => _world.Run(async () =>
    {
        BlobId id = await _world.PutAsync(Content);
        _world.Peers.Delay = _world.Hang(_world.Nodes[1], _world.Nodes[4], _world.Nodes[5]);
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(800), _world.Time);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await _world.Router.OpenReadAsync(id, 0, 4000, ReadScope.Live, limit.Token));

        await _world.SettleAsync(TimeSpan.FromMilliseconds(10));
    });

    [Fact]
    public void A_read_after_a_delete_does_not_trust_the_replica_that_the_delete_has_not_reached() =>
        _world.Run(async () =>
        {
            BlobId id = await _world.PutAsync(Content);
            var hang = _world.Hang(_world.Nodes[0]);
            _world.Peers.Delay = (call, token) =>
                call.Operation == PeerOperation.Delete ? hang(call, token) : Task.FromResult(PeerError.None);
            (await _world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);

            (await _world.Router.OpenReadAsync(id, 0, 10, ReadScope.Live, default)).Error
                .ShouldBe(RouterError.NotFound);
        });

    [Fact]
    public async Task During_a_conversion_the_full_replica_decides_and_fragments_stand_in_for_it()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(2, 2), hasReplicated: false);
        BlobId id = await world.PutAsync(Content);
        var fragments = Enumerable.Range(0, 3).Select(n => CodedWorld.Place(world.Nodes[n]) with { Fragment = n });
        PartitionEntry entry = CodedWorld.Entry(
            CodedWorld.Coded, [.. fragments, CodedWorld.Place(world.Nodes[3])], new ErasureCode(2, 2));
        var router = new RouterWorld(4, view: nodes => CodedWorld.ViewOf(nodes, 1, [entry]));
        BlobId full = await router.PutAsync(Content);
        router.Peers.Calls.Select(call => call.Node).ShouldBe([router.Nodes[3]]);
        foreach (DataNodeId node in world.Nodes[..3])
        {
            PutBlobRequest? stored = null;
            world.Peers.Rewrite(node, id, request => stored = request);
            await router.Peers.PutAsync(node, stored! with { Id = full }, default);
        }

        router.Fail(PeerError.DiskUnavailable, 3);
        await router.ShouldReadAsync(full, Content);
        Array.ForEach(router.Nodes[..3], node => router.Peers.Forget(node, full));
        (await ErrorOfAsync(router, full)).ShouldBe(RouterError.Unavailable);
    }

    private static async Task<RouterError> ErrorOfAsync(RouterWorld world, BlobId id)
    {
        OpenBlobResult opened = await world.Router.OpenReadAsync(id, 0, long.MaxValue, ReadScope.Live, default);
        await (opened.Reader?.DisposeAsync() ?? default);
        return opened.Error;
    }
}
