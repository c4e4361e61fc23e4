using Ambry.Network;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Testing;
using Ambry.Testing.Replication;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Tests.Replication.ReplicationKit;

namespace Ambry.Tests.Replication;

/// <summary>Partitions without changes cost nothing, and every change still arrives.</summary>
[Trait("Speed", "Slow")]
public sealed class IdleTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);
    private static readonly PartitionId Late = new(599);

    [Fact]
    public async Task Idle_replication_costs_the_same_for_12_partitions_as_for_many()
    {
        Cost few = await IdleCostAsync(12);
        Cost many = await IdleCostAsync(TestForm.Count(600, 2800));

        output.WriteLine($"12: {few}; many: {many}");
        few.Requests.ShouldBeInRange(200, 300, "Two nodes poll twice a second.");
        many.Requests.ShouldBe(few.Requests, tolerance: few.Requests / 10);
        many.Bytes.ShouldBe(few.Bytes, tolerance: few.Bytes / 10);
        many.Visits.ShouldBe(few.Visits, tolerance: few.Visits / 5);
        many.Allocated.ShouldBeLessThan(few.Allocated * 1.5);
    }

    [Fact]
    public async Task A_write_to_one_of_many_partitions_arrives_in_a_poll_and_only_that_one_is_named()
    {
        ReplicationWorld world = await IdleWorldAsync(600);
        HashSet<PartitionId> named = Named(world);

        await PutAsync(world, 0, 1, partition: Late);
        await world.RunAsync(TimeSpan.FromMilliseconds(700));

        await ShouldHoldAsync(world, 1, 1, partition: Late);
        await world.RunAsync(Moment);
        named.ShouldBe([Late]);
        world[0].Engine.FloorOf(Late).ShouldBe(1, "The peer has reported its durable token.");
        named.Clear();
        await world.RunAsync(Minute);
        named.ShouldBeEmpty();
        world[1].Engine.Lags.ShouldAllBe(
            lag => lag.LagSeconds == 0 && lag.LastContact > world.Time.GetUtcNow() - Moment);
    }

    [Fact]
    public async Task Deletes_in_a_batch_are_reported()
    {
        ReplicationWorld world = await IdleWorldAsync(2);
        await PutAsync(world, 0, 1);
        await world.RunAsync(Moment * 2);

        (await world[0].Store(P0).DeleteTogetherAsync([Id(1)], world.Time.GetUtcNow())).ShouldBe([true]);
        await world.RunAsync(Moment);

        (await ErrorOfAsync(world, 1, 1)).ShouldBe(PeerError.Deleted);
    }

    [Fact]
    public async Task A_restarted_node_is_polled_for_every_partition_and_votes_at_once()
    {
        ReplicationWorld world = await IdleWorldAsync(600);
        await world[0].KillAsync();
        await world[0].StartAsync();
        await world[0].Engine.RememberAsync(NoToken);
        world[0].Engine.MayLack(Id(1, Late)).ShouldBeTrue();

        await world.RunAsync(Moment);

        Enumerable.Range(0, 600).ShouldAllBe(i => !world[0].Engine.MayLack(Id(1, new PartitionId((uint)i))));
    }

    [Fact]
    public async Task A_lost_list_of_changes_is_sent_again()
    {
        ReplicationWorld world = await IdleWorldAsync(2);
        await PutAsync(world, 0, 1);
        world.Network.FaultAfter = _ => PeerError.Unreachable;
        await world.RunAsync(Moment);

        world.Network.FaultAfter = null;
        await world.RunAsync(Moment * 3);

        await ShouldHoldAsync(world, 1, 1);
    }

    [Fact]
    public async Task A_delayed_request_does_not_hold_back_tombstones()
    {
        ReplicationWorld world = await IdleWorldAsync(1);
        await PutAsync(world, 0, 1);
        await world.RunAsync(Moment * 2);
        var old = new FindToken(world[0].Store(P0).IncarnationId, 0);

        await world[0].Engine.AnswerAsync(new ReplicaMetadataRequest(world[1].Id, [new(P0, old, old)], 1), NoToken);
        world[0].Engine.FloorOf(P0).ShouldBe(0);
        await world.RunAsync(Moment);

        world[0].Engine.FloorOf(P0).ShouldBe(1);
    }

    [Fact]
    public async Task A_peer_of_an_earlier_release_gets_one_pass_in_each_poll_until_it_is_upgraded()
    {
        ReplicationWorld world = await IdleWorldAsync(600);
        (int refused, int pulls) = (0, 0);
        world.Network.FaultBefore = call =>
        {
            refused += call.Changed is null ? 0 : 1;
            pulls += call.Metadata is null ? 0 : 1;
            return call.Changed is null ? PeerError.None : PeerError.BadRequest;
        };

        await PutAsync(world, 0, 1, partition: Late);
        await world.RunAsync(TimeSpan.FromSeconds(10));

        await ShouldHoldAsync(world, 1, 1, partition: Late);
        refused.ShouldBe(2);
        pulls.ShouldBeInRange(2 * 3 * 14, 2 * 3 * 22, "Two nodes make up to twenty passes of three requests.");
        world.Network.FaultBefore = null;
        await world.RunAsync(Minute);
        HashSet<PartitionId> named = Named(world);
        await world.RunAsync(Moment);
        named.ShouldBeEmpty();
    }

    [Fact]
    public void More_changes_than_an_answer_holds_and_marks_of_another_start_mean_all()
    {
        var feed = new ChangeFeed(new Guid(1, 2, 3, new byte[8]));
        ChangeMark mark = feed.Since(default).Mark;
        feed.Since(default).Partitions.ShouldBeNull();
        feed.Since(mark with { Count = mark.Count + 1 }).Partitions.ShouldBeNull();
        for (uint i = 0; i < 2 * PeerLimits.MaxChangedPartitions; i++)
        {
            feed.Note(new PartitionId(i / 2));
        }

        feed.Since(mark).Partitions!.Count.ShouldBe(PeerLimits.MaxChangedPartitions);
        feed.Note(new PartitionId(uint.MaxValue));
        feed.Since(mark).Partitions.ShouldBeNull();
    }

    private static async Task<ReplicationWorld> IdleWorldAsync(int partitions, bool rechecks = false)
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape
        {
            NodesPerDataCenter = 2,
            Partitions = partitions,
            SegmentBytes = 64 * 1024,
            JournalEntries = 16,
            Configure = rechecks ? options => options.RecheckInterval = new ReplicationOptions().RecheckInterval : null,
        });
        foreach (ReplicationReplica replica in ReplicasOf(world))
        {
            replica.State = Ambry.ClusterMap.ReplicaState.Standby;
        }

        // Beyond the first checkpoints.
        await world.RunAsync(TimeSpan.FromSeconds(45));
        return world;
    }

    private static IEnumerable<ReplicationReplica> ReplicasOf(ReplicationWorld world) => world.Nodes.SelectMany(
        node => Enumerable.Range(0, world.Shape.Partitions).Select(i => node.Replica(new PartitionId((uint)i))));

    private static HashSet<PartitionId> Named(ReplicationWorld world)
    {
        HashSet<PartitionId> named = [];
        world.Network.ChangeMetadata = (call, response) =>
        {
            named.UnionWith(call.Metadata!.Positions.Select(position => position.Partition));
            return response;
        };
        return named;
    }

    private static async Task<Cost> IdleCostAsync(int partitions)
    {
        ReplicationWorld world = await IdleWorldAsync(partitions, rechecks: true);
        long bytes = 0;
        world.Network.Listed = response => Count(ChangedPartitionsCodec.Encode(response));
        world.Network.ChangeMetadata = (_, response) =>
        {
            Count(ReplicationCodec.Encode(response));
            return response;
        };
        world.Network.FaultBefore = call =>
        {
            Count(call.Changed is { } asked
                ? ChangedPartitionsCodec.Encode(asked)
                : ReplicationCodec.Encode(call.Metadata!));
            return PeerError.None;
        };
        (long calls, long visits) = (world.Network.Calls, ReplicasOf(world).Sum(replica => replica.Visits));
        long allocated = GC.GetAllocatedBytesForCurrentThread();

        Task minute = world.RunAsync(Minute);

        allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;
        minute.IsCompleted.ShouldBeTrue("Idle workers wait for no disk, so they ran on this thread.");
        await minute;
        return new Cost(
            world.Network.Calls - calls, bytes, ReplicasOf(world).Sum(replica => replica.Visits) - visits, allocated);

        void Count(EncodedFrame frame)
        {
            bytes += frame.Bytes.Length;
            frame.Release();
        }
    }

    private sealed record Cost(double Requests, double Bytes, double Visits, double Allocated);
}
