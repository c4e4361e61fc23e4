using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.ClusterMap;

public sealed class FaultToleranceTests
{
    [Fact]
    public void Three_members_limit_four_disks_to_one_failure()
    {
        ClusterLayout layout = Set(4);
        DataNodeId[] members = [new("m0", 1), new("m0", 2), new("m0", 3)];

        FaultTolerance.Of(layout, Healthy(layout), [new(members, members)]).Text
            .ShouldBe("Protected: 1 disk, but no machine, may fail.");
        FaultTolerance.Of(layout, Healthy(layout, members[0]), [new(members, members[1..])])
            .ShouldBe(new FaultTolerance(FaultTolerance.Degraded, 0, 0, 1, 0, "the metadata store"));
        FaultTolerance.Of(layout, Healthy(layout), [new(members[..1], members[..1])]).State
            .ShouldBe(FaultTolerance.Unprotected);
    }

    [Theory]
    [InlineData(4, 1, 4, NodeCondition.AnyDevice, FaultTolerance.Unknown)]
    [InlineData(4, 1, 1, NodeCondition.AnyDevice, FaultTolerance.Unknown)]
    [InlineData(4, 1, 1, "server filer", FaultTolerance.Protected)]
    [InlineData(1, 3, 3, NodeCondition.AnyDevice, FaultTolerance.Protected)]
    [InlineData(1, 3, 3, "server filer", FaultTolerance.Unknown)]
    public void Hidden_devices_leave_the_protection_unknown_where_they_could_lower_it(
        int disks, int machines, int hidden, string doubt, string state)
    {
        int[] shape = [.. Enumerable.Repeat(disks, machines)];
        ClusterLayout layout = Set(shape);
        DataNodeId[] members = [.. DisksOf(shape).Take(3).Select(disk => disk.Node)];
        var condition = new ClusterCondition(
            Healthy(layout).Nodes.Select((node, i) => node with { DeviceDoubt = i < hidden ? doubt : null }));

        FaultTolerance tolerance = FaultTolerance.Of(layout, condition, [new(members, members)]);

        (tolerance.State, tolerance.Disks).ShouldBe((state, 1));
    }

    [Fact]
    public void A_set_with_fewer_members_than_its_parity_needs_is_degraded()
    {
        ClusterLayout layout = Set(2, 2, 2);
        DataNodeId[] members = [new("m0", 1), new("m1", 1), new("m2", 1)];

        FaultTolerance tolerance = FaultTolerance.Of(layout, Healthy(layout), [new(members, members)]);

        (tolerance.State, tolerance.Disks, tolerance.PlannedDisks).ShouldBe((FaultTolerance.Degraded, 1, 2));
    }

    [Fact]
    public void The_figures_equal_those_of_trying_every_loss()
    {
        ClusterLayout layout = Set(3, 2, 2);
        DataNodeId[] nodes = [.. DisksOf(3, 2, 2).Select(disk => disk.Node)];
        DataNodeId[][] losses = [.. Enumerable.Range(0, 1 << nodes.Length)
            .Select(bits => nodes.Where((_, index) => ((bits >> index) & 1) == 1).ToArray())];

        foreach (DataNodeId[] down in losses)
        {
            DataNodeId[][] fatal = [.. losses.Where(more => layout.PartitionLayout.Partitions.Any(p =>
                p.Replicas.Select(NodeOf).Except(down).Except(more).Count() < (p.Coding?.Data ?? 1)))];
            FaultTolerance tolerance = ToleranceOf(layout, down);
            tolerance.Disks.ShouldBe(fatal.Min(more => more.Length) - 1);
            tolerance.Machines.ShouldBe(fatal.Min(more => more.DistinctBy(node => node.Host).Count()) - 1);
            (tolerance.PlannedDisks, tolerance.PlannedMachines).ShouldBe((2, 1));
        }
    }

    [Fact]
    public void A_replica_that_is_not_in_sync_does_not_count()
    {
        ClusterLayout layout = Replicated(2, 1, 1);
        var condition = new ClusterCondition(Reports(layout).Select(node => node.Node == "m0:1"
            ? node with { Replicas = [node.Replicas[0], node.Replicas[1] with { InSync = false }] }
            : node));

        FaultTolerance found = FaultTolerance.Of(layout, condition, []);

        found.Limit.ShouldBe("partition 1");
        found.Text.ShouldBe("Unprotected: object data depends on a single disk, so no disk may fail.");
    }

    [Theory]
    [InlineData(10, 2)]
    [InlineData(9, 1)]
    public void A_replica_counts_once_it_has_what_its_peers_had_at_the_first_report(long pulled, int disks)
    {
        ClusterLayout layout = Replicated(3, 1, 1, 1);

        ClusterCondition proven = SyncProof.Apply(layout, At(10, _ => 5), At(20, node => node == "m0:1" ? pulled : 15));

        FaultTolerance tolerance = FaultTolerance.Of(layout, proven, []);
        (tolerance.Disks, tolerance.InSync).ShouldBe((disks, disks == 2));

        ClusterCondition At(long last, Func<string, long> pulledBy) => new(Reports(layout).Select(node => node with
        {
            Replicas = [.. node.Replicas.Select(replica => replica with
            {
                LastLsn = last,
                Pulled = Reports(layout).ToDictionary(peer => peer.Node, _ => pulledBy(node.Node)),
            })],
        }));
    }
}
