using Ambry.Objects.Lifecycle;

namespace Ambry.Admin.Jobs;

/// <summary>Counts, rule by rule, the items that one lifecycle pass would remove. Changes nothing.</summary>
internal sealed class LifecycleDryRun(LifecycleServices services)
{
    public const string Kind = "lifecycle dry run";

    /// <param name="days">How many days from now the pass runs.</param>
    /// <param name="withDisabled">Treats disabled rules as enabled.</param>
    public JobPlan Plan(string bucket, long days, bool withDisabled) => new(Kind, RunAsync)
    {
        Claim = $"{Kind} {bucket}",
        State = new State(bucket, days, withDisabled),
        Resumes = true,
    };

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        (string bucketName, long days, bool withDisabled) = job.StateAs<State>();
        if (await services.Metadata.FindBucketAsync(bucketName, token) is not { } bucket)
        {
            return new JobResult(IsClean: false, ConsistencyJobs.NoBucket);
        }

        if (await services.FindDocumentAsync(bucket, token) is not { IsEmpty: false } document)
        {
            return new JobResult(IsClean: false, "the bucket has no lifecycle rules");
        }

        var rules = services.Parse(document).Select(r => r with { IsEnabled = r.IsEnabled || withDisabled }).ToList();
        var at = services.Time.GetUtcNow() + (services.Day * days);
        var scan =
            new LifecycleScan(services.Metadata, bucket, new LifecycleSchedule(rules, services.Day), at, default);
        var rows = new List<RemovedItems>();
        long held = 0;
        var first = new Dictionary<(string Rule, string Kind), DueItem>();
        while (!scan.IsFinished)
        {
            var found = await scan.NextAsync(token);
            var due = await services.ExceptHeldAsync(bucket, found, token);
            held += found.Count - due.Count;
            due.ForEach(item => first.TryAdd((item.RuleId, item.Kind), item));
            rows = RemovedItems.Add(rows, at, due);
            job.Count("scanned", scan.ScannedCount);
            job.Count("due", rows.Sum(row => row.Count));
        }

        foreach (var rule in rules)
        {
            var parts = rows.Where(row => row.Rule == rule.Id)
                .Select(row => $"{row.Kind}: {row.Count}, {row.Bytes} bytes, first '{first[(row.Rule, row.Kind)].Key}'")
                .DefaultIfEmpty(rule.IsEnabled ? "nothing" : "disabled");
            job.Find($"rule '{rule.Id}': {string.Join("; ", parts)}");
        }

        if (held > 0)
        {
            job.Find($"{held} further versions are due, and stay until they are replicated");
        }

        return new JobResult(IsClean: true, $"as of {at:u}; nothing was removed");
    }

    private sealed record State(string Bucket, long Days, bool WithDisabled);
}
