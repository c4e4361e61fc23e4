using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>AMBRY_UPDATE_RATCHET=1 shrinks the list of exceptions to what is still needed.</summary>
public sealed class TidyTests
{
    private static readonly string RatchetFile =
        Path.Combine(Repository.Root, "tests", "Ambry.Architecture.Tests", "ratchet.txt");

    [Fact]
    public void The_code_keeps_the_rules_or_is_on_the_ratchet()
    {
        var faults = Repository.CodeFiles()
            .SelectMany(file => TidyRules.Check(Repository.Relative(file), File.ReadAllText(file)))
            .Concat(TidyRules.CheckTypes(Repository.CodeFiles().Select(File.ReadAllText)))
            .ToList();
        var ratchet = Ratchet.Parse(File.ReadAllText(RatchetFile));
        if (Environment.GetEnvironmentVariable("AMBRY_UPDATE_RATCHET") == "1")
        {
            File.WriteAllText(RatchetFile, ratchet.Tightened(faults));
            return;
        }

        ratchet.Compare(faults).ShouldBeEmpty();
    }
}
