using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Testing;
using Ambry.Testing.Simulation.Cluster;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Simulation.Tests;

/// <summary>A disk set with fast disks under faults; see docs/testing.md, "Cluster simulation".</summary>
public sealed class TierSimulationTests(ITestOutputHelper output)
{
    private const string Lost = "acknowledged";

    private static readonly object[][] Faults =
    [
        [nameof(PlantedTierFaults.RemoveLiveBlobs), Lost],
        [nameof(PlantedTierFaults.IgnoreMachines), "too many copies on one machine"],
        [nameof(PlantedTierFaults.RemoveBeforeDrain), "before its drain"],
        [nameof(PlantedTierFaults.RefuseOverflow), "InsufficientCapacity"],
        [nameof(PlantedTierFaults.MoveBack), "moves to a fast disk"],
        [nameof(PlantedFaults.AcknowledgeAtOneReplica), Lost],
    ];

    public static IEnumerable<object[]> Planted => Faults.Take(TestForm.Count(1, Faults.Length));

    [Fact]
    public void What_is_acknowledged_stays_while_partitions_cool() =>
        Enumerable.Range(1, TestForm.Count(3, 30))
            .Sum(seed => ClusterSimulation.Run(ClusterSimulationOptions.OfTiers(seed)).CooledPartitions)
            .ShouldBePositive();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_disk_may_be_wiped_at_each_step_of_cooling(int fastDisks)
    {
        var options = ClusterSimulationOptions.OfTiers(1) with { FastDisks = fastDisks };
        for (int disk = 0; disk < TestForm.Count(1, 4 + fastDisks); disk++)
        {
            int steps = Enumerable.Range(TestForm.Count(3, 0), TestForm.Count(1, 200))
                .TakeWhile(step => ClusterSimulation.Run(options with { WipeAt = (step, disk) }).Wipes == 1).Count();

            output.WriteLine($"disk {disk}: {steps} steps");
            steps.ShouldBeInRange(TestForm.Count(1, 4), 199);
        }
    }

    [Theory]
    [MemberData(nameof(Planted))]
    public void A_planted_fault_is_found_out(string name, string symptom)
    {
        var planner = typeof(PlantedTierFaults).GetMethod(name)
            ?.CreateDelegate<Func<ClusterLayout, ClusterCondition, LayoutStep>>();

        var found = Enumerable.Range(1, 400)
            .Select(seed => ClusterSimulationOptions.OfTiers(seed) with { FastDisks = 3 })
            .FirstOrDefault(ShowsSymptom).ShouldNotBeNull();

        output.WriteLine($"seed {found.Seed}");
        ClusterSimulation.Run(found).Blobs.ShouldBePositive();

        bool ShowsSymptom(ClusterSimulationOptions sound) => Record.Exception(() => ClusterSimulation.Run(
                planner is null ? PlantedFaults.AcknowledgeAtOneReplica(sound) : sound with { Planner = planner }))
            ?.Message.Split('\n')[0].Contains(symptom, StringComparison.Ordinal) == true;
    }
}
