using System.CommandLine;
using System.Text.RegularExpressions;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>A remedy that names a missing command or flag fails its reader on the worst day.</summary>
public sealed partial class NamedCommandTests
{
    private static readonly string[] Sources = ["src/", "tools/ambryctl/"];
    private static readonly string[] Pages = ["docs/alerts.md", "docs/operations/findings.md"];

    [Fact]
    public void Every_command_that_a_message_or_a_remedy_names_exists()
    {
        Command root = CommandsPage.CreateControl();
        var named = Repository.CodeFiles().Select(Repository.Relative)
            .Where(file => Sources.Any(folder => file.StartsWith(folder, StringComparison.Ordinal)))
            .Concat(Pages)
            .SelectMany(
                file => Named().Matches(Joint().Replace(File.ReadAllText(Path.Combine(Repository.Root, file)), "")),
                (file, match) => (File: file, Line: match.Groups[1].Value))
            .ToList();

        named.Count.ShouldBeGreaterThan(100);
        named.Where(one => !Exists(root, one.Line.Split(' '))).ShouldBeEmpty();
    }

    /// <summary>A word in capitals or braces stands for any value.</summary>
    private static bool Exists(Command command, string[] words)
    {
        if (words is [var first, .. var rest]
            && command.Subcommands.FirstOrDefault(verb => verb.Name == first.Split('|')[0]) is { } below)
        {
            return Exists(below, rest);
        }

        return command.Action is null
            ? words is [] or [[not (>= 'a' and <= 'z'), ..], ..]
            : words.Where(word => Flag().IsMatch(word)).All(flag => command.Options.Any(one => one.Name == flag));
    }

    [GeneratedRegex("""[`']ambryctl ([^`'"\n]+)[`']""")]
    private static partial Regex Named();

    /// <summary>Between two literals of one sentence.</summary>
    [GeneratedRegex("\"\\s*\\+\\s*\\$?\"")]
    private static partial Regex Joint();

    [GeneratedRegex("^--[a-z-]+$")]
    private static partial Regex Flag();
}
