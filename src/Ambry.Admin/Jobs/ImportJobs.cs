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

    public JobPlan PlanFinish(ImportDefinition import, bool isForced) => new(
        "import finish",
        async (job, token) =>
            ResultOf(job, await new ImportEnd(services).FinishAsync(import, isForced, new Report(job), token)))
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

    private static JobResult ResultOf(AdminJob job, string line) =>
        new(job.CountOf(ImportCounters.Problems) == 0, line);

    private async Task<JobResult> RunAsync(
        AdminJob job, ImportDefinition import, IImportSource source, ImportProgress progress, CancellationToken token)
    {
        using (source)
        {
            var accounts = new MinioAccountImport(node.Iam!, services.Metadata);
            var run = new ImportRun(services, import, source, accounts, new Report(job), progress);
            return ResultOf(job, await run.RunAsync(token));
        }
    }

    private sealed class Report(AdminJob job) : IImportJob
    {
        /// <summary>A job lists 1,000 lines, and the problems must have room.</summary>
        private const int NotesMax = 500;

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
            lock (_gate)
            {
                this.Add(ImportCounters.Problems, 1);
            }

            job.Find($"problem: {line}");
        }

        public ValueTask CheckpointAsync(ImportProgress progress)
        {
            job.HasAdvanced = true;
            return job.CheckpointAsync(progress);
        }
    }
}
