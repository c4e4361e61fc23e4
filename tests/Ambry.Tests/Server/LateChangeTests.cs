using System.Reflection;
using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>A change returns at its quorum, so its request to the third replica may arrive after later ones.</summary>
public sealed class LateChangeTests
{
    private static readonly BlobId Id = NodesWorld.Blob(0, 1);

    internal delegate ValueTask<LifeChangeResponse> Carrier(
        LifeChangeRequest request, Func<ValueTask<LifeChangeResponse>> send);

    /// <summary>Deletes and undeletes alternate, and all but the last send node 2 their requests late.</summary>
    [Theory]
    [InlineData(2, PeerError.None)]
    [InlineData(3, PeerError.Deleted)]
    [InlineData(4, PeerError.None)]
    [InlineData(5, PeerError.Deleted)]
    public async Task A_late_request_does_not_undo_the_last_change(int changes, PeerError expected)
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        List<LifeChangeRequest> late = [];
        for (int step = 0; step < changes; step++)
        {
            BlobRouter router = RouterOf(world, step < changes - 1 ? late : null);
            RouterError error = step % 2 == 0
                ? await router.DeleteAsync(Id, DeleteScope.Whole, default)
                : await router.UndeleteAsync(Id, default);
            error.ShouldBe(RouterError.None);
            await world.RunAsync(rounds: 5);
        }

