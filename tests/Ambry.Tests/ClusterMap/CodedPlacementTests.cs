using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.ClusterMap;

public sealed class CodedPlacementTests
{
    private static readonly DataNodeId[] FirstMachine = [new("m0", 1), new("m0", 2)];
    private static readonly DataNodeId[] NewMachine = [new("m3", 1), new("m3", 2)];

    [Fact]
    public void Decommission_and_rebalance_keep_fragment_numbers_and_the_spread_over_machines()
    {
        ClusterLayout layout = Coded(3, 3, 3);
        ToleranceOf(layout).Machines.ShouldBe(1);

        layout = Carry(layout, MovePlanner.Decommission(layout, FirstMachine[0]).Moves);
        ToleranceOf(layout).Machines.ShouldBe(1);
        MovePlan plan = MovePlanner.Rebalance(layout, 100);
        layout = Carry(layout, plan.Moves);

        plan.Moves.ShouldNotBeEmpty();
        ToleranceOf(layout).Machines.ShouldBe(1);
        ShouldHaveEveryFragment(layout);
    }

    [Fact]
    public void Maintenance_may_pause_coded_writes_but_not_reads()
    {
        ClusterLayout layout = Coded(2, 2, 2);

        ClusterPlanner.WritesLost(layout, Without(FirstMachine)).ShouldBeEmpty();
        ClusterPlanner.WritesLost(layout, Without([.. FirstMachine, new("m1", 1)]))
            .ShouldContain("partition 2: too few fragments of 4+2 would remain to read it");

        ClusterLayout Without(DataNodeId[] nodes) => nodes.Aggregate(
            layout, (map, node) => Good(ClusterPlanner.SetHardwareState(map, node, null, HardwareState.Unavailable)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replaced_machine_hands_over_every_replica_and_leaves_the_map(bool isLost)
    {
        ClusterLayout layout = Good(DiskSetLayout.Admit(Set(2, 2, 2), DisksOf(2, 2, 2, 2)));
        DataNodeId[] silent = isLost ? FirstMachine : [];

        List<ClusterLayout> maps = Run(
            Good(ReplacementPlanner.Request(layout, FirstMachine, NewMachine, Healthy(layout, silent))), silent);

        maps.ShouldAllBe(map => isLost || ToleranceOf(map).Machines == 1);
        maps[^1].HardwareLayout.Datacenters[0].DataNodes.Select(n => n.MachineId).Distinct()
            .ShouldBe(["m1", "m2", "m3"]);
        ToleranceOf(maps[^1], silent).Machines.ShouldBe(1);
        ShouldHaveEveryFragment(maps[^1]);
    }

    [Fact]
    public void A_machine_is_not_given_up_while_the_others_cannot_restore_it()
    {
        ClusterLayout layout = Good(DiskSetLayout.Admit(Set(2, 2, 2), DisksOf(2, 2, 2, 2)));

        ReplacementPlanner.Request(layout, FirstMachine, NewMachine, Healthy(layout, [.. FirstMachine, new("m1", 1)]))
            .Faults.ShouldHaveSingleItem().ShouldContain("bring back a disk first");
        ReplacementPlanner.Request(layout, FirstMachine, NewMachine, Healthy(layout, NewMachine))
            .Faults.ShouldHaveSingleItem().ShouldContain("m3:1: does not answer");
    }

    private static ClusterLayout Coded(params int[] perMachine) => Good(ClusterPlanner.AddPartitions(
        Replicated(3, perMachine), new PartitionRequest(4, 3, Unit) { Coding = new ErasureCode(4, 2) }));

    private static void ShouldHaveEveryFragment(ClusterLayout layout)
    {
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions.Where(p => p.Coding is not null))
        {
            partition.Replicas.Select(r => r.Fragment ?? -1).Order().ShouldBe([0, 1, 2, 3, 4, 5]);
        }
    }
}
