using Ambry.Admin.Api;

namespace Ambry.Control;

/// <summary>The findings of a status for a person. Pure.</summary>
internal static class FindingText
{
    /// <summary>
    /// One paragraph for each problem. The disks of a silent machine share one. So do the workers that fail while the
    /// metadata store has no leader, which would otherwise bury the lost disks.
    /// </summary>
    public static IEnumerable<string> Describe(StatusSummary summary)
    {
        bool hasOutage = summary.Findings.Any(finding => finding.Kind == "noLeader");
        StatusFinding[] workers = [.. summary.Findings.Where(finding => hasOutage && finding.Kind == "worker")];
        IEnumerable<StatusFinding> findings = workers is [var first, _, ..]
            ? summary.Findings.Except(workers).Append(first with
            {
                Node = null,
                Problem = $"{workers.Length} background workers have failed, as most do without the metadata.",
                Remedy = "They try again by themselves. `ambryctl workers` has their errors.",
            })
            : summary.Findings;
        return findings.Select(finding => $"{finding.Severity}: {SubjectOf(finding, summary)}: {finding.Problem}\n"
            + $"  {finding.Remedy}\n  See docs/{finding.Page}\n").Distinct();
    }

    /// <summary>
    /// A process reports on all its folders under the name of its first disk, which may be healthy. The finding of a
    /// set's silent disk names its folder.
    /// </summary>
    public static string SubjectOf(StatusFinding finding, StatusSummary summary) =>
        summary.Nodes.FirstOrDefault(node => node.Name == finding.Node) is { Machine: { } machine } node
        && (finding.Kind, node.Folder) is ("diskSet" or "sharedDevice", _) or ("nodeUnreachable", not null)
            ? machine
            : finding.Node ?? "store";
}
