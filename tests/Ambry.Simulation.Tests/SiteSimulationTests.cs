using Ambry.Testing.Simulation;
using Ambry.Testing.Simulation.Sites;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Simulation.Tests;

/// <summary>Three sites that write, are cut off and merge. <c>ambry-sim --scenario sites</c> runs more seeds.</summary>
public sealed class SiteSimulationTests(ITestOutputHelper output)
{
    private const int Seeds = 40;

    [Fact]
    public void Sites_converge_and_keep_their_promises()
    {
        var results = Enumerable.Range(1, Seeds).Select(seed => SiteSimulation.Run(new(seed))).ToList();

        output.WriteLine(string.Join('\n', results));
        results.Sum(one => one.OperationsInCuts).ShouldBeGreaterThan(results.Sum(one => one.Operations) / 5);
        results.Count(one => one.Comparisons > 0).ShouldBeGreaterThan(Seeds / 4);
        results.Count(one => one.Purges > 0).ShouldBeGreaterThan(Seeds / 10);
        results.Count(one => one.Revivals > 0).ShouldBeGreaterThan(Seeds / 10);
        results.Count(one => one.Restores > 0).ShouldBeGreaterThan(Seeds / 10);
        results.Count(one => one.Undos > 0).ShouldBeGreaterThan(Seeds / 3);
        results.Count(one => one.Returns > 0).ShouldBeGreaterThan(Seeds / 10);
        results.Count(one => one.Rollbacks > 0).ShouldBeGreaterThan(Seeds / 10);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_same_seed_gives_the_same_run(int seed)
    {
        var first = SiteSimulation.Run(new(seed));

        SiteSimulation.Run(new(seed)).ShouldBe(first);
        SiteSimulation.Run(new(seed + 2)).TraceHash.ShouldNotBe(first.TraceHash);
    }

    [Theory]
    [InlineData(SiteDefect.Bars, "brings back a removed version")]
    [InlineData(SiteDefect.Covers, "differ in")]
    [InlineData(SiteDefect.Replaces, "brings back a removed version")]
    [InlineData(SiteDefect.Wins, "differ in")]
    [InlineData(SiteDefect.Outlasts, "weakens a retention")]
    [InlineData(SiteDefect.Survives, "removes a locked version")]
    public void The_removal_of_a_merge_rule_is_detected(SiteDefect defect, string symptom)
    {
        Enumerable.Range(1, Seeds).Select(FaultOf)
            .Any(fault => fault.Contains(symptom, StringComparison.Ordinal)).ShouldBeTrue();

        string FaultOf(int seed)
        {
            var fault = Record.Exception(() => SiteSimulation.Run(new(seed) { Defect = defect })) as SimulationFault;
            output.WriteLine(fault?.Message ?? $"Seed {seed} passes.");
            return fault?.Message ?? "";
        }
    }
}
