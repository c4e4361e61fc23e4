using Ambry.Admin.Api;

namespace Ambry.Admin.Status;

/// <summary>Builds findings of bounded size. Pure.</summary>
internal static class Findings
{
    public const int CountMax = 200;

    private const int LengthMax = 400;
    private const int NamedMax = 8;

    public static StatusFinding Attention(string kind, string problem, string remedy, string page) =>
        new(StatusSummary.Attention, kind, Clip(problem.TrimEnd('.') + "."), remedy, "operations/" + page);

    public static StatusFinding Failing(string kind, string problem, string remedy, string page) =>
        Attention(kind, problem, remedy, page) with { Severity = StatusSummary.Failing };

    public static string Clip(string text) => text.Length <= LengthMax ? text : text[..LengthMax] + "…";

    /// <summary>Returns a phrase such as "partition 3" or "partitions 1, 2".</summary>
    public static string Name<T>(string noun, IEnumerable<T> items)
    {
        T[] all = [.. items];
        string rest = all.Length > NamedMax ? $" and {all.Length - NamedMax} more" : "";
        return $"{noun}{(all.Length == 1 ? "" : "s")} {string.Join(", ", all.Take(NamedMax))}{rest}";
    }
}
