using System.Text;
using System.Text.RegularExpressions;

namespace Ambry.Architecture.Tests;

/// <summary>
/// Writes docs/operations/findings.md. The kinds and their severities come from the calls that make findings, and the
/// sentences from <see cref="FindingRows"/>.
/// </summary>
internal static partial class FindingsPage
{
    private const string Introduction = """
        # Findings

        [`ambryctl status`](status.md) reports each problem as a *finding*, with its own remedy. With `--json`, a
        finding also has a `kind`, which stays the same in later releases while its sentences may change. This page
        lists all kinds.

        `failing` means that requests fail or that data is at risk. `attention` means that a part is degraded, needs
        work soon, or cannot be checked. The worst finding decides [the verdict](status.md#the-verdict).

        The page is generated, and a test compares it with the checks; to write it anew, run the architecture tests with
        `AMBRY_UPDATE_DOCS=1`.

        """;

    public static IEnumerable<string> ReadSources() => Repository.CodeFiles()
        .Where(file => Repository.Relative(file).StartsWith("src/Ambry.Admin/", StringComparison.Ordinal))
        .Select(File.ReadAllText);

    /// <summary>The severities of each kind.</summary>
    public static ILookup<string, string> FindKinds(IEnumerable<string> sources) => sources
        .SelectMany(source => Finding().Matches(source))
        .SelectMany(
            call => call.Groups["severity"].Captures,
            (call, severity) => (Kind: call.Groups["kind"].Value, Severity: severity.Value.ToLowerInvariant()))
        .Distinct()
        .ToLookup(one => one.Kind, one => one.Severity);

    /// <summary>The calls whose kind or severity <see cref="FindKinds"/> would miss.</summary>
    public static IEnumerable<string> FindUnreadable(IEnumerable<string> sources) =>
        sources.SelectMany(source => Unreadable().Matches(source)).Select(call => call.Value);

    public static string Render()
    {
        ILookup<string, string> severities = FindKinds(ReadSources());
        var page = new StringBuilder(Introduction);
        foreach ((string subject, FindingRow[] rows) in FindingRows.All)
        {
            page.Append($"\n## {subject}\n\n| Kind | Severity | Meaning | What to do |\n|---|---|---|---|\n");
            foreach (FindingRow row in rows)
            {
                string severity = string.Join(" or ", severities[row.Kind].Order(StringComparer.Ordinal));
                page.Append($"| `{row.Kind}` | {severity} | {row.Meaning} | {row.Remedy} |\n");
            }
        }

        return page.ToString();
    }

    [GeneratedRegex(
        """\b(?<severity>Attention|Failing)(\(|( : StatusSummary\.(?<severity>\w+))?,)\s*"(?<kind>\w+)",""")]
    private static partial Regex Finding();

    /// <summary>A helper may pass on its parameter `kind`.</summary>
    [GeneratedRegex("""\b(Attention|Failing)\((?!\s*("\w+"|(string )?kind),).*|(?<!\bpage\) with \{ )Severity = .*""")]
    private static partial Regex Unreadable();
}
