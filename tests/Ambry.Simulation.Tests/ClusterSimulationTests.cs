using System.Globalization;
using Ambry.Testing;
using Ambry.Testing.Simulation;
using Ambry.Testing.Simulation.Cluster;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Simulation.Tests;

/// <summary>A cluster under faults; see docs/testing.md, "Cluster simulation".</summary>
public sealed class ClusterSimulationTests(ITestOutputHelper output)
{
    /// <summary>"from-to" in place of the seeds of every run.</summary>
    private const string SeedsVariable = "AMBRY_CLUSTER_SEEDS";

    private const string Lost = "not found, though it was acknowledged";
    private const string FragmentsDiffer = "the fragments of .* differ";

    private const int Jobs = 2;
    private const int MapSeedFrom = 1;
    private static readonly int MapSeedTo = TestForm.Count(10, 30);

    [Fact]
    public void What_is_acknowledged_stays_and_the_replicas_become_level_whatever_fails()
    {
        var (from, to) = Seeds();
        var run = new SeedRun<ClusterSimulationResult>(
            seed => ClusterSimulation.Run(new ClusterSimulationOptions(seed)));
        run.Run(from, to, Jobs);
        if (run.Fault is { } fault)
        {
            throw fault.Fault;
        }

        var results = run.Results.Select(pair => pair.Result).ToList();
        output.WriteLine(
            $"seeds {from} to {to}: {results.Sum(r => r.Operations)} operations, "
                + $"{results.Sum(r => r.Failures)} failed, "
                + $"{results.Sum(r => r.Faults)} faults, {results.Sum(r => r.Restarts)} restarts, "
                + $"{results.Sum(r => r.Wipes)} wipes, {results.Sum(r => r.Messages)} messages");
        results.Count.ShouldBe(to - from + 1);
        results.Sum(r => r.Restarts).ShouldBeGreaterThan(results.Count);
        results.Sum(r => r.Wipes).ShouldBeGreaterThan(results.Count / 2);
        results.Sum(r => r.Failures).ShouldBeGreaterThan(results.Count);
        results.Sum(r => r.Blobs).ShouldBeGreaterThan(results.Count * 10);
    }

    [Fact]
    public void It_holds_while_nodes_come_and_go_and_replicas_move()
    {
        var run = new SeedRun<ClusterSimulationResult>(
            seed => ClusterSimulation.Run(new ClusterSimulationOptions(seed) { ChangesMap = true }));
        run.Run(MapSeedFrom, MapSeedTo, Jobs);
        if (run.Fault is { } fault)
        {
            throw fault.Fault;
        }

        int changes = run.Results.Sum(pair => pair.Result.MapChanges);
        output.WriteLine($"{changes} changes of the map");
        changes.ShouldBeGreaterThan(run.Results.Count / 2);
    }

    /// <summary>A node that was behind called a blob deleted that had been undeleted.</summary>
    [Theory]
    [InlineData(1424)]
    [InlineData(1814)]
    public void A_replica_that_is_behind_knows_of_no_deletion(int seed) =>
        ClusterSimulation.Run(new ClusterSimulationOptions(seed)).Blobs.ShouldBePositive();

    [Fact]
    public void A_put_acknowledged_by_one_replica_is_found_out() =>
        FindPlanted(PlantedFaults.AcknowledgeAtOneReplica, "was acknowledged and is nowhere");

    [Fact]
    public void A_replica_that_testifies_before_it_is_level_is_found_out() =>
        FindPlanted(PlantedFaults.VoteWhileBehind, Lost, firstSeed: 84);

    [Fact]
    public void Every_fragment_of_an_acknowledged_blob_comes_back_whatever_fails()
    {
        List<ClusterSimulationResult> results = RunCoded(seeds: 12, changesMap: false);
        results.Sum(r => r.CodedBlobs).ShouldBeGreaterThan(results.Count * 5);
        results.Sum(r => r.Wipes).ShouldBeGreaterThan(results.Count / 2);
    }

    [Fact]
    public void It_holds_while_partitions_are_converted_and_machines_are_lost()
    {
        List<ClusterSimulationResult> results = RunCoded(seeds: 8, changesMap: true);
        results.Sum(r => r.Conversions).ShouldBePositive();
        results.Sum(r => r.LostMachines).ShouldBePositive();
    }

    [Fact]
    public void A_quorum_of_one_spare_fragment_is_found_out() =>
        FindPlanted(PlantedFaults.AcknowledgeAtOneSpareFragment, FragmentsDiffer, isCoded: true);

    [Fact]
    public void A_repair_that_takes_silence_for_absence_is_found_out() =>
        FindPlanted(PlantedFaults.SkipDespiteSilence, FragmentsDiffer, isCoded: true);

    [Fact]
    public void Swapped_fragments_are_found_out() =>
        FindPlanted(PlantedFaults.SwapFragments, "wrong bytes", isCoded: true);

    /// <summary>In this seed a put stores too few fragments while a disk is dead, which is then replaced.</summary>
    [Fact]
    public void The_gaps_of_an_unfinished_blob_close_once_its_silent_holder_is_replaced() =>
        ClusterSimulation.Run(new(21) { IsCoded = true }).Blobs.ShouldBePositive();

    /// <summary>In this seed a replica is rolled back unnoticed, and a peer then cannot read its disk.</summary>
    [Fact]
    public void A_blob_is_not_skipped_while_its_source_is_silent() =>
        ClusterSimulation.Run(new(25) { IsCoded = true }).Blobs.ShouldBePositive();

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public void The_same_seed_takes_the_same_way(int seed)
    {
        var first = ClusterSimulation.Run(new ClusterSimulationOptions(seed));
        ClusterSimulation.Run(new ClusterSimulationOptions(seed)).ShouldBe(first);
        ClusterSimulation.Run(new ClusterSimulationOptions(seed + 1000)).TraceHash.ShouldNotBe(first.TraceHash);
    }

    private static List<ClusterSimulationResult> RunCoded(int seeds, bool changesMap)
    {
        var run = new SeedRun<ClusterSimulationResult>(
            seed => ClusterSimulation.Run(new(seed) { IsCoded = true, ChangesMap = changesMap }));
        run.Run(1, seeds, Jobs);
        return run.Fault is { } fault ? throw fault.Fault : [.. run.Results.Select(pair => pair.Result)];
    }

    /// <summary>Requires the symptom with the plant, and no fault at the same seed without it.</summary>
    /// <param name="firstSeed">Shortens the search for a rare fault.</param>
    private void FindPlanted(
        Func<ClusterSimulationOptions, ClusterSimulationOptions> plant,
        string symptom,
        bool isCoded = false,
        int firstSeed = 1)
    {
        var run = new SeedRun<ClusterSimulationResult>(
            seed => ClusterSimulation.Run(plant(new(seed) { IsCoded = isCoded })));
        run.Run(firstSeed, firstSeed + 199, Jobs);

        (int failed, Exception fault) = run.Fault.ShouldNotBeNull();
        output.WriteLine(fault.Message);
        fault.ShouldBeOfType<SimulationFault>().Message.ShouldMatch(symptom);
        ClusterSimulation.Run(new(failed) { IsCoded = isCoded }).Blobs.ShouldBePositive();
    }

    private static (int From, int To) Seeds()
    {
        if (Environment.GetEnvironmentVariable(SeedsVariable) is not { Length: > 0 } text)
        {
            return (1, TestForm.Count(20, 60));
        }

        int[] seeds = [.. text.Split('-').Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        return (seeds[0], seeds[1]);
    }
}
