using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.S3.Names;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Jobs;

/// <summary>
/// Starts and finishes the import of the server's own drives, as an operator would. It never frees them. One caller at
/// a time.
/// </summary>
internal sealed class DriveMove(ImportServices services, INodeComponents node, ILogger logger)
{
    private const string Name = OwnDrives.Name;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    /// <summary>A drive that hangs must not stop a store that has its copy.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(10);

    private readonly ImportJobs _jobs = new(services, node);
    private readonly OwnDrives _drives = services.Sources.Own!;

    // The job that had ended before this process. A start gives its problems another try.
    private AdminJob? _earlier;
    private AdminJob? _warnedOfUsers;
    private Task<MinioSighting>? _look;
    private bool _isSettled;
    private string? _logged;

    /// <summary>Returns once no bucket, key or user of MinIO would look absent to a client.</summary>
    /// <exception cref="IOException">Clients must not connect.</exception>
    public async Task PrepareAsync(CancellationToken token)
    {
        _earlier = _jobs.Find(Name) is { End: not null } ended ? ended : null;
        DriveState state = await DriveState.ReadAsync(services, token);
        if (state.Origin is null && _drives.Marks.Has(DriveMarks.Served))
        {
            _isSettled = true;
            Report("The metadata has lost the import of MinIO's drives, so none starts by itself. Restore or rebuild "
                + "it, and then run 'ambryctl import start --from drives' if keys are missing.");
            return;
        }

        try
        {
            do
            {
                await RunOnceAsync(token);
                await Task.Delay(Poll, services.Time, token);
            }
            while (await IsSettingUpAsync(state, token));
        }
        catch (SourceException foreign) when (foreign.Fault == SourceFault.Changed)
        {
            Report($"MinIO's drives are not imported: {foreign.Message}.");
            return;
        }
        catch (Exception fault) when (
            !NeedsSetUp() && (fault is TimeoutException or SourceException || Drive.IsFault(fault)))
        {
            Report($"MinIO's drives cannot be imported now: {fault.Message}");
        }

        if (!state.IsManual && _drives.Watch.Last?.Running is { } running)
        {
            throw SourceException.Refused($"{running}; stop it first");
        }

        if (NeedsSetUp() && !_isSettled)
        {
            await ConfirmAsync(token);
        }

        // Also after a return from MinIO, unless this store has the only copies.
        bool NeedsSetUp() => !state.IsSetUp
            || (state is { IsManual: false, IsFreed: false } && _drives.Watch.Last?.Stamp > state.Stamp);
    }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        AdminJob? last = _jobs.Find(Name);
        ImportDefinition? import = await services.Catalog.FindAsync(Name, token);
        if (import is null && _isSettled)
        {
            // The disks of an idle store may sleep.
            return 0;
        }

        DriveState state = await RecordAsync(import, token);
        if (_look is not { IsCompleted: false })
        {
            _look = Task.Run(() => _drives.Watch.Look(), token);
        }

        MinioSighting seen = await _look.WaitAsync(LookLimit, services.Time, token);
        bool isOutdated = !state.IsManual && seen.Stamp > state.Stamp;
        _isSettled = import is null && !isOutdated && !state.IsManual;
        if (import is null && state.IsManual && seen.IsQuiet)
        {
            // That MinIO ran only for the import.
            await DriveState.ChangeAsync(services, old => old with { IsManual = false, Stamp = seen.Stamp }, token);
        }

        if (_isSettled || state.IsManual)
        {
            return 0;
        }

        (string Problem, string Remedy)? hindrance = _drives.Hindrance;
        Report(
            hindrance?.Problem
            ?? (last is { Kind: not ImportJobs.FreeKind, End: { Outcome: JobOutcome.Found } } && last != _earlier
                ? $"Not everything on MinIO's drives has arrived; see 'ambryctl mapping job {last.Id}'."
                : null),
            hindrance?.Remedy);
        if (last != _warnedOfUsers && ImportJobs.DescribeMissingUsers(last) is { } missing)
        {
            _warnedOfUsers = last;
            Log.DrivesNeedAttention(logger, missing);
        }

        if (!seen.IsQuiet || last?.End is not { Outcome: JobOutcome.Found or JobOutcome.Cancelled })
        {
            node.Workers.Activity.Note();
        }

        if (isOutdated && last is not null)
        {
            await _jobs.StopAsync(last, token);
        }

        if (seen.Running is null && last is not { End: null })
        {
            if (isOutdated)
            {
                await StartAsync(token);
            }
            else
            {
                await GoOnAsync(state, last, seen.IsQuiet, token);
            }
        }

