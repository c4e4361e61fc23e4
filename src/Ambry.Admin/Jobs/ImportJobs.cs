using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Admin.Jobs;

/// <summary>The jobs that run, plan and end imports. One import has one job at a time in a process.</summary>
internal sealed class ImportJobs(ImportServices services, INodeComponents node)
{
    public const string Kind = "import";
    public const string FinishKind = "import finish";
    public const string FreeKind = "import free";
    public const string RestoreKind = "backup restore";

    private IAccountImport Accounts => node.AccountImport!;

    public static string ClaimOf(string name) => $"{Kind} {name}";

    /// <summary>Null unless the job could read none of the users on MinIO's drives.</summary>
    public static string? DescribeMissingUsers(AdminJob? job) =>
        job?.Findings.Any(line => line.StartsWith($"problem: {OwnDrives.NoUsers}", StringComparison.Ordinal)) == true
            ? "MinIO's users cannot be read from its drives, so those that have not arrived get 403"
            : null;

    /// <summary>The newest job of an import in this process.</summary>
    public AdminJob? Find(string name) => node.Jobs.All.FirstOrDefault(job => job.Record.Claim == ClaimOf(name));

    public async Task StopAsync(AdminJob job, CancellationToken token)
    {
        if (await node.Jobs.TryCancelAsync(job.Id))
        {
            await job.Ended.WaitAsync(token);
        }
    }

    /// <summary>The import must be recorded.</summary>
    public JobPlan Plan(ImportProgress start) =>
        new(Kind, RunAsync) { Claim = ClaimOf(start.Name), State = start, Resumes = true };

    /// <summary>A dry run records nothing, and so holds the keys in memory and does not resume.</summary>
    public JobPlan PlanDryRun(ImportDefinition import, S3Keys? keys, ImportProgress start) => new(
        "import plan",
        (job, token) => RunAsync(job, import, services.Sources.Open(import, keys, isPatient: true), start, token))
    {
        Claim = $"import plan {import.Name}",
    };

    public JobPlan PlanFinish(ImportDefinition import, bool isForced) => new(FinishKind, async (job, token) =>
    {
        var report = new Report(job, isForced ? Waivers.All : import.Waived, services.Metrics);
        Task<string> end = import.Restore is null
            ? new ImportEnd(services).FinishAsync(import, isForced, Accounts, report, token)
            : services.Restores.FinishAsync(import, isForced, report, token);
        JobResult result = await RecordAsync(import, report, end, token);

        // An earlier backup would fall back to files that the operator may now remove.
        if (result.IsClean && import.Name == OwnDrives.Name)
        {
            await BackUpAsync(report, token);
        }

        return result;
    })
    {
        Claim = ClaimOf(import.Name),
    };

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        ImportProgress progress = job.StateAs<ImportProgress>();
        if (await services.Catalog.FindAsync(progress.Name, token) is not { IsEnding: false } import)
        {
            return new JobResult(IsClean: false, "the import was ended before this job; start it again to compare");
        }

