using Ambry.Protocol;
using Ambry.Store;
using Ambry.Testing.Replication;
using Ambry.Tests.Store;
using Shouldly;
using Xunit;
using static Ambry.Tests.Replication.ReplicationKit;

namespace Ambry.Tests.Replication;

public class NearlyFullTests
{
    /// <summary>
    /// It has no room for what is new before it has let go of what was deleted; and that it hears only behind what is
    /// new.
    /// </summary>
    [Theory]
    [InlineData(900)]
    [InlineData(30_000)]
    public async Task A_nearly_full_replica_that_was_away_longer_than_the_retention_catches_up(int length)
    {
        ReplicationWorld world = await ReplicationWorld.StartAsync(new ReplicationShape
        {
            NodesPerDataCenter = 2,
            CapacityBytes = 4 << 20,
            SegmentBytes = 256 << 10,
        });
        BlobStore store = world[0].Store(P0);
        int next = await FillAsync(world, 1, length);
        (await world.RunUntilAsync(() => world[1].Store(P0).LastLsn >= store.LastLsn, TimeSpan.FromMinutes(5)))
            .ShouldBeTrue();
        await world.RunAsync(TimeSpan.FromSeconds(2));
        await world[1].KillAsync();

        int oldest = 1;
        int tenth = next / 10;
        for (int step = 0; step < 12; step++)
        {
            for (int end = oldest + tenth; oldest < end; oldest++)
            {
                (await DeleteAsync(world, 0, oldest)).ShouldBe(PeerError.None);
            }

            world.Time.Advance(TimeSpan.FromDays(8));
            await CompactionKit.CompactAsync(store);
            next = await FillAsync(world, next, length);
        }

        await world[1].StartAsync();
        for (int round = 0; round < 60; round++)
        {
            await world.RunAsync(TimeSpan.FromSeconds(35));
            await CompactionKit.CompactAsync(world[1].Store(P0));
            if (world[1].Engine.Lags.Single().LagBytes == 0 && round > 2)
            {
                break;
            }
        }

        for (int number = oldest; number < next; number++)
        {
            await ShouldHoldAsync(world, 1, number, length);
        }

        (await ErrorOfAsync(world, 1, oldest - 1)).ShouldBeOneOf(PeerError.Deleted, PeerError.NotFound);
    }

    /// <summary>Puts blobs until clients get no more in; answers the next number.</summary>
    private static async Task<int> FillAsync(ReplicationWorld world, int next, int length)
    {
        while (await PutAsync(world, 0, next, length) is var error and not PeerError.PartitionReadOnly)
        {
            error.ShouldBe(PeerError.None);
            next++;
        }

        return next;
    }
}
