using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Planning;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Polly;

namespace Ambry.Import;

/// <summary>
/// The three walks over a bucket: counting, copying and comparing. Each holds one page of a listing and a bounded
/// window of keys. Counters advance with the position, so a resumed walk counts nothing twice. One walk at a time.
/// </summary>
/// <param name="advance">Receives each finished key, in the order of the listing.</param>
internal sealed class BucketPasses(
    ImportServices services,
    ImportDefinition import,
    IImportSource source,
    IImportJob job,
    ImportOptions options,
    Func<ObjectKey, Task> advance)
{
    /// <summary>The versions in a page of this store. Larger pages live long enough to make the heap grow.</summary>
    private const int PageHere = 250;

    private static readonly string[] ArchiveClasses = ["GLACIER", "DEEP_ARCHIVE"];

    private readonly ResiliencePipeline _retries =
        Retries.Create(Retries.Patient, StoreException.IsTransient, services.Time).Build();

    private readonly RateLimit? _throttle =
        options.BytesPerSecond > 0 ? new RateLimit(services.Time, options.BytesPerSecond) : null;

    public ImportSurvey Survey { get; } = new(services, import, source) { Restores = options.Restores };

    /// <summary>Repeats a step while this store is briefly unavailable.</summary>
    public async Task RetryAsync(Func<CancellationToken, Task> step, CancellationToken token) =>
        await _retries.ExecuteAsync(async stop => await step(stop), token);

    public Task CountAsync(SourceBucket bucket, ObjectKey after, CancellationToken token) =>
        Survey.WalkAsync(bucket, WalkOf(after, reports: options.IsDryRun), key => CountAsync(bucket, key), token);

    /// <summary>A version that fails is left to the comparison, which tries it again and reports it.</summary>
    public async Task CopyAsync(SourceBucket bucket, ObjectKey after, CancellationToken token)
    {
        KeyCopier copier = await OpenAsync(bucket, token);
        var work = new KeyWork { Refreshes = true };
        await OrderedWork.RunAsync(
            ListAsync(bucket, new(After: after) { FindsHidden = job.CountOf(ImportCounters.Hidden) > 0 }, token),
            options.Parallel,
            async (group, stop) => new Finished(
                group.Key,
                group.Versions.Count,
                group.Versions.Sum(version => version.SizeBytes),
                await RepeatAsync(group.Key, again => copier.CopyAsync(group.Key, group.Versions, work, again), stop)),
            finished =>
            {
                job.Add(ImportCounters.VersionsDone, finished.Versions);
                job.Add(ImportCounters.BytesDone, finished.Bytes);
                return ReportAsync(bucket, finished, finished.Outcome.Problems);
            },
            token);
    }

    /// <param name="repairs">Whether missing versions are copied.</param>
    public async Task CompareAsync(SourceBucket bucket, ObjectKey after, bool repairs, CancellationToken token)
    {
        KeyCopier copier = await OpenAsync(bucket, token);
        var comparer = new KeyComparer(services, copier, import.SwitchedAt.GetValueOrDefault(bucket.Name))
        {
            Repairs = repairs,
            Removes = options.Removes,
            ReadsContent = options.VerifiesContent,
            IsSourceFreed = await DriveState.HasFreedAsync(services, import.Origin, token),
        };
        var here =
            services.Store.ListByKeyAsync(copier.Pair.Here, new(default, default, after.Bytes, null, PageHere), token);
        await OrderedWork.RunAsync(
            KeyGroups.JoinAsync(ListAsync(bucket, WalkOf(after, reports: true), token), here),
            options.Parallel,
            async (pair, stop) =>
            {
                ObjectKey key = pair.Left?.Key ?? pair.Right!.Key;
                var state = new KeyState(pair.Left?.Versions ?? [], pair.Right?.Versions ?? []);
                KeyOutcome outcome = await RepeatAsync(key, again => comparer.CompareAsync(key, state, again), stop);
                return new Finished(key, state.Source.Count, 0, outcome);
            },
            finished =>
            {
                job.Add(ImportCounters.Compared, finished.Versions);
                return ReportAsync(bucket, finished, finished.Outcome.Missing.Concat(finished.Outcome.Problems));
            },
            token);
    }

    private Task CountAsync(SourceBucket bucket, KeyPlan key)
    {
        job.Add(ImportCounters.Versions, key.Versions.Count);
        job.Add(ImportCounters.Bytes, key.Versions.Sum(version => version.SizeBytes));
        job.Add(ImportCounters.Archived, key.Versions.Count(version => ArchiveClasses.Contains(version.StorageClass)));
        job.Add(ImportCounters.Hidden, key.Versions.Count(version => version.IsHidden));
        foreach (string refusal in key.Refusals)
        {
            if (options.IsDryRun)
            {
                job.Fail($"{bucket.Name}/{refusal}");
            }
            else
            {
                // A run has it as a problem only in its comparison, which may be hours away.
                job.Tally(ImportCounters.Unreadable, $"{bucket.Name}/{refusal}");
            }
        }

        return advance(key.Versions[0].Key);
    }

    /// <param name="reports">True for the last walk of a run, so that each finding counts once.</param>
    private SourceQuery WalkOf(ObjectKey after, bool reports) =>
        new(After: after) { FindsHidden = true, Report = reports ? job : null };

    private IAsyncEnumerable<KeyGroup<SourceVersion>> ListAsync(
        SourceBucket bucket, SourceQuery query, CancellationToken token) =>
        source.ListAsync(bucket, query, token).ByKeyAsync();

    private async Task<KeyCopier> OpenAsync(SourceBucket bucket, CancellationToken token)
    {
        BucketRecord here = (await services.Store.FindBucketAsync(bucket.Name, token)).Require();
        var pair = new BucketPair(import, source, bucket, here) { Throttle = _throttle, Restores = options.Restores };

        // Another process may have ended the import. Without its marks, a copy would bring deleted keys back.
        return BucketSetup.ImportOf(here) == import.Name
            ? new KeyCopier(services, pair)
            : throw SourceException.Refused("its import was ended, or the bucket here was replaced");
    }

    private async Task<KeyOutcome> RepeatAsync(
        ObjectKey key, Func<CancellationToken, Task<KeyOutcome>> work, CancellationToken token)
    {
        try
        {
            return await _retries.ExecuteAsync(
                async stop => await (source.Own?.Room.AwaitAsync(() => work(stop), stop) ?? work(stop)), token);
        }
        catch (IOException fault) when (StoreException.IsTransient(fault))
        {
            // The walk around this key would otherwise be repeated as often.
            throw new TimeoutException(fault.Message, fault);
        }
        catch (IOException fault) when (
            fault is SourceException { Fault: not SourceFault.Unavailable } or StoreException { ConcernsOneKey: true })
        {
            return new KeyOutcome { Missing = { $"{key}: {fault.Message}" } };
        }
    }

    private Task ReportAsync(SourceBucket bucket, Finished finished, IEnumerable<string> problems)
    {
        job.Add(ImportCounters.Copied, finished.Outcome.Copied);
        foreach (string problem in problems)
        {
            job.Fail($"{bucket.Name}/{problem}");
        }

        finished.Outcome.Differences.ForEach(one => job.Differ(one.Waiver, $"{bucket.Name}/{one.Line}"));
        finished.Outcome.Tallies.ForEach(one => job.Tally(one.Counter, $"{bucket.Name}/{one.Line}"));

        // The position is one in the source's order, so a key that is only here does not move it.
        return finished.Versions > 0 ? advance(finished.Key) : Task.CompletedTask;
    }

    private sealed record Finished(ObjectKey Key, int Versions, long Bytes, KeyOutcome Outcome);
}