        var report = new Report(job, [], services.Metrics);
        return import.Restore is null
            ? await RunAsync(job, import, await services.OpenAsync(import, isPatient: true, token), progress, token)
            : await RecordAsync(import, report, services.Restores.RunAsync(import, report, progress, token), token);
    }

    /// <param name="plan">Returns the last line of the report.</param>
    public static JobPlan PlanRestoreDryRun(Func<IImportJob, CancellationToken, Task<string>> plan) =>
        new($"{RestoreKind} plan", async (job, token) =>
        {
            var report = new Report(job, [], metrics: null);
            return ResultOf(report, await plan(report, token));
        });

    /// <param name="stamp">MinIO's last write before the operator gave the command.</param>
    public JobPlan PlanFree(long stamp) =>
        new(FreeKind, FreeAsync) { Claim = ClaimOf(OwnDrives.Name), State = stamp, Resumes = true };

    public async Task<JobResult> FreeAsync(AdminJob job, CancellationToken token)
    {
        using DriveSource source = services.Sources.OpenOwn();
        if (source.Stamp > job.StateAs<long>() || !source.Own!.IsDurable)
        {
            return new JobResult(IsClean: false, "MinIO has run since the command, or the durability has changed");
        }

        // A job that has removed files has waited already.
        var report = new Report(job, [], services.Metrics);
        if (job.CountOf(ImportCounters.VersionsFreed) == 0)
        {
            await source.AwaitQuietAsync(services.Time, token);
            await BackUpAsync(report, token);
        }

        var freeing = new DriveFreeing(services, source, report, AdvanceAsync) { CompactAsync = CompactAsync };
        string line = await freeing.RunAsync(token);
        await BackUpAsync(report, token);
        return ResultOf(report, line);

        ValueTask AdvanceAsync()
        {
            job.HasAdvanced = true;
            return job.CheckpointAsync(job.StateAs<long>());
        }
    }

    private static JobResult ResultOf(Report job, string line) => new(job.CountOf(ImportCounters.Problems) == 0, line);

    /// <summary>A round that runs already may skip the small gains. The router sees new room after 3 s.</summary>
    private async Task CompactAsync(CancellationToken token)
    {
        for (bool isDone = false; !isDone;)
        {
            isDone = await node.TryCompactAsync(token) is not null;
            await Task.Delay(TimeSpan.FromSeconds(4), services.Time, token);
        }
    }

    /// <summary>Version ids, tags and markers are in no blob, and MinIO's files were their second copy.</summary>
    private async Task BackUpAsync(Report report, CancellationToken token)
    {
        try
        {
            await node.Maintenance!.Backups!.TakeAsync(token);
        }
        catch (Exception fault) when (fault is IOException or LeaseLostException)
        {
            // A full disk gets its room only from this job.
            report.Note($"the metadata could not be backed up: {fault.Message}");
        }
    }

    private async Task<JobResult> RecordAsync(
        ImportDefinition import, Report report, Task<string> work, CancellationToken token)
    {
        try
        {
            string line = await work;
            await services.RecordResultAsync(import.Name, report, problemsMin: 0, token);
            return ResultOf(report, line);
        }
        catch (IOException fault) when (!StoreException.IsTransient(fault))
        {
            await services.RecordResultAsync(import.Name, report, problemsMin: 1, token);
            throw;
        }
    }

    private async Task<JobResult> RunAsync(
        AdminJob job, ImportDefinition import, IImportSource source, ImportProgress progress, CancellationToken token)
    {
        using (source)
        {
            bool isDryRun = progress.Options.IsDryRun;
            var report = new Report(job, import.Waived, isDryRun ? null : services.Metrics);
            Task<string> run = new ImportRun(services, import, source, Accounts, report, progress).RunAsync(token);
            return isDryRun ? ResultOf(report, await run) : await RecordAsync(import, report, run, token);
        }
    }

    private sealed class Report(AdminJob job, IReadOnlyList<string> waived, ImportMetrics? metrics) : IImportJob
    {
        /// <summary>A job lists 1,000 lines, and the problems must have room.</summary>
        private const int NotesMax = 500;

        /// <summary>For each counter, so that one kind of lines does not crowd out the others.</summary>
        private const int TalliedMax = 60;

        private readonly Lock _gate = new();

        public long CountOf(string counter) => job.CountOf(counter);

        public void Count(string counter, long value) => job.Count(counter, value);

        public void Note(PlainText line)
        {
            if (job.FindingCount < NotesMax)
            {
                job.Find(line);
            }
        }

        public void Conclude(PlainText line) => job.Find(line);

        public void Fail(PlainText line)
        {
            Increment(ImportCounters.Problems);
            job.Find($"problem: {line}");
        }

        public void Differ(string waiver, PlainText line)
        {
            if (waived.Contains(waiver))
            {
                Tally(ImportCounters.Waived, line);
            }
            else
            {
                Fail($"{line} (--waive {waiver})");
                if (waiver == Waivers.HiddenKeys)
                {
                    Increment(ImportCounters.Unsearched);
                }
            }
        }

        public void Tally(string counter, PlainText line)
        {
            if (Increment(counter) <= TalliedMax)
            {
                job.Find($"{counter}: {line}");
            }
        }

        public ValueTask CheckpointAsync(ImportProgress progress)
        {
            job.HasAdvanced = true;
            return job.CheckpointAsync(progress);
        }

        private long Increment(string counter)
        {
            metrics?.Found(counter);
            lock (_gate)
            {
                this.Add(counter, 1);
                return job.CountOf(counter);
            }
        }
    }
}
