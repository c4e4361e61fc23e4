using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Backup.Runs;

/// <summary>What an operator or the schedule asks of a run.</summary>
internal sealed record RunRequest(string Name)
{
    /// <summary>Another gateway may have made the run between the look at the schedule and the lease.</summary>
    public bool OnlyIfDue { get; init; }

    /// <inheritdoc cref="RunOptions.Compacts"/>
    public bool Compacts { get; init; }

    public Action<RunProgress> Report { get; init; } = _ => { };
}

/// <summary>The last run that a request has committed.</summary>
/// <param name="Notes">Why it is not good.</param>
/// <param name="UpkeepFault">Why its read-back or the pruning did not end; null if they did.</param>
internal sealed record RunReport(KeptRun Run, long WrittenBytes, IReadOnlyList<string> Notes, string? UpkeepFault);

/// <summary>
/// Does a backup's work under its lease. A fault of the target is a <see cref="BackupException"/>, and one of the store
/// an <see cref="IOException"/>. Thread safe: <c>_leases</c> is its own lock.
/// </summary>
internal sealed class BackupRunner(BackupServices services)
{
    private readonly Dictionary<string, WorkLease> _leases = [];

    public BackupServices Services => services;

    public BackupCatalog Catalog { get; } = new(services);

    public CutFiles Spools { get; } = new(services);

    private DateTimeOffset Now => services.Time.GetUtcNow();

    /// <summary>The report is null unless a run was committed and the lease was kept.</summary>
    public async Task<(LeaseOutcome Outcome, RunReport? Report)> RunAsync(RunRequest request, CancellationToken token)
    {
        RunReport? report = null;
        BackupPass pass = PassOf(request.Name, request.Report);
        LeaseOutcome outcome = await pass.Pass.RunAsync(
            async (_, leased) => report = request.OnlyIfDue && !pass.State.IsDue(Now)
                ? null
                : await AttemptAsync(pass, request.Compacts, leased),
            token);
        return (outcome, report);
    }

    /// <summary>Deletes runs, and then the packs that only they listed.</summary>
    /// <param name="stays">Receives each run that is not deleted, with the reason.</param>
    public async Task<(LeaseOutcome Outcome, long FreedBytes)> ForgetAsync(
        string name, IReadOnlyList<long> runs, Action<long, string> stays, CancellationToken token)
    {
        long freed = 0;
        BackupPass pass = PassOf(name, _ => { });
        return (await pass.Pass.RunAsync((_, leased) => ForgetLeasedAsync(leased), token), freed);

        async ValueTask ForgetLeasedAsync(CancellationToken leased)
        {
            BackupRepository repository = await Catalog.OpenAsync(pass.Definition, TargetUse.Write, leased);
            using IBackupTarget target = repository.Target;
            await repository.RequireAsync(pass.Definition.Store, leased);
            BackupRun.RequireOwn(pass.State, await repository.ListIdsAsync(leased), target.Name);
            var upkeep = new BackupUpkeep(services, pass, repository);
            await upkeep.JudgeAsync(leased);
            foreach (long run in runs)
            {
                if (await upkeep.TryForgetAsync(run, leased) is { } reason)
                {
                    stays(run, reason);
                }
            }

            if (pass.State.Kept is [.., var newest])
            {
                BackupSummary committed = (await repository.ReadManifestAsync(newest.Id, leased)).Backup;
                freed = (await upkeep.PruneAsync(committed, keep: null, leased)).FreedBytes;

                // Only a failure of pruning comes without an attempt.
                await pass.SaveAsync(state => state.Attempts == 0 ? state with { Failure = null } : state);
            }
        }
    }

    /// <summary>Reads everything, and records which runs are damaged. It needs no lease, so runs go on.</summary>
    /// <inheritdoc cref="Verification.CheckAllAsync" path="/param"/>
    public async Task<VerifyResult> VerifyAsync(string name, Action<long, long> progress, CancellationToken token)
    {
        BackupState before = await Catalog.FindAsync(name, token) ?? throw new IOException("The backup was removed.");
        try
        {
            return await VerifyAsync(name, before, progress, token);
        }
        catch (BackupException fault) when (fault.Fault != BackupFault.Unavailable)
        {
            var failure = new RunFailure(Now, fault.Message, NeedsOperator: true);
            await Catalog.SettingOf(name).ChangeAsync(
                state => state.Require(before.Definition!) with { CheckFailure = failure }, token);
            throw;
        }
    }

