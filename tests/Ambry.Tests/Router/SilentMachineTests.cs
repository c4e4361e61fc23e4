using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>Three machines with two disks each, whose code needs all six. Nodes 4 and 5 are the last machine.</summary>
public sealed class SilentMachineTests
{
    private static readonly byte[] Content = RouterWorld.Bytes(3001);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void One_put_waits_for_a_hung_machine_and_later_requests_do_not()
    {
        RouterWorld world = Create();
        world.Run(async () =>
        {
            BlobId coded = await world.PutAsync(Content);
            await HangAsync(world, 4, 5);
            await world.PutAsync(Content);
            world.Peers.ClearCalls();

            for (int i = 0; i < 5; i++)
            {
                await world.ShouldReadAsync(await world.PutAsync(Content), Content);
                await world.ShouldReadAsync(coded, Content);
            }

            CallsTo(world, 4, 5).ShouldBe(0);
        });
    }

    [Fact]
    public void No_request_waits_for_a_machine_that_another_layer_found_silent()
    {
        RouterWorld world = Create();
        world.Run(async () =>
        {
            BlobId coded = await world.PutAsync(Content);
            await HangAsync(world, 0, 1);
            await MissStatusAsync(world, 1);

            await world.ShouldReadAsync(await world.PutAsync(Content), Content);
            await world.ShouldReadAsync(coded, Content);

            CallsTo(world, 0, 1).ShouldBe(0);
        });
    }

    [Fact]
    public void A_put_under_way_turns_to_copies_when_another_layer_finds_the_machine_silent()
    {
        RouterWorld world = Create();
        world.Run(async () =>
        {
            await HangAsync(world, 4, 5);
            Task<BlobId> put = world.PutAsync(Content);
            await MissStatusAsync(world, 5);

            await world.WaitAsync(0.6 * Second);

            put.IsCompleted.ShouldBeTrue();
            (await put).Partition.ShouldBe(CodedWorld.Replicated);
        });
    }

    [Fact]
    public void A_hung_disk_leaves_the_other_disk_of_its_machine_in_use()
    {
        RouterWorld world = Create();
        world.Run(async () =>
        {
            await HangAsync(world, 5);

            for (int i = 0; i < 5; i++)
            {
                world.Peers.CountCopies(await world.PutAsync(Content)).ShouldBe(3);
                world.Machines.IsSilent(world.Nodes[4]).ShouldBeFalse();
            }
        });
    }

    [Fact]
    public void A_slow_machine_takes_fragments_again_after_its_first_answer()
    {
        RouterWorld world = Create();
        world.Run(async () =>
        {
            await MissStatusAsync(world, 4);
            (await world.PutAsync(Content)).Partition.ShouldBe(CodedWorld.Replicated);

            world.Machines.Report(world.Nodes[5], PeerError.None, world.Time.GetTimestamp());

            (await world.PutAsync(Content)).Partition.ShouldBe(CodedWorld.Coded);
        });
    }

    [Theory]
    [InlineData(PeerOperation.Put)]
    [InlineData(PeerOperation.Get)]
    [InlineData(PeerOperation.Undelete)]
    public void A_silent_machine_is_asked_when_the_others_are_too_few(PeerOperation operation)
    {
        RouterWorld world = Create(hasReplicated: false);
        world.Run(async () =>
        {
            BlobId id = await world.PutAsync(Content);
            if (operation == PeerOperation.Undelete)
            {
                (await world.Router.DeleteAsync(id, DeleteScope.Whole, default)).ShouldBe(RouterError.None);
            }

            await world.WaitAsync(Second);
            await Task.WhenAll(MissStatusAsync(world, 0), MissStatusAsync(world, 2));
            world.Machines.IsSilent(world.Nodes[3]).ShouldBeTrue();

            if (operation == PeerOperation.Undelete)
            {
                (await world.Router.UndeleteAsync(id, default)).ShouldBe(RouterError.None);
            }

            await world.ShouldReadAsync(operation == PeerOperation.Put ? await world.PutAsync(Content) : id, Content);
        });
    }

    [Fact]
    public void Nodes_of_an_own_map_are_separate_processes_even_on_one_machine()
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2), nodesPerMachine: 2);
        world.Run(async () =>
        {
            await MissStatusAsync(world, 4);

            world.Nodes.Where(world.Machines.IsSilent).ShouldBe([world.Nodes[4]]);
        });
    }

    private static RouterWorld Create(bool hasReplicated = true)
    {
        RouterWorld world = CodedWorld.Create(new ErasureCode(4, 2), nodesPerMachine: 2, hasReplicated);
        ClusterLayout layout = world.View.Layout;
        layout = layout with { HardwareLayout = layout.HardwareLayout with { Version = 2, DiskSet = new DiskSet(2) } };
        world.Map.TryAdvance(new ClusterView(layout, world.View.LocalDataCenter)).ShouldBeTrue();
        return world;
    }

    private static async Task HangAsync(RouterWorld world, params int[] nodes)
    {
        await world.WaitAsync(Second);
        world.Peers.Delay = world.Hang([.. nodes.Select(node => world.Nodes[node])]);
        world.Peers.ClearCalls();
    }

    /// <summary>What the metadata client's poll reports.</summary>
    private static async Task MissStatusAsync(RouterWorld world, int node)
    {
        long sentAt = world.Time.GetTimestamp();
        await world.WaitAsync(Second);
        world.Machines.Report(world.Nodes[node], PeerError.Unreachable, sentAt, needsDisk: false);
    }

    private static int CallsTo(RouterWorld world, params int[] nodes) =>
        world.Peers.Calls.Count(call => nodes.Contains(Array.IndexOf(world.Nodes, call.Node)));
}
