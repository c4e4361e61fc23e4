using Ambry.Admin.Minio.Import;
using Ambry.Import;
using Ambry.Import.Sources;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Admin.Jobs;

/// <summary>The jobs that run, plan and end imports. One import has one job at a time in a process.</summary>
internal sealed class ImportJobs(ImportServices services, INodeComponents node)
{
    public const string Kind = "import";

    private MinioAccountImport Accounts => new(node.Iam!, services.Metadata);

    public static string ClaimOf(string name) => $"{Kind} {name}";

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

    public JobPlan PlanFinish(ImportDefinition import, bool isForced) => new("import finish", (job, token) =>
    {
        var report = new Report(job, isForced ? Waivers.All : import.Waived, services.Metrics);
        return RecordAsync(
            import, report, new ImportEnd(services).FinishAsync(import, isForced, Accounts, report, token), token);
    })
    {
        Claim = ClaimOf(import.Name),
    };

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        ImportProgress progress = job.StateAs<ImportProgress>();
        return await services.Catalog.FindAsync(progress.Name, token) is { IsEnding: false } import
            ? await RunAsync(job, import, await services.OpenAsync(import, isPatient: true, token), progress, token)
            : new JobResult(IsClean: false, "the import was ended before this job; start it again to compare");
    }

    private static JobResult ResultOf(Report job, string line) => new(job.CountOf(ImportCounters.Problems) == 0, line);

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
