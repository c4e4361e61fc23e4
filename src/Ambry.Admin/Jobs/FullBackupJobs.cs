using Ambry.Admin.Api;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Upkeep;
using Ambry.Objects;

namespace Ambry.Admin.Jobs;

/// <summary>The jobs of one backup of the whole store. They do not resume; the schedule continues a run.</summary>
internal sealed class FullBackupJobs(BackupRunner runner, string name)
{
    private static readonly TimeSpan LeasePause = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether the backup's state has the job's result, which a later run at any gateway replaces.</summary>
    public static bool IsRecorded(JobReport job) =>
        job is { Kind: "backup-run" } or { Kind: "backup-verify" or "backup-forget", State: "found" };

    public JobPlan PlanRun(bool compacts) => Plan("run", (job, token) => RunAsync(job, compacts, token));

    public JobPlan PlanVerify() => Plan("verify", VerifyAsync);

    public JobPlan PlanForget(IReadOnlyList<long> runs) =>
        Plan("forget", (job, token) => ForgetAsync(job, runs, token));

    private static void Show(AdminJob job, RunProgress progress)
    {
        job.Count("run", progress.Run);
        job.Count("versions", progress.Versions);
        job.Count("versions in all", progress.TotalVersions);
        job.Count("bytes copied", progress.CopiedBytes);
    }

    private JobPlan Plan(string verb, JobWork work) => new($"backup-{verb}", work) { Claim = $"backup-{verb} {name}" };

    private async Task<JobResult> RunAsync(AdminJob job, bool compacts, CancellationToken token)
    {
        var request = new RunRequest(name) { Compacts = compacts, Report = progress => Show(job, progress) };
        RunReport report = (await WhenFreeAsync(job, () => runner.RunAsync(request, token), token))!;
        foreach (string note in report.Notes.Append(report.UpkeepFault).OfType<string>())
        {
            job.Find(note);
        }

        KeptRun run = report.Run;
        job.Count("bytes copied", report.WrittenBytes);
        return new JobResult(
            run.Result == RunResult.Good && report.UpkeepFault is null,
            $"run {run.Run} of {name} is {run.ResultName}, and shows the store at {run.Moment:u}");
    }

    private async Task<JobResult> VerifyAsync(AdminJob job, CancellationToken token)
    {
        VerifyResult found = await runner.VerifyAsync(name, Count, token);
        foreach (string note in found.Notes)
        {
            job.Find(note);
        }

        job.Count("runs", found.Backups);
        job.Count("packs", found.Packs);
        string damaged = Status.Findings.Name("run", found.DamagedBackups.Select(BackupNames.RunOf).Order());
        return !found.IsIntact
            ? new JobResult(false, $"{name} cannot restore all of the {damaged}; a new run stores the content again")
            : new JobResult(found.Backups > 0, found.Backups > 0 ? $"{name} is intact" : $"{name} has no run yet");

        void Count(long read, long total)
        {
            job.Count("bytes read", read);
            job.Count("bytes at the target", total);
        }
    }

    private async Task<JobResult> ForgetAsync(AdminJob job, IReadOnlyList<long> runs, CancellationToken token)
    {
        job.Count("bytes freed", await WhenFreeAsync(job, () => runner.ForgetAsync(name, runs, Stay, token), token));
        return new JobResult(job.FindingCount == 0, $"{runs.Count - job.FindingCount} of {runs.Count} are deleted");

        void Stay(long run, string reason) => job.Find($"run {run} stays: {reason}");
    }

    /// <summary>Waits for the work that has the backup's lease, and shows its progress meanwhile.</summary>
    private async Task<T> WhenFreeAsync<T>(AdminJob job, Func<Task<(LeaseOutcome, T)>> work, CancellationToken token)
    {
        while (true)
        {
            (LeaseOutcome outcome, T result) = await work();
            if (outcome != LeaseOutcome.Busy)
            {
                return outcome == LeaseOutcome.Done
                    ? result
                    : throw new IOException("Another gateway has taken the backup's lease, or the backup was removed.");
            }

            if ((await runner.Catalog.FindAsync(name, token))?.Running is { } progress)
            {
                Show(job, progress);
            }

            await Task.Delay(LeasePause, runner.Services.Time, token);
        }
    }
}