    private async Task<VerifyResult> VerifyAsync(
        string name, BackupState before, Action<long, long> progress, CancellationToken token)
    {
        BackupRepository repository = await Catalog.OpenAsync(before.Definition!, TargetUse.Read, token);
        using IBackupTarget target = repository.Target;
        await repository.RequireAsync(before.Definition!.Store, token);
        IReadOnlyList<string> listed = await repository.ListIdsAsync(token);

        // Read after the listing, so that it shows a pruning that has begun before.
        BackupState since = await Catalog.SettingOf(name).ReadAsync(token);
        string[] lost = [.. since.WithListing(listed).Kept.Where(run => run.IsMissing).Select(run => run.Id)];
        VerifyResult found = await Verification.CheckAllAsync(repository, progress, token);
        BackupState after = await Catalog.SettingOf(name).ChangeAsync(Record, token);
        string[] missing = [.. after.Kept.Where(run => run.IsMissing).Select(run => run.Id)];
        var notes = missing.Select(id => BackupException.Missing(BackupNames.OfManifest(id)).Message);
        found = found with { Notes = [.. found.Notes, .. notes] };
        return found with { DamagedBackups = [.. found.DamagedBackups.Union(missing)] };

        BackupState Record(BackupState state) => state.Require(before.Definition).WithRuns(Judge).WithHeirs() with
        {
            DamagedPacks = [.. state.DamagedPacks.Except(before.DamagedPacks).Union(found.DamagedPacks)],
            CheckFailure = state.CheckFailure == before.CheckFailure ? null : state.CheckFailure,
        };

        // A run that has changed since the start has newer findings than this check.
        KeptRun Judge(KeptRun run) => found.DamagedBackups.Contains(run.Id) ? run with { IsDamaged = true }
            : !before.Kept.Contains(run) ? run
            : listed.Contains(run.Id) ? run with { IsDamaged = false, IsMissing = false }
            : run with { IsMissing = lost.Contains(run.Id) };
    }

    private BackupPass PassOf(string name, Action<RunProgress> report)
    {
        lock (_leases)
        {
            WorkLease lease = _leases.GetValueOrDefault(name) ?? (_leases[name] = new WorkLease(
                services.Metadata.Settings,
                BackupCatalog.LeaseOf(name),
                services.Ids.NextId(),
                services.Time,
                services.IsShared));
            return new BackupPass(services, lease, Catalog.SettingOf(name)) { Report = report };
        }
    }

    private async Task<RunReport> AttemptAsync(BackupPass pass, bool compacts, CancellationToken token)
    {
        await pass.SaveAsync(state => state with { Attempts = state.Attempts + 1, AttemptedAt = Now });
        try
        {
            BackupRepository repository = await Catalog.OpenAsync(pass.Definition, TargetUse.Write, token);
            using IBackupTarget target = repository.Target;

            // A compacting run learns from its base which bytes are dead.
            RunReport report = await RunOnceAsync(pass, repository, compacts: false, token);
            report = compacts ? await RunOnceAsync(pass, repository, compacts, token) : report;

            // The further run is short, so little changes during it, and it replaces the damaged packs.
            return report.Run is { IsInexact: true } or { IsDamaged: true }
                ? await RunOnceAsync(pass, repository, compacts, token)
                : report;
        }
        catch (Exception fault) when (!token.IsCancellationRequested && fault is not InvariantViolationException)
        {
            await RecordAsync(pass, fault);
            throw;
        }
    }

    private async Task<RunReport> RunOnceAsync(
        BackupPass pass, BackupRepository repository, bool compacts, CancellationToken token)
    {
        TimeSpan? span = pass.State.Definition!.Lock;
        BackupManifest manifest = await new BackupRun(services, pass, repository, Spools)
        {
            Compacts = compacts,
            Lock = span,
        }.RunAsync(token);
        var upkeep = new BackupUpkeep(services, pass, repository);
        List<string> notes = [.. manifest.Backup.Marks.Notes];
        string? upkeepFault = null;
        try
        {
            notes.AddRange(await upkeep.ReadBackAsync(manifest, token));
            await (pass.State.Kept.Any(one => one.IsInherited) ? upkeep.JudgeAsync(token) : Task.CompletedTask);

            // The operator may have raised the retention during the run.
            await upkeep.PruneAsync(manifest.Backup, pass.State.Definition!.Keep, token);
        }
        catch (BackupException fault)
        {
            await RecordAsync(pass, fault);
            upkeepFault = fault.Message;
        }

        KeptRun run = pass.State.Kept.FirstOrDefault(one => one.Id == manifest.Backup.Id)
            ?? KeptRun.Of(manifest.Backup) with { IsMissing = true };
        RunLog.Committed(services.Logger, pass.Definition.Name, run.Run, run.Result, manifest.Backup.WrittenBytes);

        // A lock that was added or raised during the run must not wait for the schedule.
        if (pass.State.Definition!.Lock > (span ?? TimeSpan.Zero))
        {
            await pass.SaveAsync(state => state with { LacksLock = true });
            return await RunOnceAsync(pass, repository, compacts: false, token);
        }

        return new RunReport(run, manifest.Backup.WrittenBytes, notes, upkeepFault);
    }

    private async Task RecordAsync(BackupPass pass, Exception fault)
    {
        RunLog.Failed(services.Logger, pass.Definition.Name, fault.Message);
        bool needsOperator = fault is BackupException { Fault: not BackupFault.Unavailable };
        await pass.SaveAsync(state => state with
        {
            Running = null,
            AttemptedAt = Now,
            Failure = new RunFailure(Now, fault.Message, needsOperator),
        });
    }
}
