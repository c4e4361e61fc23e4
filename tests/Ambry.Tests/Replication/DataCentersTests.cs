using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Testing.Replication;
using Shouldly;
using Xunit;
using static Ambry.Tests.Replication.ReplicationKit;

namespace Ambry.Tests.Replication;

public class DataCentersTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task What_one_data_centre_has_the_other_gets_unless_it_is_paused()
    {
        ReplicationWorld world = await StartAsync(InterMode.AllToAll);
        world[2].Engine.Pause(new DataCenterId(1));
        world[3].Engine.Pause(null);
        await PutAsync(world, 0, 1);
        await world.RunAsync(5 * Second);
        await ShouldHoldAsync(world, 1, 1);
        (await ErrorOfAsync(world, 2, 1)).ShouldBe(PeerError.NotFound);
        (await ErrorOfAsync(world, 3, 1)).ShouldBe(PeerError.NotFound);
        world[2].Engine.Lags.Count(lag => lag.IsPaused).ShouldBe(2);

        world[2].Engine.Resume(new DataCenterId(1));
        world[3].Engine.Resume(null);
        await world.RunAsync(5 * Second);
        await ShouldHoldAsync(world, 2, 1);
        await ShouldHoldAsync(world, 3, 1);
    }

    [Fact]
    public async Task A_data_centre_that_comes_back_empty_decides_nothing_before_it_has_caught_up()
    {
        ReplicationWorld world = await StartAsync(InterMode.AllToAll);
        for (int number = 1; number <= 9; number++)
        {
            await PutAsync(world, 0, number, 5000);
        }

        await world.RunAsync(5 * Second);
        foreach (int node in new[] { 0, 1 })
        {
            world[node].Replica(P0).State = ReplicaState.Standby;
            await world[node + 2].WipeAsync();
            await world[node + 2].StartAsync();
        }

        world.Network.FaultBefore = call => NumberOf(call.From) < 2 != NumberOf(call.To) < 2
            ? PeerError.Unreachable
            : PeerError.None;
        await world.RunAsync(30 * Second);
        world[2].Engine.IsInSync(P0).ShouldBeFalse("two empty replicas do not make a partition new");
        world[2].Engine.AwaitedBy(P0).ShouldBe([world[0].Id, world[1].Id], ignoreOrder: true);

        world.Network.FaultBefore = null;
        (await world.RunUntilAsync(() => world[2].Engine.IsInSync(P0), 60 * Second)).ShouldBeTrue();
        for (int number = 1; number <= 9; number++)
        {
            await ShouldHoldAsync(world, 2, number, 5000);
        }

        // One that has caught up decides for the other.
        world[2].Replica(P0).State = ReplicaState.Standby;
        world.Network.FaultBefore = call => NumberOf(call.From) < 2 != NumberOf(call.To) < 2
            ? PeerError.Unreachable
            : PeerError.None;
        await world[3].WipeAsync();
        await world[3].StartAsync();
        (await world.RunUntilAsync(() => world[3].Engine.IsInSync(P0), 60 * Second)).ShouldBeTrue();
        await ShouldHoldAsync(world, 3, 9, 5000);
    }

    [Fact]
    public async Task A_partition_that_is_empty_everywhere_begins_when_all_replicas_have_answered()
    {
        ReplicationWorld world = await StartAsync(InterMode.AllToAll);
        DataNodeId late = world[3].Id;
        world.Network.FaultBefore = call => call.To == late ? PeerError.Unreachable : PeerError.None;
        await world.RunAsync(30 * Second);
        world[0].Engine.AwaitedBy(P0).ShouldBe([late]);

        world.Network.FaultBefore = null;
        (await world.RunUntilAsync(
            () => Enumerable.Range(0, 4).All(node => world[node].Engine.IsInSync(P0)), 60 * Second)).ShouldBeTrue();
    }

    [Fact]
    public async Task With_leaders_content_crosses_once_and_deletes_too()
    {
        ReplicationWorld world = await StartAsync(InterMode.LeaderBased);
        long crossed = 0;
        world.Network.ChangeFetch = (call, response) =>
        {
            bool crosses = (NumberOf(call.From) < 2) != (NumberOf(call.To) < 2);
            crossed += crosses ? response.Blobs.Count : 0;
            return response;
        };
        await world.RunAsync(2 * Second);
        for (int number = 1; number <= 20; number++)
        {
            await PutAsync(world, 0, number);
        }

        await world.RunAsync(10 * Second);
        for (int number = 1; number <= 20; number++)
        {
            await ShouldHoldAsync(world, 2, number);
            await ShouldHoldAsync(world, 3, number);
        }

        crossed.ShouldBe(20);
        await DeleteAsync(world, 0, 7);
        await world.RunAsync(5 * Second);
        (await ErrorOfAsync(world, 3, 7)).ShouldBe(PeerError.Deleted);
    }

    [Fact]
    public async Task Without_its_leader_a_standby_leads_and_with_a_useless_one_it_helps_itself()
    {
        ReplicationWorld world = await StartAsync(InterMode.LeaderBased);
        await world.RunAsync(2 * Second);
        await PutAsync(world, 0, 1);
        world.Network.FaultBefore = call => call.From == world[2].Id && NumberOf(call.To) < 2
            ? PeerError.Unreachable
            : PeerError.None;
        await world.RunAsync(60 * Second);
        (await ErrorOfAsync(world, 3, 1)).ShouldBe(PeerError.NotFound, "the leader is there, it only gets nothing");
        await world.RunAsync(70 * Second);
        await ShouldHoldAsync(world, 3, 1);

        world.Network.FaultBefore = null;
        await world[2].StopAsync();
        await world.RunAsync(2 * Second);
        await PutAsync(world, 0, 2);
        await world.RunAsync(5 * Second);
        await ShouldHoldAsync(world, 3, 2);
    }

    [Fact]
    public async Task A_throttle_between_data_centres_holds_its_rate_and_leaves_the_inside_alone()
    {
        ReplicationWorld world = await StartAsync(InterMode.AllToAll, bytesPerSecond: 100_000);
        await world.RunAsync(2 * Second);
        for (int number = 1; number <= 20; number++)
        {
            await PutAsync(world, 0, number, 100_000);
        }

        long before = world.Network.FetchedBytes;
        await world.RunAsync(2 * Second);
        await ShouldHoldAsync(world, 1, 20, 100_000);
        await world.RunAsync(200 * Second);
        await ShouldHoldAsync(world, 2, 20, 100_000);
        await ShouldHoldAsync(world, 3, 20, 100_000);
        (world.Network.FetchedBytes - before).ShouldBeLessThan(7 * 20 * 100_000);
    }

    private static int NumberOf(DataNodeId node) => node.Host[^1] - '0';

    private static Task<ReplicationWorld> StartAsync(InterMode mode, long bytesPerSecond = 0) =>
        ReplicationWorld.StartAsync(new ReplicationShape
        {
            DataCenters = 2,
            NodesPerDataCenter = 2,
            Configure = options =>
            {
                options.InterMode = mode;
                options.BytesPerSecondBetween = bytesPerSecond;
            },
        });
}
