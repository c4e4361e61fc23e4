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

    [Theory]
    [InlineData(HardwareState.Unavailable)]
    [InlineData(HardwareState.Available)]
    public void Maintenance_neither_declares_a_replaced_node_lost_nor_revives_it(HardwareState state)
    {
        ClusterLayout layout = Good(DiskSetLayout.Admit(Set(2, 2, 2), DisksOf(2, 2, 2, 2)));
        DataNodeId[] silent = state == HardwareState.Available ? [FirstMachine[0]] : [];
        layout = Good(ReplacementPlanner.Request(layout, [FirstMachine[0]], NewMachine, Healthy(layout, silent)));

        ClusterPlanner.SetHardwareState(layout, FirstMachine[0], null, state)
            .Faults.ShouldHaveSingleItem().ShouldContain("is being replaced");
        ClusterPlanner.FindNode(Good(ClusterPlanner.SetMachineState(layout, FirstMachine[1], state)), FirstMachine[0])!
            .HardwareState.ShouldNotBe(state);
    }

    [Fact]
    public void A_successor_that_dies_hands_its_task_to_its_own_successor()
    {
        ClusterLayout layout = Good(DiskSetLayout.Admit(Set(2, 2, 2), DisksOf(2, 2, 2, 2, 2)));
        layout = Good(ReplacementPlanner.Request(layout, FirstMachine, NewMachine, Healthy(layout)));
        layout = LayoutPlanner.Next(layout, Healthy(layout), []).Layout!;

        layout = Good(ReplacementPlanner.Request(
            layout, NewMachine, [new("m4", 1), new("m4", 2)], Healthy(layout, NewMachine)));

        Run(layout, NewMachine)[^1].HardwareLayout.Datacenters[0].DataNodes.Select(n => n.MachineId).Distinct()
            .ShouldBe(["m1", "m2", "m4"]);
    }

    [Fact]
    public void Maintenance_spares_the_last_full_replica_of_a_conversion()
    {
        ClusterLayout layout = Run(Good(ConversionPlanner.Request(Replicated(1, 4), [new PartitionId(0)], new(2, 2))))
            .First(map => map.PartitionLayout.Partitions[0].Coding is not null);
        ReplicaEntry full = layout.PartitionLayout.Partitions[0].Replicas.Single(r => r.Fragment is null);

        ClusterPlanner.WritesLost(layout, Good(ClusterPlanner.SetHardwareState(
                layout, new DataNodeId(full.Hostname, full.Port), null, HardwareState.Unavailable)))
            .ShouldContain("partition 0: its conversion still reads from the last full replica");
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