        late.Count.ShouldBeGreaterThanOrEqualTo(changes - 1);
        foreach (LifeChangeRequest request in late)
        {
            await world[2].ChangeLifeAsync(request, default);
            await ExpectAsync(world, expected);
        }
    }

    [Fact]
    public async Task The_repetition_of_a_delete_spares_a_blob_that_was_undeleted_since()
    {
        await using NodesWorld world = await StartAsync(replicates: false);
        BlobRouter router = RouterOf(world, late: null);
        (await router.DeleteAsync(Id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        router.BackgroundDeleter.Count.ShouldBe(1);
        (await world[0].UndeleteAsync(new(Id, world.Time.GetUtcNow()), default)).ShouldBe(PeerError.None);
        await ExpectAsync(world, PeerError.None);

        world.Time.Advance(TimeSpan.FromMinutes(1));
        await router.BackgroundDeleter.RunOnceAsync(default);

        router.BackgroundDeleter.Count.ShouldBe(0);
        await ExpectAsync(world, PeerError.None);
    }

    [Fact]
    public async Task A_late_undelete_of_a_live_blob_does_not_undo_its_first_delete()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        List<LifeChangeRequest> late = [];
        (await RouterOf(world, late).UndeleteAsync(Id, default)).ShouldBe(RouterError.NotDeleted);
        (await RouterOf(world, late: null).DeleteAsync(Id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        await ExpectAsync(world, PeerError.Deleted);

        await world[2].ChangeLifeAsync(late.ShouldHaveSingleItem(), default);

        await ExpectAsync(world, PeerError.Deleted);
    }

    [Fact]
    public async Task A_delete_waits_for_the_only_replica_that_a_failed_undelete_has_reached()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        (await RouterOf(world, late: null).DeleteAsync(Id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        await ExpectAsync(world, PeerError.Deleted);
        (await world[2].UndeleteAsync(new(Id, world.Time.GetUtcNow()), default)).ShouldBe(PeerError.None);
        var arrival = new TaskCompletionSource();

        Task<RouterError> delete = RouterOf(world, async (_, send) =>
        {
            await arrival.Task;
            return await send();
        }).DeleteAsync(Id, DeleteScope.Whole, default).AsTask();
        delete.IsCompleted.ShouldBeFalse();
        arrival.SetResult();

        (await delete).ShouldBe(RouterError.None);
        await ExpectAsync(world, PeerError.Deleted);
    }

    [Fact]
    public async Task A_node_without_life_versions_counts_for_the_second_round_of_an_undelete()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        (await RouterOf(world, late: null).DeleteAsync(Id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
        await ExpectAsync(world, PeerError.Deleted);
        world.Crash(1);

        BlobRouter router = RouterOf(
            world, async (request, _) => new(await world[2].UndeleteAsync(new(Id, request.ChangedAt), default)));

        (await router.UndeleteAsync(Id, default)).ShouldBe(RouterError.None);
        (await world.GetAsync(0, 0, 1)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task An_undelete_revives_a_blob_that_only_one_replica_retains()
    {
        await using NodesWorld world = await StartAsync(replicates: false);
        (await world[0].DeleteAsync(new(Id, world.Time.GetUtcNow()), default)).ShouldBe(PeerError.None);

        (await RouterOf(world, late: null).UndeleteAsync(Id, default)).ShouldBe(RouterError.Unavailable);

        await ExpectAsync(world, PeerError.None);
    }

    [Fact]
    public async Task An_undelete_overrides_a_failed_delete_on_a_replica_that_is_not_in_sync()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        (await world[2].DeleteAsync(new(Id, world.Time.GetUtcNow()), default)).ShouldBe(PeerError.None);
        BlobRouter router = RouterOf(world, async (_, send) => await send() is { Error: PeerError.Deleted } deferral
            ? deferral with { Error = PeerError.NotLevel }
            : new(PeerError.NotLevel));

        (await router.UndeleteAsync(Id, default)).ShouldBe(RouterError.None);

        await ExpectAsync(world, PeerError.None);
    }

    [Fact]
    public async Task Repeated_deletes_wait_only_once_for_a_hung_replica()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        var hang = new TaskCompletionSource<LifeChangeResponse>();
        BlobRouter router = RouterOf(world, (_, _) => new(hang.Task));
        (await router.DeleteAsync(Id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);

        Task<RouterError> second = router.DeleteAsync(Id, DeleteScope.Whole, default).AsTask();
        second.IsCompleted.ShouldBeFalse();
        world.Time.Advance(TimeSpan.FromSeconds(1));
        (await second).ShouldBe(RouterError.None);

        router.DeleteAsync(Id, DeleteScope.Whole, default).AsTask().IsCompletedSuccessfully.ShouldBeTrue();
    }

    [Fact]
    public async Task A_replica_that_is_not_in_sync_names_its_life_version_only_if_it_defers()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        world.Cut.Add(NodesWorld.IdOf(1));
        world.Cut.Add(NodesWorld.IdOf(2));
        foreach (ReplicaState state in (ReplicaState[])[ReplicaState.Inactive, ReplicaState.Standby])
        {
            world.Put(partition: 0, node: 0, state);
            await world.ApplyAsync();
        }

        var undelete = new LifeChangeRequest(Id, IsUndelete: true, world.Time.GetUtcNow()) { IsConditional = true };

        (await world[0].ChangeLifeAsync(undelete, default)).ShouldBe(new(PeerError.NotLevel));
        await world[0].ChangeLifeAsync(undelete with { IsUndelete = false }, default);
        (await world[0].ChangeLifeAsync(undelete, default)).ShouldBe(new(PeerError.NotLevel, 0));
    }

    [Fact]
    public async Task An_undelete_revives_a_blob_whose_retention_has_ended_on_another_replica()
    {
        await using NodesWorld world = await StartAsync(replicates: false);
        await SetAsync(world, node: 0, isLive: false, life: 0);
        BlobRouter router = RouterOf(world, (_, _) => new(new LifeChangeResponse(PeerError.UndeleteRefused)));

        (await router.UndeleteAsync(Id, default)).ShouldNotBe(RouterError.None);

        await ExpectAsync(world, PeerError.None);
    }

    [Fact]
    public async Task A_deferred_delete_also_waits_for_the_replica_of_a_failed_undelete()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        await SetAsync(world, node: 0, isLive: false, life: 1);
        await SetAsync(world, node: 1, isLive: true, life: 1);
        await SetAsync(world, node: 2, isLive: true, life: 2);
        var arrival = new TaskCompletionSource();

        Task<RouterError> delete = RouterOf(world, async (_, send) =>
        {
            await arrival.Task;
            return await send();
        }).DeleteAsync(Id, DeleteScope.Whole, default).AsTask();
        delete.IsCompleted.ShouldBeFalse();
        arrival.SetResult();

        (await delete).ShouldBe(RouterError.None);
        await ExpectAsync(world, PeerError.Deleted);
    }

    [Fact]
    public async Task The_first_quorum_of_an_undelete_agrees_on_the_life_version_although_it_is_the_second_round()
    {
        await using NodesWorld world = await StartAsync(replicates: true);
        await SetAsync(world, node: 0, isLive: false, life: 0);
        await SetAsync(world, node: 2, isLive: true, life: 2);
        world.Crash(1);
        int calls = 0;
        BlobRouter router = RouterOf(
            world, (_, send) => calls++ > 0 ? send() : new(new LifeChangeResponse(PeerError.Unreachable)));

        (await router.UndeleteAsync(Id, default)).ShouldBe(RouterError.None);

        (await world[0].ChangeLifeAsync(new(Id, IsUndelete: true, world.Time.GetUtcNow()), default))
            .ShouldBe(new(PeerError.NotDeleted, 2));
    }

    private static async Task SetAsync(NodesWorld world, int node, bool isLive, ushort life) =>
        (await world[node].ChangeLifeAsync(new(Id, isLive, world.Time.GetUtcNow(), life), default))
            .ShouldBe(new(PeerError.None, life));

    private static async Task<NodesWorld> StartAsync(bool replicates)
    {
        var world = new NodesWorld(nodes: 3, partitions: 1);
        await world.StartAllAsync();
        await world.RunAsync(rounds: 5);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: replicates ? 5 : 0);
        return world;
    }

    private static async Task ExpectAsync(NodesWorld world, PeerError expected)
    {
        await world.RunAsync(rounds: 5);
        for (int node = 0; node < 3; node++)
        {
            (await world.GetAsync(node, 0, 1)).ShouldBe(expected, $"node {node}");
        }
    }

    /// <param name="late">Receives the changes in place of node 2; null sends them.</param>
    private static BlobRouter RouterOf(NodesWorld world, List<LifeChangeRequest>? late) =>
        RouterOf(world, (request, send) =>
        {
            late?.Add(request);
            return late is null ? send() : new(new LifeChangeResponse(PeerError.Unreachable));
        });

    private static BlobRouter RouterOf(NodesWorld world, Carrier carry)
    {
        IPeerClient peers = DispatchProxy.Create<IPeerClient, Delaying>();
        (((Delaying)peers).Inner, ((Delaying)peers).Carry) = (new InProcessPeerClient(world.Find), carry);
        return new(
            world.ToView(), peers, new(), new SequentialIds(seed: 1), world.Time, NullLogger<BlobRouter>.Instance);
    }

    /// <summary>Hands the changes for node 2 to the test.</summary>
    public class Delaying : DispatchProxy
    {
        public IPeerClient? Inner { get; set; }

        internal Carrier? Carry { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            args is [DataNodeId node, LifeChangeRequest request, _] && node == NodesWorld.IdOf(2)
                ? new ValueTask<LifeChangeResponse>(
                    Carry!(request, () => Inner!.ChangeLifeAsync(node, request, default)).AsTask())
                : targetMethod!.Invoke(Inner, args);
    }
}
