using Ambry.Admin.Jobs;
using Ambry.Gateway;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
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

    private const int LeftShownMax = 500;

    /// <summary>Counts the keys with omissions, whatever their outcome.</summary>
    private const string Left = "left";

    /// <summary>Counts those of them that would have become public.</summary>
    private const string Withheld = "withheld";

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
        var deleted = await RetryAsync(
            () => store.Trash.FindDeletedAsync(new(order.Source), token).AsTask(), time, token);
        var bucket = new BucketRestore(store, gateway, time, deleted?.Record);
        if (order is { IsOfBucket: true, Cursor: null })
        {
            order = await RetryAsync(async () => await bucket.BeginAsync(order, await PlanAsync(), token), time, token);
            await job.CheckpointAsync(order);
        }

        RestorePlan plan;
        do
        {
            // The buckets' settings may change meanwhile.
            plan = await RetryAsync(PlanAsync, time, token);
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

        if (order.IsOfBucket)
        {
            (await RetryAsync(() => bucket.EndAsync(plan, token), time, token)).ForEach(line => job.Find(line));
        }

        if (!order.IsDryRun && (order.IsOfBucket || job.CountOf("restored") + job.CountOf("unchanged") > 0))
        {
            // No blob shows this restore, so only a backup carries it through a loss of the metadata.
            await RetryAsync(() => BackupWorker.RequestAsync(store, time, job.Id, token), time, token);
        }

        return await RetryAsync(() => SummarizeAsync(job, order, plan, token), time, token);

        async Task<RestorePlan> PlanAsync()
        {
            var source = await FindAsync(order.Source, token);
            var asked = order.ToPlan(source, order.Target is { } target ? await FindAsync(target, token) : null);
            return await gateway.Restores.CompleteAsync(
                asked with { IsSourceDeleted = deleted is not null }, deleted?.Record ?? source, token);
        }
    }

    private static void Count(AdminJob job, RestoreStep step, bool isDryRun)
    {
        job.Count("restored", job.CountOf("restored"));
        foreach (var one in step.Keys)
        {
            var (key, outcome, bytes, problem) = one;
            string name = outcome.ToString().ToLowerInvariant();
            Add(name, outcome == RestoreOutcome.Left ? 0 : 1);
            Add("bytes", outcome == RestoreOutcome.Restored ? bytes : 0);
            Add(Left, one.Omissions.Count > 0 ? 1 : 0);
            Add(Withheld, one.Omissions.Contains(Omissions.NotPublic) ? 1 : 0);
            if (problem is not null)
            {
                job.Find($"{name} '{key}': {problem}");
            }
            else if (isDryRun && outcome is (RestoreOutcome.Restored or RestoreOutcome.Deleted)
                && job.CountOf(name) <= ShownMax)
            {
                job.Find($"would be {name}: {key}");
            }

            foreach (string omission in job.CountOf(Left) <= LeftShownMax ? one.Omissions : [])
            {
                job.Find($"left '{key}': {omission}");
            }
        }

        void Add(string name, long amount)
        {
            if (amount > 0 || name == "bytes")
            {
                job.Count(name, job.CountOf(name) + amount);
            }
        }
    }

    private async Task<BucketRecord> FindAsync(uint id, CancellationToken token) =>
        await store.Trash.FindBucketAsync(new(id), token) ?? throw new IOException("the bucket is gone");

    /// <summary>Returns a deleted bucket of the source's name that has keys which the source lacks.</summary>
    private async Task<BucketRecord?> FindEarlierAsync(RestorePlan plan, CancellationToken token)
    {
        var source = plan.Source.Bucket;
        var deleted = plan is { Id: null, IsSourceDeleted: false } ? await store.Trash.ListBucketsAsync(token) : [];
        foreach (var (earlier, _) in deleted.AsEnumerable().Reverse())
        {
            if ((earlier.Name, earlier.Owner) == (source.Name, source.Owner)
                && await gateway.Undo!.LacksAnyAsync(plan with { Since = plan.Since ?? plan.At }, earlier, token))
            {
                return earlier;
            }
        }

        return null;
    }

    private async Task<JobResult> SummarizeAsync(
        AdminJob job, RestoreOrder order, RestorePlan plan, CancellationToken token)
    {
        var gap = await gateway.Undo!.FindGapAsync(plan, token);
        var erased = await store.Trash.FindErasedAsync(plan.Source.Bucket, token);
        var earlier = await FindEarlierAsync(plan, token);
        bool isEmpty = job.Counters.All(counter => counter.Value == 0 || counter.Key is Left or Withheld)
            && order.Note is null;
        bool mayExpire = job.CountOf("restored") > 0 && plan is { IsInPlace: true, Id: null, Target: { } target }
            && target.Versioning != VersioningMode.Off && target.HasSetting(BucketSettingNames.Lifecycle);
        string?[] parts =
        [
            order.IsDryRun ? "dry run, nothing was changed" : null,
            !isEmpty ? order.Note
            : job.CountOf(Withheld) > 0 ? null
            : order.At is not null ? "nothing was deleted or overwritten since then"
            : order.Id is not null ? "the key has no object with that id"
            : "no deleted object matches, or all are back; for overwritten ones, use --id or --at",
            gap is null ? null : $"objects deleted before {gap:u} may be missing",
            order.At < erased ? "objects that were erased from this bucket are left out" : null,
            job.CountOf(Left) > LeftShownMax ? $"the first {LeftShownMax} keys with something left are named" : null,
            job.CountOf(Withheld) > 0 ? $"the bucket has been public only since {plan.PublicSince:u}" : null,
            plan.PublishesSource && !isEmpty ? "warning: the target is public, and the source is not" : null,
            mayExpire ? "versions keep their dates, so the lifecycle rules may expire them again" : null,
            earlier is null ? null : "an earlier bucket of this name was deleted with keys that this one lacks; run "
                + $"'ambryctl undo restore {earlier.Name}@{earlier.Id.Value} --to {earlier.Name}'",
        ];
        bool isTimed = (order.Since ?? order.At) is not null && !order.IsSinceImplied;
        bool isClean = job.CountOf("failed") == 0 && (!isEmpty || order.At is not null)
            && (gap is null || order.Since is null) && !(isTimed && (earlier is not null || job.CountOf(Withheld) > 0));
        return new JobResult(isClean, string.Join("; ", parts.OfType<string>()));
    }
}
