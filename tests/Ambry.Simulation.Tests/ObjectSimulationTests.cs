using System.Globalization;
using Ambry.Testing;
using Ambry.Testing.Simulation;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Simulation.Tests;

/// <summary>The order of blob and name changes under crashes; see docs/testing.md, "Simulation".</summary>
public sealed class ObjectSimulationTests(ITestOutputHelper output)
{
    /// <summary>"from-to" in place of the seeds of every run.</summary>
    private const string SeedsVariable = "AMBRY_SIM_SEEDS";

    [Fact]
    public void Nothing_acknowledged_is_lost_and_nothing_is_left_over_without_a_reason()
    {
        int operations = 0;
        int stops = 0;
        int open = 0;
        int leaks = 0;
        int blobs = 0;
        int compactions = 0;
        int restores = 0;
        int returns = 0;
        var (from, to) = Seeds();
        for (int seed = from; seed <= to; seed++)
        {
            var result = ObjectSimulation.Run(new SimulationOptions(seed));
            operations += result.Operations;
            stops += result.Stops;
            open += result.OpenOutcomes;
            leaks += result.Leaks;
            blobs += result.Blobs;
            compactions += result.Compactions;
            restores += result.Restores;
            returns += result.Returns;
        }

        output.WriteLine(
            $"seeds {from} to {to}: {operations} operations, {stops} stops, {open} open outcomes, "
                + $"{leaks} leaks explained by stops among {blobs} blobs, {compactions} compactions, "
                + $"{returns} returns");
        stops.ShouldBeGreaterThan(to - from);
        open.ShouldBeGreaterThan(to - from);
        restores.ShouldBeGreaterThan(to - from);
        returns.ShouldBeGreaterThan((to - from) / 4);
        compactions.ShouldBeGreaterThan((to - from) / 10);
    }

    [Fact]
    public void Undo_keeps_a_bucket_whose_deletion_a_restart_finishes() =>
        Should.NotThrow(() => ObjectSimulation.Run(new SimulationOptions(40)));

    [Fact]
    public void Without_a_stop_not_one_blob_is_left_over()
    {
        for (int seed = 1; seed <= TestForm.Count(10, 40); seed++)
        {
            var result = ObjectSimulation.Run(new SimulationOptions(seed) { Epochs = 1, OperationsPerClient = 40 });
            result.Leaks.ShouldBe(0, $"seed {seed}");
            result.OpenOutcomes.ShouldBe(0, $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public void A_stop_at_any_disk_call_of_a_run_loses_nothing(int seed)
    {
        var options = new SimulationOptions(seed) { Epochs = 2, Clients = 3, OperationsPerClient = 6 };
        int calls = ObjectSimulation.Run(options with { StopAtCall = int.MaxValue }).Calls;
        int stopped = 0;
        for (int call = 1; call <= calls; call++)
        {
            stopped += ObjectSimulation.Run(options with { StopAtCall = call }).OpenOutcomes > 0 ? 1 : 0;
        }

        output.WriteLine($"{calls} calls, {stopped} of them left an outcome open");
        stopped.ShouldBeGreaterThan(calls / 4);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void The_same_seed_takes_the_same_way(int seed)
    {
        var first = ObjectSimulation.Run(new SimulationOptions(seed));
        ObjectSimulation.Run(new SimulationOptions(seed)).ShouldBe(first);
        ObjectSimulation.Run(new SimulationOptions(seed + 1000)).TraceHash.ShouldNotBe(first.TraceHash);
    }

    [Theory]
    [InlineData(FeedDefect.RecordsRolledBackCommand, "the feed and the listing differ")]
    [InlineData(FeedDefect.TrimsPastReader, "the named reader's cursor is Expired")]
    [InlineData(FeedDefect.SkipsChainCheck, "the feed continues a cursor of another history")]
    public void A_planted_defect_of_the_change_feed_is_detected(FeedDefect defect, string symptom)
    {
        var options = new SimulationOptions(4) { Epochs = 2, Clients = 2, Defect = defect };

        Should.Throw<SimulationFault>(() => ObjectSimulation.Run(options)).Message.ShouldContain(symptom);
    }

    [Fact]
    public void Undo_restores_every_moment_within_its_retention_and_then_leaves_nothing()
    {
        var (from, to) = Seeds();
        var (restored, refused, stops) = (0, 0, 0);
        for (int seed = from; seed <= to; seed++)
        {
            var run = UndoSimulation.Run(seed);
            (restored, refused, stops) = (restored + run.Restored, refused + run.Refused, stops + run.Stops);
        }

        output.WriteLine($"seeds {from} to {to}: {restored} keys restored, {refused} moments refused, {stops} stops");
        Math.Min(restored, stops).ShouldBeGreaterThan(to - from);
        refused.ShouldBeGreaterThan((to - from) / 10);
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
