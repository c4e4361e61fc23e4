using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.Router;

public sealed class DiskSetPutTests
{
    [Fact]
    public async Task Every_copy_gets_the_blob()
    {
        RouterWorld world = WorldOf(Good(DiskSetLayout.Create(DisksOf(9), parity: 4)));

        await world.PutAsync(RouterWorld.Bytes(10));

        world.Peers.Calls.Count.ShouldBe(5);
    }

    [Fact]
    public async Task Two_copies_on_one_machine_are_no_quorum()
    {
        ClusterLayout layout = Good(DiskSetLayout.Create(DisksOf(3, 3, 3), parity: 4));
        foreach (string machine in (string[])["m0", "m1", "m2"])
        {
            RouterWorld world = WorldOf(layout);
            world.Peers.FaultBefore = call => call.Node.Host == machine ? PeerError.None : PeerError.Unreachable;

            (await TryPutAsync(world)).ShouldBe(RouterError.Unavailable);
        }
    }

    [Theory]
    [InlineData(2, 2, 2, 2)]
    [InlineData(4, 9)]
    [InlineData(4, 3, 3, 3)]
    public async Task Without_any_m_disks_blobs_are_read_and_written(int parity, params int[] perMachine)
    {
        SetDisk[] disks = DisksOf(perMachine);
        ClusterLayout layout = Good(DiskSetLayout.Create(disks, parity));
        byte[] content = RouterWorld.Bytes(2 * RouterWorld.ChunkBytes);
        foreach (int choice in Enumerable.Range(0, 1 << disks.Length).Where(bits => int.PopCount(bits) == parity))
        {
            RouterWorld world = WorldOf(layout);
            BlobId id = await world.PutAsync(content);
            DataNodeId[] lost = [.. disks.Where((_, i) => ((choice >> i) & 1) == 1).Select(disk => disk.Node)];
            world.Peers.FaultBefore = call => lost.Contains(call.Node) ? PeerError.Unreachable : PeerError.None;

            await world.ShouldReadAsync(id, content);

            // The failure detector learns from the first puts.
            for (int i = 0; i < 12; i++)
            {
                await TryPutAsync(world);
            }

            await world.ShouldReadAsync(await world.PutAsync(content), content);
        }
    }

    [Theory]
    [InlineData(5, RouterError.None)]
    [InlineData(3, RouterError.InsufficientCapacity)]
    public async Task No_blob_stays_in_a_partition_with_a_full_disk(int disks, RouterError expected)
    {
        RouterWorld world = WorldOf(Set(disks));
        world.Peers.FaultBefore = call => call.Node.Port == 1 ? PeerError.PartitionReadOnly : PeerError.None;
        for (int i = 0; i < 10; i++)
        {
            PutBlobResult put = await world.Router.PutAsync(RouterWorld.Plain, new MemoryStream([1]), default);

            put.Error.ShouldBe(expected);
            world.Peers.Calls.ShouldNotContain(call => call.Id == put.Id && call.Node.Port == 1);
        }
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task Refused_puts_leave_nothing_on_the_disks_that_have_room(bool isSet, int fullDisks)
    {
        RouterWorld world = isSet ? WorldOf(Set(3)) : new RouterWorld(nodes: 3, replicas: 3, partitions: 4);
        List<DataNodeId> full = [.. world.View.Partitions[0].LocalReplicas.Select(one => one.Node).TakeLast(fullDisks)];
        world.Peers.FaultBefore = call => full.Contains(call.Node) ? PeerError.PartitionReadOnly : PeerError.None;
        await TryPutAsync(world);
        world.Peers.ClearCalls();
        for (int i = 0; i < 3; i++)
        {
            (await TryPutAsync(world)).ShouldBe(RouterError.InsufficientCapacity);
        }

        world.Peers.Calls.Where(call => call.Operation == PeerOperation.Put).Select(call => call.Node).Distinct()
            .ShouldBe(full, ignoreOrder: true);

        full.RemoveAt(fullDisks - 1);
        await world.ShouldReadAsync(await world.PutAsync([7]), [7]);
    }

    [Fact]
    public void A_full_disk_that_hangs_delays_a_put_only_briefly()
    {
        RouterWorld world = WorldOf(Set(3));
        world.Run(async () =>
        {
            world.Peers.FaultBefore = call => call.Node.Port == 1 ? PeerError.PartitionReadOnly : PeerError.None;
            await TryPutAsync(world);
            await world.WaitAsync(TimeSpan.FromMinutes(5), default);
            world.Peers.FaultBefore = _ => PeerError.None;
            world.Peers.Delay = async (call, token) =>
            {
                await world.WaitAsync(TimeSpan.FromSeconds(call.Node.Port == 1 ? 30 : 0), token);
                return PeerError.None;
            };

            (await world.TimeAsync(() => world.PutAsync([1]))).ShouldBeLessThan(TimeSpan.FromSeconds(2));
        });
    }

    [Fact]
    public async Task The_widest_code_takes_the_large_blobs()
    {
        RouterWorld world = WorldOf(Good(DiskSetLayout.Grow(Set(4), DisksOf(6), parity: null)));
        for (int i = 0; i < 10; i++)
        {
            BlobId id = await world.PutAsync(RouterWorld.Bytes(2000));

            world.View.FindPartition(id.Partition)!.Coding.ShouldBe(new ErasureCode(4, 2));
        }
    }

    [Fact]
    public void A_coded_put_turns_to_copies_while_a_machine_hangs()
    {
        RouterWorld world = WorldOf(Set(2, 2, 2));
        world.Peers.Delay = async (call, token) =>
        {
            await world.WaitAsync(TimeSpan.FromSeconds(call.Node.Host == "m2" ? 5 : 0), token);
            return call.Node.Host == "m2" ? PeerError.Unreachable : PeerError.None;
        };

        world.Run(async () => (await world.TimeAsync(() => world.PutAsync(RouterWorld.Bytes(2000))))
            .ShouldBeLessThan(TimeSpan.FromSeconds(3)));
    }

    private static RouterWorld WorldOf(ClusterLayout layout) => new(
        configure: options => options.CodeFromBytes = 1000, view: _ => new ClusterView(layout, new DataCenterId(1)));

    private static async Task<RouterError> TryPutAsync(RouterWorld world) =>
        (await world.Router.PutAsync(RouterWorld.Plain, new MemoryStream([1]), default)).Error;
}
