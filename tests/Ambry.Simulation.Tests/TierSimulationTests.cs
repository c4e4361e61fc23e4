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

    [Fact]
    public void What_is_acknowledged_stays_while_partitions_cool() =>
        Enumerable.Range(1, TestForm.Count(3, 30))
            .Sum(seed => ClusterSimulation.Run(ClusterSimulationOptions.OfTiers(seed)).CooledPartitions)
            .ShouldBePositive();

    [Theory]
    [Trait("Form", "Long")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_disk_may_be_wiped_at_each_step_of_cooling(int fastDisks)
    {
        var options = ClusterSimulationOptions.OfTiers(1) with { FastDisks = fastDisks };
        for (int disk = 0; disk < 4 + fastDisks; disk++)
        {
            int steps = Enumerable.Range(0, 200)
                .TakeWhile(step => ClusterSimulation.Run(options with { WipeAt = (step, disk) }).Wipes == 1).Count();

            output.WriteLine($"disk {disk}: {steps} steps");
            steps.ShouldBeInRange(4, 199);
        }
    }

    [Theory]
    [Trait("Form", "Long")]
    [InlineData(nameof(PlantedTierFaults.IgnoreMachines), "too many copies on one machine")]
    [InlineData(nameof(PlantedTierFaults.RemoveBeforeDrain), "before its drain")]
    [InlineData(nameof(PlantedTierFaults.RemoveLiveBlobs), Lost)]
    [InlineData(nameof(PlantedTierFaults.RefuseOverflow), "InsufficientCapacity")]
    [InlineData(nameof(PlantedTierFaults.MoveBack), "moves to a fast disk")]
    [InlineData(nameof(PlantedFaults.AcknowledgeAtOneReplica), Lost)]
    public void A_planted_fault_is_found_out(string name, string symptom)
    {
        var planner = typeof(PlantedTierFaults).GetMethod(name)
            ?.CreateDelegate<Func<ClusterLayout, ClusterCondition, LayoutStep>>();

        var found = Enumerable.Range(1, 40)
            .Select(seed => ClusterSimulationOptions.OfTiers(seed) with { FastDisks = 3 })
            .FirstOrDefault(ShowsSymptom).ShouldNotBeNull();

        output.WriteLine($"seed {found.Seed}");
        ClusterSimulation.Run(found).Blobs.ShouldBePositive();

        bool ShowsSymptom(ClusterSimulationOptions sound) => Record.Exception(() => ClusterSimulation.Run(
                planner is null ? PlantedFaults.AcknowledgeAtOneReplica(sound) : sound with { Planner = planner }))
            ?.Message.Split('\n')[0].Contains(symptom, StringComparison.Ordinal) == true;
    }
}
