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

    [Fact]
    public void No_race_crash_or_kill_test_gets_a_second_run()
    {
        var marked = Repository.CodeFiles()
            .SelectMany(file => MarkedMethod().Matches(File.ReadAllText(file))
                .Select(match => $"{Path.GetFileNameWithoutExtension(file)}.{match.Groups[1].Value}"))
            .ToList();

        marked.ShouldAllBe(name => !Finding().IsMatch(name));
        Repository.CodeFiles().Sum(file => Mark().Count(File.ReadAllText(file)))
            .ShouldBe(marked.Count, "The trait belongs on single methods.");
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    [GeneratedRegex(@"\|\| suites=\((.*)\)")]
    private static partial Regex DefaultSuites();

    [GeneratedRegex(@"--suite (\w+)")]
    private static partial Regex NamedSuite();

    [GeneratedRegex("""Trait\("Clock",""")]
    private static partial Regex Mark();

    [GeneratedRegex("""Trait\("Clock",.*\n(?:\s*\[.*\n)*\s*public (?:async )?(?:void|Task) (\w+)""")]
    private static partial Regex MarkedMethod();

    [GeneratedRegex("Race|Crash|Kill|[._](race|crash|kill|power_cut)")]
    private static partial Regex Finding();
}
