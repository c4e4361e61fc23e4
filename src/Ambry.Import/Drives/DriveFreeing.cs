using Ambry.Import.Copying;
using Ambry.Import.Planning;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.Objects.Losses;
using Polly;

namespace Ambry.Import.Drives;

/// <summary>
/// Removes MinIO's files of the keys that <see cref="KeyRelease"/> lets go. It is the only code that changes MinIO's
/// drives. The remaining keys are its position, so it resumes from the start. Used once.
/// </summary>
/// <param name="advance">Called after each removal.</param>
internal sealed class DriveFreeing(ImportServices services, DriveSource source, IImportJob job, Func<ValueTask> advance)
{
    private const int Parallel = 16;

    /// <summary>A batch shares two writes of metadata, and one sync of each drive.</summary>
    private const int BatchKeys = 128;

    private const int BatchCharacters = 8 * 1024;
    private const long BatchBytes = 8 << 20;

    /// <summary>As many as a job lists.</summary>
    private const int ObjectionsMax = 1000;

    private readonly ResiliencePipeline _retries =
        Retries.Create(Retries.Some, StoreException.IsTransient, services.Time).Build();

    private readonly List<Verdict> _batch = [];
    private readonly List<string> _objections = [];
    private long _objectionCount;
    private bool _lacksRoom;

    /// <summary>Returns the space of interrupted copies, and of segments that are partly empty.</summary>
    public required Func<CancellationToken, Task> CompactAsync { get; init; }

    /// <summary>
    /// Ends a recorded removal. A key that is half gone would look damaged, or show the state of a stale drive.
    /// </summary>
    /// <returns>The faults of the drives on which files stay.</returns>
    public static async Task<string[]> CompleteAsync(
        ImportServices services, DriveSource source, CancellationToken token)
    {
        if ((await DriveState.ReadAsync(services, token)).Removing is not { } removal)
        {
            return [];
        }

        source.RequireStopped(isFresh: true);

        // A MinIO that ran meanwhile may have written these keys anew.
        List<Drive> drives = source.Stamp > removal.Stamp ? [] : source.Layout.Drives;
        string?[] faults = await Task.WhenAll(drives.Select(drive => Task.Run(() => Remove(drive, removal), token)));
        await DriveState.ChangeAsync(services, state => state with { Removing = null }, token);
        return [.. faults.OfType<string>()];
    }

    /// <summary>Returns the last line of the report.</summary>
    public async Task<string> RunAsync(CancellationToken token)
    {
        Array.ForEach(await CompleteAsync(services, source, token), fault => job.Fail(fault));

        // A job that resumes has given up the way back, and gains nothing by stopping.
        if (job.CountOf(ImportCounters.VersionsFreed) == 0 && await FindRefusalAsync(token) is { } refusal)
        {
            job.Fail(refusal);
            return "nothing was removed";
        }

        source.Own!.Room.Verdict = null;
        await source.Own.Marks.SetAsync(DriveMarks.Freed, token);
        for (int parallel = Parallel; ; parallel = 1)
        {
            // A key that found no room may fit alone, or after the others have gone.
            long before = job.CountOf(ImportCounters.VersionsFreed);
            (_objectionCount, _lacksRoom) = (0, false);
            _objections.Clear();
            foreach (string bucket in (await source.ListBucketsAsync(token)).Keys.Order(StringComparer.Ordinal))
            {
                await FreeAsync(bucket, parallel, token);
            }

            if (!_lacksRoom || (parallel == 1 && job.CountOf(ImportCounters.VersionsFreed) == before))
            {
                // The last copies have taken the room that the last compaction made.
                await (parallel == 1 && !_lacksRoom ? CompactAsync(token) : Task.CompletedTask);
                break;
            }

            await CompactAsync(token);
        }

        _objections.ForEach(line => job.Fail(line));
        job.Add(ImportCounters.Problems, _objectionCount - _objections.Count);
        return job.CountOf(ImportCounters.Problems) == 0
            ? "no object is left on MinIO's drives"
            : "the problems name the objects that stay on MinIO's drives";
    }

    private static string? Remove(Drive drive, DriveState.Removal removal)
    {
        string? first = null;
        foreach (string key in removal.Keys)
        {
            Try(new KeyFile(drive, $"{removal.Bucket}/{XlMeta.FolderOf(key)}").Remove);
        }

        Try(drive.Files.Sync);
        return first;

        void Try(Action step)
        {
            try
            {
                step();
            }
            catch (Exception fault) when (Drive.IsFault(fault))
            {
                first ??= $"files stay on {drive.Files.Root}: {fault.Message}";
            }
        }
    }

