using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Peers;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

/// <summary>
/// A partition is written as one word for each replica: its machine, then F for a full replica, L for a leaving one, T
/// for the target of the first replica's move, or the number of a fragment of 2+2. A last sign is its response: ! for
/// none, ~ for not in sync, - for not found and ? for an unknown partition.
/// </summary>
public sealed class ChangeSpreadTests
{
    private static readonly PeerOperation[] Changes =
        [PeerOperation.UpdateTtl, PeerOperation.Delete, PeerOperation.Undelete];

    [Theory]
    [InlineData("aF a0 b1! c2!")]
    [InlineData("aF bL a0 b1! c2!")]
    [InlineData("aF bL b1- c2-")]
    [InlineData("aF aF b0! b1! c2!")]
    [InlineData("aF a0! a1! a2!")]
    [InlineData("aL a0 a1 b2! c3!")]
    [InlineData("a0 a1 b2! c3!")]
    [InlineData("aF aT bF! cF!")]
    [InlineData("aF aT bF!")]
    [InlineData("aL dT- bF cF-")]
    public async Task A_change_that_one_loss_would_undo_is_refused(string replicas)
    {
        foreach (PeerOperation change in Changes)
        {
            foreach (bool areRacks in (bool[])[false, true])
            {
                (RouterWorld world, BlobId id) = await CreateAsync(replicas, change, areRacks);

                (await ChangeAsync(world, change, id)).ShouldBe(RouterError.Unavailable, $"{change}");
                (await ChangeAsync(world, change, id)).ShouldNotBe(RouterError.None, $"{change} again");
            }
        }
    }

    [Theory]
    [InlineData("aF bF a0! b1! c2!")]
    [InlineData("aF a0! b1 c2 d3!")]
    [InlineData("aF a0 a1 a2!")]
    [InlineData("aF a0~ a1~ a2~")]
    [InlineData("aF a0? a1~ a2!")]
    [InlineData("aF aT bF cF!")]
    [InlineData("aF aF bF!")]
    public async Task A_change_that_is_as_safe_as_its_blob_is_acknowledged(string replicas)
    {
        foreach (PeerOperation change in Changes)
        {
            (RouterWorld world, BlobId id) = await CreateAsync(replicas, change);

            (await ChangeAsync(world, change, id)).ShouldBe(RouterError.None, $"{change}");
        }
    }

    [Theory]
    [InlineData("aF a0 b1 c2!")]
    [InlineData("aF b0- c1- d2-")]
    [InlineData("aL bT")]
    public async Task Only_an_undelete_needs_the_content_in_other_domains_also_when_repeated(string replicas)
    {
        foreach (PeerOperation change in Changes)
        {
            (RouterWorld world, BlobId id) = await CreateAsync(replicas, change);
            RouterError expected = change == PeerOperation.Undelete ? RouterError.Unavailable : RouterError.None;

            (await ChangeAsync(world, change, id)).ShouldBe(expected, $"{change}");
            (await ChangeAsync(world, change, id)).ShouldBe(expected, $"{change} again");
        }
    }

    [Theory]
    [InlineData("aF! b0 c1 d2")]
    [InlineData("aF- b0 c1 d2")]
    public async Task Fragments_get_no_change_that_the_full_replica_did_not_take(string replicas)
    {
        foreach (PeerOperation change in Changes)
        {
            (RouterWorld world, BlobId id) = await CreateAsync(replicas, change);

            (await ChangeAsync(world, change, id)).ShouldNotBe(RouterError.None);
            world.Peers.Calls.Select(call => call.Node).ShouldBe([world.Nodes[0]]);
        }
    }

    [Theory]
    [InlineData("aF a0 b1 c2 d3")]
    [InlineData("aF aT bF cF dF")]
    public async Task A_change_waits_for_other_machines_but_not_for_the_last(string replicas)
    {
        foreach (PeerOperation change in Changes)
        {
            (RouterWorld world, BlobId id) = await CreateAsync(replicas, change);
            world.Peers.Gate = call => world.WaitAsync(TimeSpan.FromSeconds(world.Nodes.IndexOf(call.Node) / 2));

            world.Run(async () =>
                (await world.TimeAsync(async () => (await ChangeAsync(world, change, id)).ShouldBe(RouterError.None)))
                    .TotalSeconds.ShouldBeInRange(1, 1.5));
        }
    }

