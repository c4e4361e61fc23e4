using Ambry.ClusterMap;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;
using Ambry.Server;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>Node 4 has a full replica, and nodes 0 to 3 get the fragments.</summary>
public class ConversionRepairTests
{
    private const int Full = 4;
    private const int Blobs = 40;

    [Fact]
    public async Task The_last_full_replica_is_drained_after_every_live_blob_was_compared()
    {
        await using NodesWorld world = await ConvertingAsync();
        (await world.DeleteAsync(Full, 0, 7)).ShouldBe(PeerError.None);
        world.StatusOf(Full, 0).Check.ShouldBeNull();

        await DrainAsync(world);

        world.StatusOf(Full, 0).Check.ShouldBe(new ConversionCheckStatus(Blobs + 1, Blobs + 1, Blobs - 1, true));
        world.StatusOf(Full, 0).IsDrained.ShouldBeTrue();
        for (int node = 0; node < Full; node++)
        {
            (await world.ReadStoredAsync(node, 6)).ShouldBe(PeerError.None);
            (await world.ReadStoredAsync(node, 7)).ShouldBe(PeerError.Deleted);
        }
    }

    [Fact]
    public async Task Fragments_of_other_content_keep_the_full_replica()
    {
        await using NodesWorld world = await ConvertingAsync();
        PutBlobRequest other = CodedNodes.Whole(Blobs + 1) with { Id = NodesWorld.Blob(0, Blobs) };
        for (int node = 0; node < Full; node++)
        {
            (await world[node].PutAsync(CodedNodes.Fragment(other, node), default)).ShouldBe(PeerError.None);
        }

        await world.PutFragmentsAsync(Blobs, Full);
        await DrainAsync(world);

        world.StatusOf(Full, 0).IsDrained.ShouldBeFalse();
        world.StatusOf(Full, 0).Check!.Problem.ShouldNotBeNull().ShouldContain("other bytes than the full copy");
    }

    [Fact]
    public async Task The_check_continues_after_a_restart()
    {
        await using NodesWorld world = await ConvertingAsync();
        PutBlobRequest other = CodedNodes.Whole(Blobs + 1) with { Id = NodesWorld.Blob(0, Blobs) };
        await world[0].PutAsync(CodedNodes.Fragment(other, 0), default);
        await world.PutFragmentsAsync(Blobs, Full);
        await DrainAsync(world);
        await world.RunAsync(rounds: 60);

        // Without the fragments, a check that began again would stay at its first blob.
        world[1].DisableRequests(new PartitionId(0), PeerOperation.Get);
        world.Crash(Full);
        await world.StartAsync(Full);
        await world.RunAsync();

        world.StatusOf(Full, 0).Check.ShouldNotBeNull().CheckedLsn.ShouldBe(Blobs);
        world.StatusOf(Full, 0).IsDrained.ShouldBeFalse();
    }

