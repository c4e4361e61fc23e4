using System.Diagnostics;
using System.Text.Json;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests;

/// <summary>
/// `bench engine`, `bench mapping` and `bench s3` as processes: they run and yield figures. What those come to is not
/// for a test to say.
/// </summary>
[Trait("Form", "Long")]
public sealed class BenchTests
{
    [Theory]
    [InlineData("engine", "append", "group 4 KiB, 32 writers / own fdatasync each")]
    [InlineData("engine", "dense", "opening with a new summary")]
    [InlineData("engine", "compaction", "p99 of reads, during / without")]
    [InlineData("mapping", "commands", "durable commands, 32 writers")]
    [InlineData("mapping", "placement", "4 nodes, processor time of applying, most")]
    [InlineData("mapping", "lookups", "5,000 names, all of them, 8 readers")]
    [InlineData("mapping", "list", "5,000 names, LIST 1,000, p50")]
    [InlineData("mapping", "startup", "5,000 names, kill -9 under load: opening")]
    public async Task A_quick_run_yields_figures_and_leaves_nothing(string bench, string only, string expected)
    {
        string folder = Directory.CreateTempSubdirectory("ambry-bench-").FullName;
        try
        {
            string json = Path.Combine(folder, "figures.json");
            (int exit, string output) = await RunAsync(
                bench, "--quick", "--only", only, "--dir", folder, "--json", json);

            exit.ShouldBe(0, output);
            output.ShouldContain($"| {only} | {expected} |");
            using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(json));
            List<JsonElement> figures = [.. report.RootElement.GetProperty("Figures").EnumerateArray()];
            figures.Select(figure => figure.GetProperty("Name").GetString()).ShouldContain(expected);
            figures.Where(figure => figure.GetProperty("Unit").GetString() is "/s" or "MB/s" or "ratio")
                .ShouldAllBe(figure => figure.GetProperty("Median").GetDouble() > 0);
            Directory.EnumerateFileSystemEntries(folder).ShouldBe([json]);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [SkippableFact]
    public async Task A_quick_load_of_the_endpoint_gets_no_errors()
    {
        Skip.IfNot(File.Exists("/usr/bin/wrk"), "wrk is not installed.");
        string folder = Directory.CreateTempSubdirectory("ambry-bench-").FullName;
        try
        {
            (int exit, string output) = await RunAsync(
                "s3", "--quick", "--only", "names", "--dir", folder, "--binary", Server);

            exit.ShouldBe(0, output);
            string[] rows = [.. output.Split('\n').Where(line => line.Contains("| ambry |", StringComparison.Ordinal))];
            rows.Length.ShouldBe(5, output);
            rows.ShouldAllBe(row => row.EndsWith("| 0 |", StringComparison.Ordinal));
            Directory.EnumerateFileSystemEntries(folder).ShouldBeEmpty();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The run fails by itself when an object does not arrive.</summary>
    [SkippableFact]
    public async Task Objects_cross_a_slow_link_and_a_cut_between_two_sites()
    {
        Skip.IfNot(File.Exists("/usr/bin/wrk"), "wrk is not installed.");
        (int exit, string output) = await RunAsync(
            "sites", "--quick", "--dir", Path.GetTempPath(), "--binary", Server);

        exit.ShouldBe(0, output);
        output.ShouldContain("| catch-up | catching up / local PUTs |");
        output.ShouldContain("| put | failed requests | 0.00 |");
    }

    /// <summary>The case compares every byte that it reads.</summary>
    [Fact]
    public async Task A_large_object_is_uploaded_and_read_back()
    {
        (int exit, string output) = await RunAsync(
            "growth", "--quick", "--only", "object", "--dir", Path.GetTempPath(), "--binary", Server);

        exit.ShouldBe(0, output);
        output.ShouldContain("| object | 0.10 GB, read and compared |");
    }

    /// <summary>The cases fail by themselves when a request fails or a deleted version is listed.</summary>
    [Theory]
    [InlineData("parts", "32 listings at once, with / without")]
    [InlineData("versions", "start after kill -9")]
    [InlineData("markers", "listing, with / without")]
    public async Task Many_parts_versions_and_delete_markers_are_listed_and_deleted(string only, string figure)
    {
        (int exit, string output) = await RunAsync(
            "listings", "--quick", "--only", only, "--dir", Path.GetTempPath(), "--binary", Server);

        exit.ShouldBe(0, output);
        output.ShouldContain($"| {only} | {figure} |");
    }

    [Theory]
    [InlineData("readers-4", "100")]
    [InlineData("readers-64", "100")]
    [InlineData("uploads-slow", "100")]
    [InlineData("uploads-fast", "30.0")]
    public async Task A_crowd_is_served_and_shuts_nobody_out(string crowd, string clients)
    {
        string folder = Directory.CreateTempSubdirectory("ambry-bench-").FullName;
        try
        {
            (int exit, string output) = await RunAsync(
                "crowd", "--quick", "--only", crowd, "--dir", folder, "--binary", Server);

            exit.ShouldBe(0, output);
            output.ShouldContain($"| {crowd} | requests that failed | 0.00 |");
            output.ShouldContain($"| {crowd} | clients of the crowd that were served | {clients} |");
            output.ShouldContain($"| {crowd} | of them cut off | 0.00 |");
            Directory.EnumerateFileSystemEntries(folder).ShouldBeEmpty();
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Server => Path.Combine(Programs.Folder, "ambry");

    // This test's folder is <root>/tests/<project>/bin/<configuration>/<framework>.
    private static string Built(string project, string file)
    {
        var framework = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        DirectoryInfo configuration = framework.Parent!;
        string root = configuration.Parent!.Parent!.Parent!.Parent!.FullName;
        return Path.Combine(root, project, "bin", configuration.Name, framework.Name, file);
    }

    private static async Task<(int Exit, string Output)> RunAsync(params string[] words)
    {
        string[] all = [Built("tools/bench", "bench.dll"), .. words];
        (int exit, string output, string error) = await ChildProcess.RunAsync(new ProcessStartInfo("dotnet", all));
        return (exit, exit == 0 ? output : output + error);
    }
}
