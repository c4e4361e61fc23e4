using System.Text.RegularExpressions;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>`.ci/run --full` leaves out no check.</summary>
public sealed partial class ContinuousIntegrationTests
{
    [Fact]
    public void Every_suite_of_clients_runs()
    {
        string script = Read(".ci/checks.sh");
        var byDefault = DefaultSuites().Match(Read("compat-tests/run")).Groups[1].Value.Split(' ');
        var named = NamedSuite().Matches(script).Select(match => match.Groups[1].Value);

        Directory.EnumerateFiles(Path.Combine(Repository.Root, "compat-tests", "suites"), "*.sh")
            .Select(Path.GetFileNameWithoutExtension)
            .Except([.. byDefault, .. named])
            .ShouldBeEmpty();
    }

    [Fact]
    public void Every_check_has_a_row_in_the_table()
    {
        string script = Read(".ci/checks.sh");
        string[] rows = [.. Row().Matches(script).Select(match => match.Groups[1].Value)];

        rows.ShouldContain("tests");
        Function().Matches(script).Select(match => match.Groups[1].Value).ShouldBe(rows, ignoreOrder: true);
    }

    [Fact]
    public void The_test_command_of_the_readme_runs()
    {
        const string Command = "    dotnet test ";
        string line = Read("README.md").Split('\n').Single(one => one.StartsWith(Command, StringComparison.Ordinal));

        Read(".ci/checks.sh").ShouldContain($".ci/tests.py {line[Command.Length..]} --no-build");
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    [GeneratedRegex(@"\|\| suites=\((.*)\)")]
    private static partial Regex DefaultSuites();

    [GeneratedRegex(@"--suite (\w+)")]
    private static partial Regex NamedSuite();

    [GeneratedRegex(@"^(\w+) +[\d.-]+ +[\d.]+ +(alone|shared) ", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"^run_(\w+)\(\)", RegexOptions.Multiline)]
    private static partial Regex Function();
}
