using System.Text;
using Ambry.Admin.Jobs;
using Ambry.Gateway;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Undo;
using Ambry.Objects.Backups;
using Ambry.Objects.Undo;

namespace Ambry.Admin.Undo;

/// <summary>Restores deleted objects in steps that can be repeated, so the job resumes after a restart.</summary>
internal sealed class RestoreJob(ShardedMetadataStore store, S3Gateway gateway, TimeProvider time)
{
    public const string Kind = "undo restore";

    /// <summary>With a second between them, they outlast an election.</summary>
    private const int AttemptsMax = 20;

    /// <summary>Leaves most of a job's findings to the keys that have a problem.</summary>
    private const int ShownMax = 100;

    /// <summary>Repeats a step while the metadata store is unavailable.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> step, TimeProvider time, CancellationToken token)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await step();
            }
            catch (IOException) when (attempt < AttemptsMax)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), time, token);
            }
        }
    }

    public JobPlan Plan(RestoreOrder order) => new(Kind, RunAsync)
    {
        Claim = $"{Kind} {order.Target} {order.TargetPrefix ?? order.Prefix}",
        State = order,
        Resumes = true,
    };

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        var order = job.StateAs<RestoreOrder>();
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.Other) { Caller = $"a restore by {order.By}" };
        if (order is { IsOfBucket: true, Since: null, At: null })
        {
            // Earlier deletions were meant, and the bucket may have become public since.
            var bucket = await FindAsync(order.Source);
            var since = await RetryAsync(() => gateway.Undo!.FindLastRunAsync(bucket, token), time, token);
            string rest = $"for any from before {since:u}, run 'ambryctl undo restore {bucket.Name}@{order.Source} "
                + $"--to {bucket.Name}'";
            order = since > bucket.CreatedAt
                ? order with { Since = since, Note = $"{order.Note}; only its last deletions are undone; {rest}" }
                : order with { Since = since ?? bucket.CreatedAt };
        }

        RestorePlan plan;
        do
        {
            // The buckets' settings may change meanwhile.
            plan = order.ToPlan(
                await FindAsync(order.Source), order.Target is { } target ? await FindAsync(target) : null);
            RestoreCheck check = plan.Target is null
                ? (_, _) => Task.FromResult<string?>(null)
                : gateway.Restores.ForOperator(plan.Target, order.IsOfBucket || order.Target == order.Source, token);
            var step = await RetryAsync(
                () => gateway.Undo!.RestoreAsync(plan, order.Cursor, check, token).AsTask(), time, token);
            if (step.MissedHorizon is { } passed)
            {
                return new JobResult(IsClean: false, $"stopped, because undo now reaches back only to {passed:u}");
            }

            Count(job, step, order.IsDryRun);
            order = order with { Cursor = step.Next };
            if (step.Next is not null)
            {
                await job.CheckpointAsync(order);
            }
        }
        while (order.Cursor is not null);

        if (!order.IsDryRun && (order.IsOfBucket || job.CountOf("restored") + job.CountOf("unchanged") > 0))
        {
            // No blob shows this restore, so only a backup carries it through a loss of the metadata.
            await RetryAsync(() => BackupWorker.RequestAsync(store, time, job.Id, token), time, token);
        }

        return await SummarizeAsync(job, order, plan, token);

        async Task<BucketRecord> FindAsync(uint id) =>
            await RetryAsync(() => store.Trash.FindBucketAsync(new(id), token).AsTask(), time, token)
            ?? throw new IOException("the bucket is gone");
    }

    private static void Count(AdminJob job, RestoreStep step, bool isDryRun)
    {
        job.Count("restored", job.CountOf("restored"));
        foreach (var (key, outcome, bytes, problem) in step.Keys)
        {
            string name = outcome.ToString().ToLowerInvariant();
            job.Count(name, job.CountOf(name) + 1);
            job.Count("bytes", job.CountOf("bytes") + (outcome == RestoreOutcome.Restored ? bytes : 0));
            if (problem is not null)
            {
                job.Find($"{name} '{key}': {problem}");
            }
            else if (isDryRun && outcome != RestoreOutcome.Unchanged && job.CountOf(name) <= ShownMax)
            {
                job.Find($"would be {name}: {key}");
            }
        }
    }

    private async Task<JobResult> SummarizeAsync(
        AdminJob job, RestoreOrder order, RestorePlan plan, CancellationToken token)
    {
        var gap = await RetryAsync(() => gateway.Undo!.FindGapAsync(plan, token), time, token);
        var erased = await RetryAsync(
            () => store.Trash.FindErasedAsync(plan.Source.Bucket, token).AsTask(), time, token);
        bool isEmpty = job.Counters.All(counter => counter.Value == 0) && order.Note is null;
        string?[] parts =
        [
            order.IsDryRun ? "dry run, nothing was changed" : null,
            !isEmpty ? order.Note
            : order.At is not null ? "nothing was deleted or overwritten since then"
            : order.Id is not null ? "the key has no object with that id"
            : "no deleted object matches, or all are back; for overwritten ones, use --id, or --at without versioning",
            gap is null ? null : $"objects deleted before {gap:u} may be missing",
            order.At < erased ? "objects that were erased from this bucket are left out" : null,
        ];
        bool isClean = job.CountOf("failed") == 0 && (!isEmpty || order.At is not null)
            && (gap is null || order.Since is null);
        return new JobResult(isClean, string.Join("; ", parts.OfType<string>()));
    }
}

/// <summary>The state of a restore job, with the fields of a <see cref="RestorePlan"/>. Buckets go by id.</summary>
internal sealed record RestoreOrder(uint Source, string Prefix, DateTimeOffset StartedAt, string By)
{
    public uint? Target { get; init; }

    public string? TargetPrefix { get; init; }

    public ulong? Id { get; init; }

    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? At { get; init; }

    public DateTimeOffset? MarkersSince { get; init; }

    public bool DeletesNewer { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Whether the target was created again from the source.</summary>
    public bool IsOfBucket { get; init; }

    /// <summary>For the job's last line.</summary>
    public string? Note { get; init; }

    public RestoreCursor? Cursor { get; init; }

    public RestorePlan ToPlan(BucketRecord source, BucketRecord? target) =>
        new(new TrashRange(source, Encoding.UTF8.GetBytes(Prefix), IsKey: Id is not null), target, StartedAt)
        {
            Id = Id,
            Since = Since,
            At = At,
            TargetPrefix = TargetPrefix is null ? null : Encoding.UTF8.GetBytes(TargetPrefix),
            DeletesNewer = DeletesNewer,
            MarkersSince = MarkersSince,
            IsDryRun = IsDryRun,
        };
}