    [Theory]
    [InlineData("aF bF cF")]
    [InlineData("aF bF cL d0 e1")]
    [InlineData("aF bL c2 d0 e1")]
    [InlineData("aF b3 c2 d0 e1")]
    public async Task Another_machine_returns_the_new_expiry_whichever_map_the_router_has(string known)
    {
        (RouterWorld world, BlobId id) = await CreateAsync(known, PeerOperation.UpdateTtl);
        world.Peers.View = (await CreateAsync("aF b3 c2 d0 e1", PeerOperation.UpdateTtl)).World.View;

        (await ChangeAsync(world, PeerOperation.UpdateTtl, id)).ShouldBe(RouterError.None);

        using GetBlobResponse other = await world.Peers.GetAsync(
            world.Nodes[known.Contains("bL", StringComparison.Ordinal) ? 2 : 1], new GetBlobRequest(id), default);
        other.Properties!.ExpiresAt.ShouldBeNull();
    }

    private static ValueTask<RouterError> ChangeAsync(RouterWorld world, PeerOperation change, BlobId id) =>
        change switch
        {
            PeerOperation.Delete => world.Router.DeleteAsync(id, DeleteScope.Whole, default),
            PeerOperation.Undelete => world.Router.UndeleteAsync(id, default),
            _ => world.Router.UpdateTtlAsync(id, null, default),
        };

    private static async Task<(RouterWorld World, BlobId Id)> CreateAsync(
        string replicas, PeerOperation change, bool areRacks = false)
    {
        string[] words = replicas.Split(' ');
        var world = new RouterWorld(words.Length, view: nodes => ViewOf(nodes, words, areRacks));
        var source = new RouterWorld(partitions: 1);
        BlobId id = await source.PutAsync([1], RouterWorld.Plain with { ExpiresAt = source.Time.Start.AddDays(3) });
        foreach (DataNodeId node in world.Nodes)
        {
            await world.Peers.PutAsync(node, source.Peers.Find(id)!, default);
            if (change == PeerOperation.Undelete)
            {
                await world.Peers.DeleteAsync(node, new DeleteBlobRequest(id, world.Time.Start), default);
            }
        }

        world.Peers.ClearCalls();
        world.Peers.FaultBefore = call => words[world.Nodes.IndexOf(call.Node)][^1] switch
        {
            '!' => PeerError.Unreachable,
            '~' => PeerError.NotLevel,
            '-' => PeerError.NotFound,
            '?' => PeerError.PartitionUnknown,
            _ => PeerError.None,
        };
        return (world, id);
    }

    private static ClusterView ViewOf(DataNodeId[] nodes, string[] words, bool areRacks)
    {
        DiskLayout[] disks = [new("/mnt/0", 1L << 40, HardwareState.Available)];
        var hardware = nodes.Zip(words, (node, word) =>
            new DataNodeLayout(node.Host, node.Port, areRacks ? word[..1] : "", default, disks)
            {
                MachineId = areRacks ? node.Host : word[..1],
            });
        ReplicaEntry[] replicas = [.. nodes.Zip(words, (node, word) => CodedWorld.Place(node) with
        {
            Fragment = char.IsDigit(word[1]) ? word[1] - '0' : null,
            ReplicaState = word[1] == 'L' ? ReplicaState.Inactive : ReplicaState.Standby,
            Replaces = word[1] == 'T' ? nodes[0] : null,
        })];
        ErasureCode? code = replicas.Any(replica => replica.Fragment is not null) ? new ErasureCode(2, 2) : null;
        return new ClusterView(
            new ClusterLayout(
                new HardwareLayout("test", 1, [new DatacenterLayout("dc", 1, [.. hardware])]),
                new PartitionLayout("test", 1, [CodedWorld.Entry(CodedWorld.Coded, replicas, code)])),
            new DataCenterId(1));
    }
}
