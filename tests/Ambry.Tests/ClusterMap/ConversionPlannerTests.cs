using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Protocol;
using Shouldly;
using Xunit;
using static Ambry.Tests.ClusterMap.Clusters;
using static Ambry.Tests.ClusterMap.PlannedCluster;

namespace Ambry.Tests.ClusterMap;

public sealed class ConversionPlannerTests
{
    private static readonly PartitionId[] Both = [new(0), new(1)];

    [Theory]
    [InlineData(2, 2, 1, 1, 1, 1)]
    [InlineData(4, 2, 2, 2, 2, 1)]
    [InlineData(4, 2, 3, 3, 3)]
    public void Every_map_of_a_conversion_survives_a_machine(int data, int parity, params int[] perMachine)
    {
        var code = new ErasureCode(data, parity);

        List<ClusterLayout> maps = Run(Good(ConversionPlanner.Request(Replicated(3, perMachine), Both, code)));

        maps.ShouldAllBe(map => ToleranceOf(map).Machines >= 1);
        maps.ShouldAllBe(map => new ClusterView(map, new DataCenterId(1)).WritablePartitions.Count > 0);
        foreach (PartitionEntry partition in maps[^1].PartitionLayout.Partitions)
        {
            (partition.Coding, partition.Conversion).ShouldBe((code, null));
            partition.PartitionState.ShouldBe(PartitionState.ReadWrite);
            partition.Replicas.Select(r => r.Fragment ?? -1).Order().ShouldBe(Enumerable.Range(0, code.Width));
        }
    }

    [Theory]
    [InlineData(2, 1, "loss of one disk; add a spare disk", 1, 1, 1)]
    [InlineData(4, 2, "loss of one machine; add a spare disk in another machine", 2, 2, 2)]
    [InlineData(4, 2, "needs 6 nodes", 5)]
    [InlineData(1, 2, "must have 2 to 12 data", 5)]
    public void A_conversion_that_cannot_finish_safely_is_refused(
        int data, int parity, string fault, params int[] perMachine) =>
        ConversionPlanner.Request(Replicated(3, perMachine), Both, new ErasureCode(data, parity))
            .Faults[0].ShouldContain(fault);

    [Fact]
    public void A_partition_that_an_operator_sealed_stays_sealed()
    {
        ClusterLayout layout = Good(
            ClusterPlanner.SetPartitionState(Replicated(3, 4), [new PartitionId(0)], PartitionState.ReadOnly));

        ClusterLayout last = Run(Good(ConversionPlanner.Request(layout, [new PartitionId(0)], new(2, 2))))[^1];

        last.PartitionLayout.Partitions[0].PartitionState.ShouldBe(PartitionState.ReadOnly);
        ConversionPlanner.Request(layout, [new PartitionId(1)], new(2, 2)).Faults[0].ShouldContain("the only one");
        ConversionPlanner.Request(last, [new PartitionId(0)], new(2, 1)).Faults[0].ShouldContain("cannot change");
    }

    [Fact]
    public void No_step_is_taken_on_silence_lag_or_an_old_map()
    {
        List<ClusterLayout> maps = Run(Good(ConversionPlanner.Request(Replicated(3, 4), [new(0)], new(2, 2))));

        foreach ((ClusterLayout map, ClusterLayout next) in maps.Zip(maps.Skip(1)))
        {
            NodeCondition[] reports = [.. Reports(map)];
            foreach (NodeCondition node in reports)
            {
                ReplicaCondition[] behind = [new(0, InSync: false, Drained: false, Sealed: false, 0)];
                NodeCondition[] others = [.. reports.Where(other => other != node)];
                string because = $"{node.Node} before version {next.Version}";
                ConversionPlanner.Next(map, new(others)).Layout.ShouldBeNull(because);
                ConversionPlanner.Next(map, new([.. others, node with { Replicas = behind }]))
                    .Layout.ShouldBeNull(because);
                ConversionPlanner.Next(map, new([.. others, node with { MapVersion = 0 }]))
                    .Layout.ShouldBeNull(because);
            }
        }
    }

    [Fact]
    public void An_edit_cannot_change_a_code_or_a_fragment()
    {
        ClusterLayout layout = Set(4);
        PartitionEntry coded = layout.PartitionLayout.Partitions[^1];
        ReplicaEntry[] swapped = [.. coded.Replicas.Select(r => r with { Fragment = r.Fragment ^ 1 })];

        Check(coded with { Coding = new ErasureCode(3, 1) }).ShouldHaveSingleItem()
            .ShouldContain("2+2 and cannot change");
        Check(coded with { Replicas = swapped }).Count.ShouldBe(4);
        Check(coded with { PartitionState = PartitionState.ReadOnly }).ShouldBeEmpty();

        IReadOnlyList<string> Check(PartitionEntry changed) => LayoutChangeRules.Check(
            layout, layout with { PartitionLayout = layout.PartitionLayout with { Partitions = [changed] } });
    }
}