    [Fact]
    public async Task The_check_waits_for_a_silent_fragment_and_has_damage_on_either_side_repaired()
    {
        await using NodesWorld world = await ConvertingAsync();
        world.Damage(Full, 3);
        world.Damage(3, 35);
        world[0].DisableRequests(new PartitionId(0), PeerOperation.Get);
        await DrainAsync(world);
        world.StatusOf(Full, 0).IsDrained.ShouldBeFalse();

        world[0].EnableRequests(new PartitionId(0), PeerOperation.Get);
        await world.RunAsync();

        world.StatusOf(Full, 0).IsDrained.ShouldBeTrue();
        (await world.ReadStoredAsync(Full, 3)).ShouldBe(PeerError.None);
        (await world.ReadStoredAsync(3, 35)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task A_damaged_blob_holds_the_conversion_until_it_is_given_up()
    {
        await using NodesWorld world = await ConvertingAsync(damaged: 3);
        await world.RunAsync(rounds: 400);
        await DrainAsync(world);
        world.StatusOf(Full, 0).IsDrained.ShouldBeFalse();

        for (int node = 0; node < Full; node++)
        {
            await world[node].GiveUpAsync(NodesWorld.Blob(0, 3), default);
        }

        await world.RunAsync(rounds: 90);
        world.StatusOf(Full, 0).IsDrained.ShouldBeTrue();
    }

    [Fact]
    public async Task A_wiped_fragment_replica_takes_the_result_back_until_it_is_compared_too()
    {
        await using NodesWorld world = await ConvertingAsync();
        await DrainAsync(world);
        await world.WipeAsync(2);
        world[2].DisableRequests(new PartitionId(0), PeerOperation.Get);
        await world.RunAsync(rounds: 60);
        world.StatusOf(Full, 0).IsDrained.ShouldBeFalse();

        world[2].EnableRequests(new PartitionId(0), PeerOperation.Get);
        await world.RunAsync();
        world.StatusOf(Full, 0).IsDrained.ShouldBeTrue();
    }

    [Fact]
    public async Task A_full_replica_decodes_what_only_fragments_have_and_gets_their_deletes()
    {
        await using NodesWorld world = await ConvertingAsync();
        await world.PutFragmentsAsync(100, 1, 3);
        await world.PutFragmentsAsync(101, 0);
        (await world.DeleteAsync(2, 0, 5)).ShouldBe(PeerError.None);
        await world.RunAsync(rounds: 5);

        (await world.ReadStoredAsync(Full, 100)).ShouldBe(PeerError.None);
        (await world.ReadStoredAsync(Full, 101)).ShouldBe(PeerError.NotFound);
        (await world.ReadStoredAsync(Full, 5)).ShouldBe(PeerError.Deleted);
        world.StatusOf(Full, 0).IsInSync.ShouldBeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_missed_the_removal_of_its_full_replica_exchanges_it_for_a_fragment(bool wasDown)
    {
        await using NodesWorld world = await ConvertingAsync();
        await world.StopAsync(3);
        world.Remove(0, 3);
        world.Put(0, Full, fragment: 3);
        await (wasDown ? world.StopAsync(Full) : Task.CompletedTask);
        await world.ApplyAsync();
        await (wasDown ? world.StartAsync(Full) : Task.CompletedTask);
        world.StatusOf(Full, 0).IsInSync.ShouldBeFalse();

        await world.RunAsync();

        world.StatusOf(Full, 0).IsInSync.ShouldBeTrue();
        (await world.ReadStoredAsync(Full, 1)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task A_map_that_calls_the_only_full_copy_a_fragment_deletes_nothing()
    {
        await using var world = new NodesWorld(nodes: 0, partitions: 0);
        world.Put(0, 3);
        await world.StartAsync(3);
        await world.PutFragmentsAsync(1, 3);
        Guid? store = world.StatusOf(3, 0).Incarnation;

        world.Coding = CodedNodes.Code;
        for (int node = 0; node < CodedNodes.Code.Width; node++)
        {
            world.Put(0, node, fragment: node);
        }

        await world.ApplyAsync();
        await world.StartAllAsync(3);
        await world.RunAsync(rounds: 90);

        world.StatusOf(3, 0).Incarnation.ShouldBe(store);
        world.StatusOf(0, 0).IsInSync.ShouldBeFalse();
    }

    private static async Task<NodesWorld> ConvertingAsync(int? damaged = null)
    {
        var world = new NodesWorld(nodes: 0, partitions: 0);
        world.Put(0, Full);
        await world.StartAsync(Full);
        for (int number = 0; number < Blobs; number++)
        {
            await world.PutFragmentsAsync(number, Full);
        }

        if (damaged is { } blob)
        {
            world.Damage(Full, blob);
        }

        world.Coding = CodedNodes.Code;
        for (int node = 0; node < Full; node++)
        {
            world.Put(0, node, fragment: node);
        }

        await world.ApplyAsync();
        await world.StartAllAsync(Full);
        await world.RunAsync(rounds: 8);
        return world;
    }

    private static async Task DrainAsync(NodesWorld world)
    {
        world.Put(0, Full, ReplicaState.Inactive);
        await world.ApplyAsync();
        await world.RunAsync(rounds: 60);
    }
}
