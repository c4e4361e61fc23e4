using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Losses;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>The long-running jobs that compare keys with blobs.</summary>
internal sealed class ConsistencyJobs(
    ShardedMetadataStore metadataStore,
    IBlobRouter router,
    IBlobListing listing,
    ObjectsMetrics? metrics,
    TimeProvider time,
    ILoggerFactory logs)
{
    public const string VerifyKind = "verify";
    public const string ScanKind = "orphans";
    public const string NoBucket = "there is no such bucket";

    /// <summary>How often a job reports progress.</summary>
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromMilliseconds(500);

    public IMetadataStore Metadata => metadataStore;

    public IBlobRouter Router => router;

    public required FailedReads Reads { get; init; }

    /// <summary>Keeps the list of lost keys. Null until its watch has found this gateway open.</summary>
    public KeyCheckWorker? Keys { get; set; }

    public JobPlan Verify(string? bucket, bool readsContent) => new(VerifyKind, VerifyAsync)
    {
        // Health compares results by claim, and a run without content must not clear the damage that one with it found.
        Claim = $"{VerifyKind} {bucket}{(readsContent ? " with content" : "")}",
        State = new VerifyState(bucket, readsContent),
        Resumes = true,
    };

    /// <summary>
    /// A scan that deletes does not continue without its operator: after a restart the clock may be wrong, or the
    /// machine a snapshot whose metadata lacks the newest keys.
    /// </summary>
    public JobPlan ScanGarbage(bool deletes, TimeSpan? minAge, Guid[] givenUp) => new(ScanKind, ScanGarbageAsync)
    {
        State = new ScanState(deletes, minAge ?? new GarbageScanOptions().MinAge, givenUp),
        RunsAlone = givenUp.Length > 0,
        Resumes = !deletes && givenUp.Length == 0,
    };

    /// <summary>Other jobs would take a half-built store for a whole one. A rebuild needs an empty store.</summary>
    public JobPlan Rebuild(bool isDryRun) =>
        new("rebuild", (job, token) => RebuildAsync(job, new RebuildOptions { IsDryRun = isDryRun }, token))
        {
            RunsAlone = !isDryRun,
        };

    /// <summary>Looks up the blobs of every key. Each bucket ends with a checkpoint.</summary>
    public async Task<JobResult> VerifyAsync(AdminJob job, CancellationToken token)
    {
        var state = job.StateAs<VerifyState>();
        (long blobs, long faults, int listed) = (job.CountOf("blobs"), job.CountOf("faults"), 0);
        var options = new VerifyOptions
        {
            Bucket = state.Bucket,
            ReadsContent = state.ReadsContent,
            After = state.After,
            OnPage = page => Keys?.RecordAsync(page.Suspects, token) ?? ValueTask.CompletedTask,
            Checkpoint = report =>
            {
                job.Count("buckets", job.CountOf("buckets") + 1);
                job.Count("names", job.CountOf("names") + report.Buckets[^1].Names);
                Take(report);
                return job.CheckpointAsync(state with { After = report.Buckets[^1].Name });
            },
        };
        var verifier = new MetadataVerifier(
            metadataStore, router, time, logs.CreateLogger<MetadataVerifier>(), metrics);
        Take(await verifier.RunAsync(options, seen: null, token));
        return state.HasGaps ? new JobResult(IsClean: false, "a shard did not answer: not every key was seen")
            : state.Bucket is not null && job.CountOf("buckets") == 0 ? new JobResult(IsClean: false, NoBucket)
            : job.CountOf("faults") > 0 ? new JobResult(IsClean: false, await DescribeLossAsync(token))
            : new JobResult(IsClean: true, "every key has its blob");

        void Take(VerifyReport report)
        {
            state = state with { HasGaps = state.HasGaps || !report.IsComplete };
            job.Count("blobs", blobs + report.BlobsAsked);
            job.Count("faults", faults + report.FaultCount);
            for (; listed < report.Faults.Count; listed++)
            {
                MetadataFault fault = report.Faults[listed];
                string part = fault.UploadId is { } upload ? $" (upload {upload})" : "";
                string key = Encoding.UTF8.GetString(fault.Key.Span);
                job.Find($"{fault.Bucket}/{key}{part}: {fault.Kind}, blob {fault.Blob}");
            }
        }
    }

    /// <summary>Finds unreferenced blobs, and deletes them if asked to. Each page ends with a checkpoint.</summary>
    public async Task<JobResult> ScanGarbageAsync(AdminJob job, CancellationToken token)
    {
        var state = job.StateAs<ScanState>();
        var options = new GarbageScanOptions
        {
            IsDryRun = !state.Deletes,
            MinAge = state.MinAge,
            ForcedGenerations = state.GivenUp.ToHashSet(),
        };
        var scan = new GarbageScan(listing, metadataStore, router, time, logs.CreateLogger<GarbageScan>(), metrics);
        var progress = new GarbageScanProgress(state.Reached);
        progress.Checkpoint = (_, _) =>
            job.CheckpointAsync(state with { Reached = GarbageScanCheckpoint.Of(progress) });
        await using (new Pulse(time, ProgressPeriod, () => Count(job, progress.ToReport())))
        {
            await scan.RunAsync(options, progress, token);
        }

        GarbageScanReport report = progress.ToReport();
        Count(job, report);
        foreach (FormerGeneration former in report.Former)
        {
            job.Find(string.Create(
                CultureInfo.InvariantCulture,
                $"generation {former.Id}: {former.Written.Blobs} blobs, {former.Written.Bytes} bytes, named or not, "
                    + $"of {former.FirstAt:yyyy-MM-dd'T'HH:mm:ss'Z'} to {former.LastAt:yyyy-MM-dd'T'HH:mm:ss'Z'}"));
        }

        foreach (ScannedBlob blob in report.Listed)
        {
            job.Find(string.Create(
                CultureInfo.InvariantCulture,
                $"{blob.Id}: {blob.Result}, {blob.SizeBytes} bytes of {blob.CreatedAt:yyyy-MM-dd'T'HH:mm:ss'Z'}"
                    + $"{(blob.Bucket.Length > 0 ? ", bucket " + blob.Bucket : "")}"));
        }

        long left = report.Unreferenced.Blobs - report.Deleted.Blobs;
        return report switch
        {
            { IsComplete: false } => new JobResult(
                IsClean: false, $"partitions were not walked: {string.Join(", ", report.SkippedPartitions)}"),
            { References: null } => new JobResult(
                IsClean: false, "a shard did not answer: what interrupted copies hold was not looked for"),
            _ when left > 0 => new JobResult(IsClean: false, $"{left} blobs are unreferenced"),
            { References: { } held } when held.Found > held.Released => new JobResult(
                IsClean: false, $"{held.Found - held.Released} blobs are held by copies that never came to be"),
            _ => new JobResult(IsClean: true, WhatIsLeft(report, options)),
        };
    }

    private async Task<string> DescribeLossAsync(CancellationToken token) =>
        await metadataStore.Settings.FindAsync(SharedNames.Group, token) is null
            ? "keys have lost their blobs"
            : "keys have lost their blobs; run 'ambryctl site repair'. Do not delete them: a deletion would also "
                + "remove the healthy copies at the other sites";

    /// <summary>Reports the blobs that the scan left undecided, since they may still be unreferenced.</summary>
    private string WhatIsLeft(GarbageScanReport report, GarbageScanOptions options)
    {
        string deleted = $"{report.Deleted.Blobs} deleted, ";
        if (report.Of(GarbageScanResult.Young).Blobs is var young and > 0)
        {
            TimeSpan named = new ObjectStoreOptions().PutDurationMax + options.ClockSkewMax;
            DateTimeOffset then = time.GetUtcNow() + (named > options.MinAge ? named : options.MinAge);
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{deleted}{young} are too recent to decide; run it again after {then:yyyy-MM-dd HH:mm} UTC");
        }

        return report.Of(GarbageScanResult.OtherMapping).Blobs is var former and > 0
            ? $"{deleted}{former} of another or an earlier metadata store are kept; see --give-up"
            : $"{deleted}none is left";
    }

    /// <summary>Rebuilds keys from the blobs into an empty metadata store.</summary>
    private async Task<JobResult> RebuildAsync(AdminJob job, RebuildOptions options, CancellationToken token)
    {
        var rebuilder = new MetadataRebuilder(
            listing, metadataStore, router, time, logs.CreateLogger<MetadataRebuilder>());
        RebuildReport report = await rebuilder.RunAsync(options, token);
        if (report.Error == RebuildError.NotEmpty)
        {
            throw new IOException(
                "the metadata store has buckets, or keeps deleted ones: it is not lost, and nothing was changed");
        }

        if (!options.IsDryRun && report.Error == RebuildError.None)
        {
            // The pass that the mark of the rebuild has started saw only the first keys.
            await new LossLedger(metadataStore.Settings, time).RequestAsync("after a rebuild", isUrgent: true, token);
        }

        foreach (string line in RebuildText.Of(report))
        {
            job.Find(line);
        }

        job.Count("buckets", report.Buckets.Count);
        job.Count("objects", report.Buckets.Sum(bucket => bucket.Objects));
        foreach ((UnusedBlob reason, long count) in report.Unused)
        {
            job.Count($"unused, {reason}", count);
        }

        return report switch
        {
            { Error: not RebuildError.None } => throw new IOException(
                $"the metadata store took no change ({report.Error}): empty it, and begin anew"),
            { IsComplete: false } => new JobResult(
                IsClean: false,
                "not every replica was read: keys may be missing; empty the metadata store and start again"),
            _ => new JobResult(IsClean: true, options.IsDryRun ? "a rehearsal" : "the metadata store is made"),
        };
    }

    private static void Count(AdminJob job, GarbageScanReport report)
    {
        job.Count("examined", report.Examined);
        job.Count("orphaned bytes", report.Unreferenced.Bytes);
        job.Count("deleted", report.Deleted.Blobs);
        job.Count("deleted bytes", report.Deleted.Bytes);
        if (report.References is { Found: > 0 } references)
        {
            job.Count("holders without a name", references.Found);
            job.Count("holders released", references.Released);
        }

        foreach ((GarbageScanResult result, BlobTally tally) in report.Results)
        {
            job.Count($"blobs, {result}", tally.Blobs);
        }
    }

    /// <param name="After">The last finished bucket.</param>
    /// <param name="HasGaps">Whether a finished bucket could not be listed to its end.</param>
    private sealed record VerifyState(string? Bucket, bool ReadsContent, string? After = null, bool HasGaps = false);

    private sealed record ScanState(
        bool Deletes, TimeSpan MinAge, Guid[] GivenUp, GarbageScanCheckpoint? Reached = null);

    /// <summary>Calls an action periodically until disposed.</summary>
    private sealed class Pulse(TimeProvider time, TimeSpan period, Action beat) : IAsyncDisposable
    {
        private readonly ITimer _timer = time.CreateTimer(_ => beat(), null, period, period);

        public ValueTask DisposeAsync() => _timer.DisposeAsync();
    }
}
