using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>AMBRY_UPDATE_DOCS=1 writes the index of the ADRs anew.</summary>
public sealed class DecisionIndexTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "docs", "adr");

    [Fact]
    public async Task The_index_lists_every_decision_with_those_that_changed_it()
    {
        List<Decision> decisions =
            [.. Directory.EnumerateFiles(Folder, "0*.md").Order(StringComparer.Ordinal).Select(Decision.Read)];
        var index = new StringBuilder("""
            # Decisions

            A record is never edited. A later one extends, narrows or supersedes it: see the last column.
            The architecture tests generate this page from the title and the status line of each record.

            | ADR | Decision | Changed by |
            |---:|---|---|

            """);
        foreach (var decision in decisions)
        {
            var later = decisions.Where(other => other.Status.Contains($"({decision.File})", StringComparison.Ordinal));
            index.Append($"| {decision.Link} | {decision.Title} | {string.Join(", ", later.Select(d => d.Link))} |\n");
        }

        string page = Path.Combine(Folder, "README.md");
        if (Environment.GetEnvironmentVariable("AMBRY_UPDATE_DOCS") == "1")
        {
            await File.WriteAllTextAsync(page, index.ToString());
        }

        (await File.ReadAllTextAsync(page)).ShouldBe(index.ToString());
    }

    private sealed record Decision(string File, string Link, string Title, string Status)
    {
        public static Decision Read(string path)
        {
            string[] paragraphs = System.IO.File.ReadAllText(path).Split("\n\n");
            string[] heading = paragraphs[0].TrimStart('#', ' ').Split(". ", 2);
            string file = Path.GetFileName(path);
            string? status = paragraphs.FirstOrDefault(text => text.StartsWith("Status", StringComparison.Ordinal));
            return new Decision(file, $"[{heading[0]}]({file})", heading[1], status ?? "");
        }
    }
}
