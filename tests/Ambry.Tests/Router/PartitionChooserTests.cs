using Ambry.ClusterMap;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Router;

public class PartitionChooserTests
{
    private const int Puts = 100_000;
    private const int Partitions = 64;

    private static readonly DataNodeId[] Nodes =
        Enumerable.Range(0, 6).Select(n => new DataNodeId("node" + n, 6667)).ToArray();

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Each_partition_is_dealt_once_before_any_is_dealt_again_in_another_order_each_time()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, Partitions);
        var chooser = new PartitionChooser(Services(view), []);
        uint[] first = Deal(chooser, view, Partitions);
        uint[] second = Deal(chooser, view, Partitions);

        first.Order().ShouldBe(Enumerable.Range(0, Partitions).Select(p => (uint)p));
        second.Order().ShouldBe(first.Order());
        second.ShouldNotBe(first);
    }

    [Fact]
    public void Concurrent_small_blobs_share_a_partition_for_a_while_and_fill_all_in_the_end()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, 4);
        var chooser = new PartitionChooser(Services(view), []);

        var rows = Enumerable.Range(0, 100 * SyncGroup.BlobsInARow)
            .Select(_ => chooser.Pick(view, [], isSmall: true).Partition!.Id.Value)
            .Chunk(SyncGroup.BlobsInARow)
            .ToList();

        rows.ShouldAllBe(row => row.Distinct().Count() == 1);
        Spread([.. rows.Select(row => row[0])], 4).ShouldBeLessThan(0.6);
    }

    [Fact]
    public void Small_blobs_one_after_the_other_are_dealt_like_large_ones()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, Partitions);
        var chooser = new PartitionChooser(Services(view), []);
        var dealt = new HashSet<PartitionId>();
        for (int i = 0; i < Partitions; i++)
        {
            using PartitionChoice choice = chooser.Pick(view, [], isSmall: true);
            dealt.Add(choice.Partition!.Id).ShouldBeTrue();
        }
    }

    [Fact]
    public void Sharing_a_partition_leaves_the_load_of_each_node_as_it_is()
    {
        ClusterView view = RouterWorld.CreateView(Nodes, 3, Partitions);
        var chooser = new PartitionChooser(Services(view), []);

        var written = Enumerable.Range(0, Partitions).Select(_ => chooser.Pick(view, [], isSmall: true).Partition!);

        written.SelectMany(partition => partition.Replicas).CountBy(replica => replica.Node).ShouldBe(
            view.Partitions.SelectMany(partition => partition.Replicas).CountBy(replica => replica.Node),
            ignoreOrder: true);
    }

    [Fact]
    public void A_small_blob_does_not_follow_others_into_a_partition_that_refused()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, 4);
        var chooser = new PartitionChooser(Services(view), []);
        PartitionId first = chooser.Pick(view, [], isSmall: true).Partition!.Id;

        PartitionId second = chooser.Pick(view, [first], isSmall: true).Partition!.Id;
        chooser.MarkSealed(second);

        second.ShouldNotBe(first);
        chooser.Pick(view, [], isSmall: true).Partition!.Id.ShouldNotBe(second);
    }

    [Fact]
    public void A_hundred_thousand_puts_spread_within_a_percent_also_while_a_node_is_down()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, Partitions);
        RouterServices services = Services(view);
        var chooser = new PartitionChooser(services, []);

        // Up, then down for good with probes that fail.
        uint[] dealt = Deal(chooser, view, Puts / 2);
        TakeDown(services, view, Nodes[1]);
        dealt = [.. dealt, .. Deal(chooser, view, Puts / 2, _ => _time.Advance(TimeSpan.FromMilliseconds(3)))];

        Spread(dealt, Partitions).ShouldBeLessThan(0.01);
    }

    [Fact]
    public async Task A_hundred_thousand_puts_through_the_router_spread_within_a_percent()
    {
        var world = new RouterWorld(partitions: Partitions);
        var counts = new Dictionary<uint, int>();
        for (int i = 0; i < Puts; i++)
        {
            // What is stored does not matter, and would fill the memory.
            BlobId id = await world.PutAsync([]);
            counts[id.Partition.Value] = counts.GetValueOrDefault(id.Partition.Value) + 1;
            foreach (DataNodeId node in world.Nodes)
            {
                world.Peers.Forget(node, id);
            }

            if (i % 1000 == 0)
            {
                world.Peers.ClearCalls();
            }
        }

        counts.Values.Max().ShouldBeLessThan(Puts / Partitions * 101 / 100);
        counts.Values.Min().ShouldBeGreaterThan(Puts / Partitions * 99 / 100);
        counts.Count.ShouldBe(Partitions);
    }

    [Fact]
    public void Partitions_without_a_replica_that_is_down_come_first_and_spread_evenly()
    {
        ClusterView view = RouterWorld.CreateView(Nodes, 3, Partitions);
        RouterServices services = Services(view);
        var chooser = new PartitionChooser(services, []);
        TakeDown(services, view, Nodes[0]);
        uint[] whole = view.Partitions.Where(p => p.Replicas.All(r => r.Node != Nodes[0]))
            .Select(p => p.Id.Value).ToArray();

        uint[] dealt = Deal(chooser, view, whole.Length * 100);

        dealt.Distinct().Order().ShouldBe(whole.Order());
        Spread(dealt, whole.Length).ShouldBeLessThan(0.02);
    }

    [Fact]
    public void After_the_backoff_a_put_carries_the_probe()
    {
        ClusterView view = RouterWorld.CreateView(Nodes, 3, Partitions);
        RouterServices services = Services(view);
        var chooser = new PartitionChooser(services, []);
        TakeDown(services, view, Nodes[0]);
        Deal(chooser, view, 1);
        _time.Advance(TimeSpan.FromSeconds(1.2));

        uint[] dealt = Deal(chooser, view, 2 * Partitions);

        dealt.Distinct().Count().ShouldBe(Partitions);
        Replica replica = view.ReplicasOf(Nodes[0])[0];
        services.FailureDetector.Check(replica).ShouldBe(ReplicaHealth.Probe);
        Deal(chooser, view, Partitions).Distinct().Count().ShouldBeLessThan(Partitions);
    }

    [Fact]
    public void Partitions_are_dealt_alike_whatever_their_number_of_replicas()
    {
        ClusterLayout three = RouterWorld.CreateView(Nodes[..3], 3, 4).Layout;
        PartitionEntry[] entries = three.PartitionLayout.Partitions
            .Select((entry, i) => entry with { Replicas = [.. entry.Replicas.Take(i == 0 ? 2 : 3)] }).ToArray();
        var view = new ClusterView(
            three with { PartitionLayout = three.PartitionLayout with { Partitions = entries } }, new DataCenterId(1));

        Deal(new PartitionChooser(Services(view), []), view, 4).Order().ShouldBe([0u, 1u, 2u, 3u]);
    }

    [Fact]
    public void A_sealed_partition_is_the_last_choice_for_a_while()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, 2);
        var chooser = new PartitionChooser(Services(view), []);
        chooser.MarkSealed(new PartitionId(0));
        Deal(chooser, view, 10).ShouldAllBe(p => p == 1);
        chooser.MarkSealed(new PartitionId(1));
        chooser.Pick(view, []).WasSealed.ShouldBeTrue();

        _time.Advance(TimeSpan.FromSeconds(30));

        chooser.Pick(view, []).WasSealed.ShouldBeFalse();
        Deal(chooser, view, 10).Distinct().Count().ShouldBe(2);
    }

    [Fact]
    public void Partitions_with_too_few_replicas_that_take_puts_are_unavailable()
    {
        ClusterView view = RouterWorld.CreateView(
            Nodes[..3], 3, 2, n => n == 0 ? ReplicaState.Standby : ReplicaState.Inactive);

        new PartitionChooser(Services(view), []).Pick(view, [])
            .ShouldBe(new PartitionChoice(null, RouterError.Unavailable));
    }

    [Fact]
    public void The_choosers_of_a_large_machine_share_syncs_and_sealed_partitions()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, Partitions);
        var choosers = new PartitionChoosers(Services(view) with { Options = new RouterOptions { Scale = 16 } });
        var used = new PartitionChooser[32];
        Racing.Run(used.Length, thread => used[thread] = choosers.OfThread);
        used.Distinct().Count().ShouldBeGreaterThan(1);

        PartitionId shared = used.Select(one => one.Pick(view, [], isSmall: true).Partition!.Id)
            .Distinct().ToList().ShouldHaveSingleItem();
        choosers.MarkSealed(shared);

        used.SelectMany(one => Deal(one, view, 2 * Partitions)).ShouldNotContain(shared.Value);
    }

    [Fact]
    public void Reads_prefer_the_replica_in_this_process_until_it_is_slow_or_down()
    {
        ClusterView view = RouterWorld.CreateView(Nodes[..3], 3, 1);
        RouterServices services = Services(view);
        ((InMemoryPeerClient)services.Peers).OwnNode = Nodes[1];
        var selector = new ReplicaSelector(services);
        int CountOwn(ReadSize size) => Enumerable.Range(0, 2000)
            .Count(_ => selector.ForGet(view, view.Partitions[0], default, size)[0].Node == Nodes[1]);

        CountOwn(ReadSize.Small).ShouldBeInRange(1950, 1999, "a few reads keep measuring the others");
        services.Latencies.Record(Nodes[0], isLocal: true, ReadSize.Small, TimeSpan.FromMilliseconds(1));
        services.Latencies.Record(Nodes[1], isLocal: true, ReadSize.Small, TimeSpan.FromMilliseconds(50));
        CountOwn(ReadSize.Small).ShouldBeLessThan(50);
        TakeDown(services, view, Nodes[1]);
        CountOwn(ReadSize.Large).ShouldBe(0);
    }

    private static void TakeDown(RouterServices services, ClusterView view, DataNodeId node)
    {
        for (int i = 0; i < 3; i++)
        {
            services.FailureDetector.Report(view.ReplicasOf(node)[0], PeerError.Unreachable);
        }
    }

    private static uint[] Deal(PartitionChooser chooser, ClusterView view, int count, Action<int>? after = null)
    {
        var dealt = new uint[count];
        for (int i = 0; i < count; i++)
        {
            dealt[i] = chooser.Pick(view, []).Partition!.Id.Value;
            after?.Invoke(i);
        }

        return dealt;
    }

    private static double Spread(uint[] dealt, int partitions)
    {
        int[] counts = dealt.GroupBy(p => p).Select(g => g.Count()).ToArray();
        counts.Length.ShouldBe(partitions);
        double even = (double)dealt.Length / partitions;
        return counts.Max(c => Math.Abs(c - even)) / even;
    }

    private RouterServices Services(ClusterView view) => new(
        new LiveClusterMap(view),
        new InMemoryPeerClient(view, new CountingMemoryPool()),
        new RouterOptions(),
        new SequentialIds(3),
        _time,
        NullLogger.Instance,
        new CountingMemoryPool(),
        RouterMetrics.None,
        new MachineLiveness(_time));
}
