using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Server;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Replicas join and leave while a peer is dead.</summary>
public sealed class SilentPeerTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task A_refilled_copy_serves_and_never_denies_a_blob_of_the_dead_peer(int copies)
    {
        await using NodesWorld world = await StartAsync(copies);
        await world.PutFragmentsAsync(2, 1, 2);
        world.Crash(2);
        await world.WipeAsync(1);
        await world.RunAsync(rounds: 15);

        for (int start = 0; start < 2; start++)
        {
            world.StatusOf(1, 0).IsInSync.ShouldBeTrue();
            (await world.PutAsync(1, 0, 10 + start)).ShouldBe(PeerError.None);
            await world.RunAsync();
            (await world.GetAsync(1, 0, 1)).ShouldBe(PeerError.None);
            (await world.ReadStoredAsync(1, 2)).ShouldBe(PeerError.NotLevel);
            (await world.DeleteAsync(1, 0, 2)).ShouldBe(PeerError.NotLevel);
            world.Crash(1);
            await world.StartAsync(1);
        }

        await world.StartAsync(2);
        await world.RunAsync(rounds: 5);
        (await world.ReadStoredAsync(1, 2)).ShouldBe(PeerError.None);
        (await world.GetAsync(1, 0, 3)).ShouldBe(PeerError.NotFound);
    }

    [Theory]
    [InlineData(1, PeerError.None)]
    [InlineData(2, PeerError.NotLevel)]
    public async Task Its_delete_counts_only_if_no_client_can_undelete(ushort objectAccount, PeerError vote)
    {
        await using NodesWorld world = await StartAsync();
        world.Options.Maintenance.ObjectAccount = objectAccount;
        world.Crash(2);
        await world.WipeAsync(1);
        await world.RunAsync();

        (await world.DeleteAsync(1, 0, 1)).ShouldBe(vote);
    }

    [Fact]
    public async Task A_fragment_replica_gets_past_the_blobs_that_only_the_dead_peer_can_decide()
    {
        await using NodesWorld world = await CodedNodes.StartAsync();
        await world.PutFragmentsAsync(1, 0, 1, 3);
        await world.PutFragmentsAsync(2, 0, 2, 3);
        await world.PutFragmentsAsync(3, 0, 1, 2, 3);
        world.Crash(3);
        await world.WipeAsync(0);
        await world.RunAsync();

        world.StatusOf(0, 0).IsInSync.ShouldBeTrue();
        (await world.ReadStoredAsync(0, 3)).ShouldBe(PeerError.None);
        (await world.ReadStoredAsync(0, 1)).ShouldBe(PeerError.NotLevel);

        await world.StartAsync(3);
        await world.RunAsync();
        (await world.ReadStoredAsync(0, 1)).ShouldBe(PeerError.None);
        (await world.ReadStoredAsync(0, 2)).ShouldBe(PeerError.None);
        world.StatusOf(0, 0).Gaps.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Wiped_replicas_do_not_take_each_other_for_complete(bool isCoded)
    {
        await using NodesWorld world = await (isCoded ? CodedNodes.StartAsync() : StartAsync());
        await world.PutFragmentsAsync(2, 0, 1, 2);
        await world.RunAsync();
        world.Crash(2);
        await world.WipeAsync(0, 1);
        await world.RunAsync(rounds: 700);

        world.StateOf(0, 0).ShouldBe(ReplicaState.Bootstrap);
    }

    [Theory]
    [InlineData(null, ReplicaState.Standby)]
    [InlineData(null, ReplicaState.Offline)]
    [InlineData(0, ReplicaState.Standby)]
    public async Task A_move_ends_but_a_replica_without_a_successor_stays(int? fragment, ReplicaState dead)
    {
        await using NodesWorld world = await (fragment is null ? StartAsync() : CodedNodes.StartAsync());
        world.Crash(2);
        await world.PutFragmentsAsync(2, 0, 1);
        world.Put(0, 2, dead, fragment: fragment + 2);
        world.Put(0, 0, ReplicaState.Inactive, fragment: fragment);
        await world.ApplyAsync();
        await world.RunAsync();
        world.StatusOf(0, 0).IsDrained.ShouldBeFalse();

        world.Put(0, 4, replaces: 0, fragment: fragment);
        await world.ApplyAsync();
        await world.RunAsync();
        world.StatusOf(0, 0).IsDrained.ShouldBeFalse("the target is silent");

        await world.StartAsync(4);
        await world.RunAsync();
        world.StatusOf(4, 0).IsInSync.ShouldBeTrue();
        world.StatusOf(0, 0).IsDrained.ShouldBeTrue();
        (await world.ReadStoredAsync(4, 2)).ShouldBe(PeerError.None);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_partition_begins_on_a_majority(bool isCoded)
    {
        await using NodesWorld world = await (isCoded ? CodedNodes.StartAsync() : StartAsync());
        world.Crash(2);
        for (int node = 0; node < (isCoded ? 4 : 3); node++)
        {
            world.Put(1, node, fragment: isCoded ? node : null);
        }

        await world.ApplyAsync();
        await world.RunAsync(rounds: 15);

        world.StatusOf(0, 1).IsInSync.ShouldBeTrue();
        world.StatusOf(1, 1).IsInSync.ShouldBeTrue();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Replicas_that_all_lost_their_records_stay_behind_until_the_loss_is_accepted(int wiped)
    {
        await using NodesWorld world = await StartAsync();
        await RestartAsync(refusesLoss: true);
        await world.WipeAsync([.. Enumerable.Range(0, wiped)]);

        // The second start has only the positions of the empty stores.
        await RestartAsync(refusesLoss: true);
        await RestartAsync(refusesLoss: true);
        (await world.GetAsync(0, 0, 1)).ShouldBe(wiped == 3 ? PeerError.NotLevel : PeerError.None);
        world.StatusOf(0, 0).IsInSync.ShouldBe(wiped < 3);
        world[0].Health.Faults.Any(fault => fault.Contains("--accept-loss content")).ShouldBe(wiped == 3);

        await RestartAsync(refusesLoss: false);
        await RestartAsync(refusesLoss: true);
        world.StatusOf(0, 0).IsInSync.ShouldBeTrue();

        async Task RestartAsync(bool refusesLoss)
        {
            for (int node = 0; node < 3; node++)
            {
                await world.StopAsync(node);
                var recorded = world.Positions.GetValueOrDefault(node)?.All ?? [];
                world.Positions[node] = new ReplicaPositions(recorded) { RefusesLoss = refusesLoss };
                await world.StartAsync(node);
                world[node].UpdatePositions();
            }

            await world.RunAsync();
        }
    }

    private static async Task<NodesWorld> StartAsync(int copies = 3)
    {
        var world = new NodesWorld(copies, partitions: 1);
        await world.StartAllAsync(copies);
        await world.RunAsync(rounds: 5);
        (await world.PutAsync(0, 0, 1)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 5);
        return world;
    }
}
