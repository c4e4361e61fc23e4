using System.Text.RegularExpressions;

namespace Ambry.Architecture.Tests;

/// <summary>Writes docs/alerts.md out of the rules of tools/monitoring/alerts.yml and their comments.</summary>
internal static partial class AlertsPage
{
    private const string Introduction = """
        # Alerts

        This page explains each rule of [`alerts.yml`](../tools/monitoring/alerts.yml). [Monitoring](monitoring.md) sets
        the rules up. When an alert fires, run [`ambryctl status`](operations/status.md) first: it usually names the
        disk or machine, and the remedy.

        An alert fires once its condition has held for its delay. In a condition, INSTANCE is a process, JOB is a whole
        store, and the other capitals are labels of the alert too.

        The page is generated from the rules and compared with them in a test; to write it anew, run the architecture
        tests with `AMBRY_UPDATE_DOCS=1`.

        | Alert | Severity | Delay | Condition |
        |---|---|---|---|

        """;

    /// <exception cref="FormatException">A rule lacks its action, expression, severity or summary.</exception>
    public static string Render(string yaml)
    {
        Rule[] rules = [.. yaml.ReplaceLineEndings("\n").Split("- alert: ").Skip(1).Select(Read)];
        return Introduction + string.Concat(rules.Select(ToRow)) + string.Concat(rules.Select(ToSection));
    }

    private static string ToRow(Rule rule) => $"| [`{rule.Name}`](#{rule.Name.ToLowerInvariant()}) | {rule.Severity} "
        + $"| {rule.Delay ?? "none"} | {rule.Condition} |\n";

    private static string ToSection(Rule rule) => $"""

        ## {rule.Name}

        {rule.Condition} The alert is `{rule.Severity}`, and fires {(rule.Delay is { } d ? $"after {d}" : "at once")}.

        **What to do:** {rule.Action}

        ```promql
        {rule.Expression}
        ```

        """;

    private static Rule Read(string text)
    {
        string name = text[..text.IndexOf('\n', StringComparison.Ordinal)];
        return new(
            name,
            Require("severity", @"severity: (\w+)"),
            Find(@"\n +for: (\w+)")?.Replace("m", " min", StringComparison.Ordinal)
                .Replace("h", " h", StringComparison.Ordinal),
            Label().Replace(Require("summary", "summary: \"(.+)\""), label => label.Groups[1].Value.ToUpperInvariant()),
            Require("expression", @"expr: (?:\|\n {10})?(.+(?:\n {10}.+)*)")
                .Replace("\n          ", "\n", StringComparison.Ordinal),
            Require("action", @"# Action: (.+(?:\n {8}# .+)*)").Replace("\n        #", "", StringComparison.Ordinal));

        string? Find(string pattern) => Regex.Match(text, pattern) is { Success: true } match
            ? match.Groups[1].Value
            : null;

        string Require(string part, string pattern) =>
            Find(pattern) ?? throw new FormatException($"The rule {name} lacks its {part}.");
    }

    [GeneratedRegex(@"\{\{ \$labels\.(\w+) \}\}")]
    private static partial Regex Label();

    private sealed record Rule(
        string Name, string Severity, string? Delay, string Condition, string Expression, string Action);
}
