using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Import;
using Ambry.Import.Drives;

namespace Ambry.Admin.Status;

/// <summary>The findings of incomplete imports. They outlast the job, at every gateway. Stateless.</summary>
internal static class ImportRules
{
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token)
    {
        var imports = view.Node.Imports is { } services ? await services.Catalog.ListAsync(token) : [];
        List<StatusFinding> lifted = [];
        foreach (var import in imports)
        {
            // Also during a run: a job that a crash has ended cannot record that it no longer runs.
            if (await view.Node.Imports!.Ledgers.ListLiftedAsync(import, token) is [_, ..] buckets)
            {
                lifted.Add(Findings.Attention(
                    "import",
                    $"The import {import.Name} has lifted the quota of the {Findings.Name("bucket", buckets)}",
                    "Wait for its job. If none runs, start the import again or finish it.",
                    "import.md#minios-users"));
            }
        }

        return
        [
            .. imports.Where(import => import.ProblemCount > 0).Select(import => Findings.Attention(
                "import",
                $"The import {import.Name} has {import.ProblemCount} problem{(import.ProblemCount == 1 ? "" : "s")}"
                + (import.Buckets.Select(bucket => bucket.Name).ToList() is [_, ..] held
                    ? $", and the lifecycle rules of the {Findings.Name("bucket", held)} wait"
                    : ""),
                "Keep its source. Mend or waive the problems that its job names, and start it again.",
                "import.md#the-report")),
            .. imports.Where(one => one is { Restore.Bucket: null, ProblemCount: 0 }).Select(one => Findings.Attention(
                "import",
                "The restore is not finished, so lifecycle rules, targets and quotas wait",
                one.IsIdle
                    ? $"Run 'ambryctl import finish {one.Name}'."
                    : "Wait for its job. If none runs, start the restore again.",
                "backup.md#restore-a-lost-store")),
            .. lifted,
            .. await MisreadRules.AskAsync(view.Node.Imports, token),
            .. await MoveConfirmation.AskAsync(view.Node, token),
            .. imports.Any(import => import.From == OwnDrives.Name) ? AskDrives(view.Node) : [],
        ];
    }

    private static IEnumerable<StatusFinding> AskDrives(INodeComponents node)
    {
        if (node.Imports!.Sources.Own?.Hindrance is var (problem, remedy))
        {
            yield return Findings.Attention("import", problem, remedy, "minio-drives.md");
        }

        AdminJob? job = new ImportJobs(node.Imports, node).Find(OwnDrives.Name);
        if (ImportJobs.DescribeMissingUsers(job) is { } missing)
        {
            yield return Findings.Attention(
                "import",
                missing,
                "Import them from a running MinIO.",
                "minio-drives.md#what-the-drives-cannot-supply");
        }

        if (job?.CountOf(ImportCounters.Unreadable) is > 0 and var count)
        {
            // A job keeps only its first lines, so it may have no example.
            const string Tag = $"{ImportCounters.Unreadable}: ";
            string? first = job.Findings.FirstOrDefault(line => line.StartsWith(Tag, StringComparison.Ordinal));
            yield return Findings.Attention(
                "import",
                $"MinIO's drives have unreadable versions ({count})"
                + (first is null ? "" : $", such as {first[Tag.Length..]}"),
                "Their requests get 503. The import's job names each with its cause.",
                "minio-drives.md#what-the-drives-cannot-supply");
        }
    }
}