    private async Task<string?> FindRefusalAsync(CancellationToken token)
    {
        // A client may have renamed an imported object, so no comparison would notice that its copy is lost.
        var losses = new LossLedger(services.Metadata.Settings, services.Time);
        if (await losses.ReadAsync(token) is { Count: > 0 and var lost })
        {
            return $"this store has lost the content of {lost} keys, and MinIO's files may have it. Recover or drop "
                + "those that 'ambryctl mapping lost' lists";
        }

        if (await services.Catalog.FindAsync(OwnDrives.Name, token) is not { IsEnding: false } open)
        {
            return null;
        }

        var survey = new ImportSurvey(services, open, source) { IsFreeing = true };
        var buckets = (await source.ListBucketsAsync(token)).Keys;
        SpaceVerdict verdict = await _retries.ExecuteAsync(async stop => await survey.JudgeAsync(buckets, stop), token);
        job.Note(verdict.Fills);
        return verdict.FreeingRefusal;
    }

    private async Task FreeAsync(string name, int parallel, CancellationToken token)
    {
        try
        {
            SourceBucket there = (await source.ReadSettingsAsync(name, token)).Bucket;
            KeyRelease? release = await OpenAsync(there, token);
            await OrderedWork.RunAsync(
                source.ListAsync(there, new SourceQuery(), token).ByKeyAsync(),
                parallel,
                (group, stop) => JudgeAsync(release, group, stop),
                verdict => TakeAsync(name, verdict, token),
                token);
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            Keep($"{name}: {fault.Message}");
        }

        await RemoveBatchAsync(name, token);
    }

    private async Task<KeyRelease?> OpenAsync(SourceBucket there, CancellationToken token)
    {
        if (await services.Metadata.FindBucketAsync(there.Name, token) is not { } here)
        {
            return null;
        }

        ImportDefinition? open = await services.Catalog.FindAsync(OwnDrives.Name, token);
        bool copies = open is { IsEnding: false } && BucketSetup.ImportOf(here) == open.Name;
        var pair = new BucketPair(open ?? new(OwnDrives.Name, OwnDrives.Name), source, there, here);
        return new KeyRelease(services, new KeyCopier(services, pair with { Purpose = CopyPurpose.Freeing }), copies);
    }

    private async Task<Verdict> JudgeAsync(KeyRelease? release, KeyGroup<SourceVersion> group, CancellationToken token)
    {
        string? objection;
        try
        {
            objection = release is null
                ? throw SourceException.Refused("this store has no such bucket")
                : await _retries.ExecuteAsync(async stop => await release.FindObjectionAsync(group, stop), token);
        }
        catch (StoreException fault) when (fault.Error == ObjectError.InsufficientCapacity)
        {
            (_lacksRoom, objection) = (true, $"{group.Key}: the disks have no room for its copy; see import.reserve");
        }

        return new Verdict($"{group.Key}", group.Versions.Count, group.Versions.Sum(one => one.SizeBytes), objection);
    }

    private async Task TakeAsync(string bucket, Verdict verdict, CancellationToken token)
    {
        if (verdict.Objection is { } objection)
        {
            Keep($"{bucket}/{objection}");
        }
        else
        {
            _batch.Add(verdict);
        }

        if (verdict.Objection is not null || _batch.Count >= BatchKeys || _batch.Sum(one => one.Bytes) >= BatchBytes
            || _batch.Sum(one => one.Key.Length) >= BatchCharacters)
        {
            await RemoveBatchAsync(bucket, token);
        }
    }

    private void Keep(string line) => _objections.AddRange(++_objectionCount <= ObjectionsMax ? [line] : []);

    private async Task RemoveBatchAsync(string bucket, CancellationToken token)
    {
        if (_batch is [])
        {
            return;
        }

        var removal = new DriveState.Removal(bucket, _batch.ConvertAll(one => one.Key), source.Stamp);
        await source.Own!.Readers.DrainAsync(removal.Keys, token);
        string[] faults = await _retries.ExecuteAsync(
            async stop =>
            {
                await DriveState.ChangeAsync(services, old => old with { IsFreed = true, Removing = removal }, stop);
                return await CompleteAsync(services, source, stop);
            },
            token);
        if (faults is not [])
        {
            // It must not count as progress, or the passes would never end.
            Array.ForEach(faults, fault => job.Fail(fault));
            _batch.Clear();
        }

        long bytes = _batch.Sum(one => one.Bytes);
        job.Add(ImportCounters.VersionsFreed, _batch.Sum(one => one.Versions));
        job.Add(ImportCounters.BytesFreed, bytes);
        services.Metrics.Freed(bytes);
        _batch.Clear();
        await advance();
    }

    private sealed record Verdict(string Key, int Versions, long Bytes, string? Objection);
}
