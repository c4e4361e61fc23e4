using System.Diagnostics;

namespace Ambry.Integration.Tests;

/// <summary>What a call on a hot path may allocate stands in tools/Ambry.Benchmarks/benchmarks.json.</summary>
/// <remarks>It runs alone: a store's timers allocate too, and fire more often per call on a busy machine.</remarks>
[CollectionDefinition(nameof(AllocationBudgetTests), DisableParallelization = true)]
[Collection(nameof(AllocationBudgetTests))]
public sealed class AllocationBudgetTests
{
    private const string Tool = "tools/Ambry.Benchmarks";

    /// <summary>In a process of its own, where nobody else allocates and all code is compiled fully.</summary>
    [Fact]
    public async Task Hot_paths_allocate_no_more_than_their_budget()
    {
        // This test's folder is <root>/tests/<project>/bin/<configuration>/<framework>.
        var framework = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        DirectoryInfo configuration = framework.Parent!;
        string folder = Path.Combine(configuration.Parent!.Parent!.Parent!.Parent!.FullName, Tool);
        string assembly = Path.Combine(folder, "bin", configuration.Name, framework.Name, "Ambry.Benchmarks.dll");
        string[] words = [assembly, "allocations", "check", Path.Combine(folder, "benchmarks.json")];
        using Process process = Process.Start(new ProcessStartInfo("dotnet", words) { RedirectStandardOutput = true })!;
        string faults = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();

        faults.ShouldBeEmpty(
            "Allocate less; or, where more is right, say why in the commit and write the budget anew: "
            + $"dotnet run -c Release --project {Tool} -- allocations write {Tool}/benchmarks.json");
        process.ExitCode.ShouldBe(0);
    }
}
