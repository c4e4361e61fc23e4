using Ambry.Admin.Api;

namespace Ambry.Admin.Status;

/// <summary>The findings of incomplete imports. They outlast the job, at every gateway. Stateless.</summary>
internal static class ImportRules
{
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token)
    {
        var imports = view.Node.Imports is { } services ? await services.Catalog.ListAsync(token) : [];
        return
        [
            .. imports.Where(import => import.ProblemCount > 0).Select(import => Findings.Attention(
                "import",
                $"The import {import.Name} has {import.ProblemCount} problem{(import.ProblemCount == 1 ? "" : "s")}, "
                + "and the lifecycle rules of its buckets wait",
                "Keep its source. Mend or waive the problems that its job names, and start it again.",
                "import.md#the-report")),
        ];
    }
}
