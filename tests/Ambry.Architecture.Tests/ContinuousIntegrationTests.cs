using System.Text.RegularExpressions;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>`.ci/run` leaves out no check, and forgives no failure that is a finding.</summary>
public sealed partial class ContinuousIntegrationTests
{
    [Fact]
    public void Every_suite_of_clients_runs()
    {
        string script = Read(".ci/run");
        var byDefault = DefaultSuites().Match(Read("compat-tests/run")).Groups[1].Value.Split(' ');
        var named = NamedSuite().Matches(script).Select(match => match.Groups[1].Value);

        Directory.EnumerateFiles(Path.Combine(Repository.Root, "compat-tests", "suites"), "*.sh")
            .Select(Path.GetFileNameWithoutExtension)
            .Except([.. byDefault, .. named])
            .ShouldBeEmpty();
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    [GeneratedRegex(@"\|\| suites=\((.*)\)")]
    private static partial Regex DefaultSuites();

    [GeneratedRegex(@"--suite (\w+)")]
    private static partial Regex NamedSuite();
}
