using Ambry.Admin.Api;
using Ambry.Import;

namespace Ambry.Admin.Status;

/// <summary>The findings of the repair of content that release 0.4.0 misread from MinIO's drives. Stateless.</summary>
internal static class MisreadRules
{
    private const string Page = "minio-repair.md";

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async Task<List<StatusFinding>> AskAsync(ImportServices? services, CancellationToken token)
    {
        List<StatusFinding> findings = [];
        if (services is not { Misreads.IsClear: false }
            || await services.Misreads.RefreshAsync(token) is not (_, var state))
        {
            return findings;
        }

        string reads = services.ServesMisread ? "import.serveMisread serves them as they are." : "Their reads get 503.";
        if (!state.HasEnded)
        {
            findings.Add(Findings.Attention(
                "import",
                "Release 0.4.0 may have misread objects on MinIO's drives: "
                + $"{state.Checked} versions are checked so far, and {state.Repaired} repaired",
                "Wait for the check, and keep MinIO's files until it has ended.",
                Page));
        }

        if (state is { HasEnded: true, HasWrongTrash: true } && services.Misreads.HasNewHints)
        {
            findings.Add(Findings.Attention(
                "import",
                "Undo may have restored versions that release 0.4.0 misread on MinIO's drives",
                $"{reads} Wait for their repair.",
                Page));
        }

        if (state.Wrong > 0)
        {
            findings.Add(Findings.Failing(
                "import",
                $"Versions from MinIO's drives contradict their ETags or cannot be checked: {state.Wrong}",
                $"{reads} If you have a copy of MinIO's files, put it back on the drives.",
                Page));
        }

        findings.AddRange(state.Names.Select(name => Findings.Failing(
            "import", $"Not repaired: {name}", "Mend the cause, or upload it again and delete this version.", Page)));
        return findings;
    }
}