        return 0;
    }

    private static bool HasSetUp(AdminJob job) => job.Counters.Any(counter => counter.Key == ImportCounters.Fallback);

    private async Task<bool> IsSettingUpAsync(DriveState state, CancellationToken token) =>
        _drives.Watch.Last?.Running is null
        && await services.Catalog.FindAsync(Name, token) is { From: Name, FallbackSince: not null }
        && _jobs.Find(Name) is { Kind: ImportJobs.Kind } job
        && (job.End is null ? !HasSetUp(job) : !state.IsSetUp && job.End.Outcome == JobOutcome.Interrupted);

    private async Task GoOnAsync(DriveState state, AdminJob? last, bool isQuiet, CancellationToken token)
    {
        bool isDue = last is null or { Kind: ImportJobs.FreeKind } or { End.Outcome: JobOutcome.Interrupted }
            || last == _earlier
            || (last.End!.Outcome == JobOutcome.Failed && services.Time.GetUtcNow() - last.End.At > RetryPause);

        // The job may have ended since the caller read the import.
        ImportDefinition? import = await services.Catalog.FindAsync(Name, token);
        if (import is { IsEnding: true } or { Unsettled: [], ProblemCount: 0 })
        {
            if (state.IsSetUp && isQuiet && (isDue || last!.Kind != ImportJobs.FinishKind))
            {
                await node.Jobs.StartAsync(_jobs.PlanFinish(import, isForced: false));
            }
        }
        else if (import is { From: Name } && isDue)
        {
            await StartAsync(token);
        }
    }

    private async Task StartAsync(CancellationToken token)
    {
        if (await services.Catalog.FindAsync(Name, token) is { IsEnding: true } ending)
        {
            await new ImportEnd(services).ReleaseAsync(ending, [.. ending.Buckets.Select(one => one.Name)], token);
        }

        using DriveSource source = services.Sources.OpenOwn();
        await DriveFreeing.CompleteAsync(services, source, token);
        var request = new StartImportRequest(Name) { Name = Name, Fallback = true };
        JobPlan plan = await ImportHandlers.PlanAsync(services, node, request, token);
        string? origin = (await services.Catalog.FindAsync(Name, token))?.Origin;
        bool hasServed = _drives.Marks.Has(DriveMarks.Served);
        await DriveState.ChangeAsync(
            services,
            old => old with { Origin = origin, Stamp = source.Stamp, IsSetUp = old.IsSetUp || hasServed },
            token);
        _earlier = _jobs.Find(Name);
        await node.Jobs.StartAsync(plan);
    }

    private async Task<DriveState> RecordAsync(ImportDefinition? import, CancellationToken token)
    {
        DriveState state = await DriveState.ReadAsync(services, token);
        bool isManual = import is null ? state.IsManual : import.From != Name;
        var added = (import is null ? [] : await services.Metadata.ListBucketsAsync(token))
            .Where(bucket => BucketSetup.ImportOf(bucket) == Name)
            .Select(bucket => KeyValuePair.Create(bucket.Name, bucket.CreatedAt)).Except(state.Buckets).ToList();
        if (isManual != state.IsManual || (state.IsSetUp && added is not []))
        {
            var all = added.UnionBy(state.Buckets, one => one.Key).ToDictionary();
            await DriveState.ChangeAsync(
                services, old => state = old with { IsManual = isManual, Buckets = all }, token);
        }

        return state;
    }

    /// <summary>A bucket with an invalid name is only a problem: its requests are refused, and get no 404.</summary>
    private async Task ConfirmAsync(CancellationToken token)
    {
        using DriveSource source = services.Sources.OpenOwn();
        var ready = (await services.Metadata.ListBucketsAsync(token))
            .Where(bucket => bucket.HasSetting(BucketSettingNames.Fallback)).Select(bucket => bucket.Name);
        AdminJob job = _jobs.Find(Name) ?? throw SourceException.Refused("their import did not start");
        var missing = (await source.ListBucketsAsync(token)).Keys.Except(ready)
            .Except((await services.Catalog.FindAsync(Name, token))?.Released.Keys ?? [])
            .Except(await DriveState.ListDeletedAsync(services, token));
        if (!HasSetUp(job) || missing.Any(name => BucketName.IsWellFormed(name)))
        {
            string? cause = job.End is { Outcome: JobOutcome.Failed } end
                ? end.Line
                : job.Findings.FirstOrDefault(line => line.StartsWith("problem: ", StringComparison.Ordinal));
            await _jobs.StopAsync(job, token);
            throw SourceException.Refused($"their buckets cannot be set up ({cause})");
        }

        // The state comes last, because no later start would write the marks.
        await _drives.Marks.SetAsync(DriveMarks.Of(source.Layout), token);
        await _drives.Marks.SetAsync(DriveMarks.Served, token);
        await DriveState.ChangeAsync(services, old => old with { IsSetUp = true }, token);
    }

    /// <param name="remedy">Its figures follow the free space, so only a new problem is logged.</param>
    private void Report(string? line, string? remedy = null)
    {
        if (line is not null && line != _logged)
        {
            Log.DrivesNeedAttention(logger, remedy is null ? line : $"{line}. {remedy}");
        }

        _logged = line;
    }
}
