using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Metadata;
using Ambry.Metadata.Cuts;

namespace Ambry.Backup.Runs;

/// <summary>
/// One run up to its commit: number, cut, copy and manifest; see ADR 0176. Until the commit it deletes nothing that a
/// manifest lists. Used once.
/// </summary>
internal sealed class BackupRun(BackupServices services, BackupPass pass, BackupRepository repository, CutFiles spools)
{
    private const int NotesMax = 200;

    private BackupWriter _writer = null!;
    private RunCopier _copier = null!;
    private MetadataCut _cut = null!;
    private RunProgress _progress = null!;
    private long _checkpointAt;

    /// <inheritdoc cref="RunOptions.Compacts"/>
    public bool Compacts { get; init; }

    /// <inheritdoc cref="RunOptions.Lock"/>
    public TimeSpan? Lock { get; init; }

    private BackupDefinition Definition => pass.Definition;

    private TimeProvider Time => services.Time;

    public static void RequireOwn(BackupState state, IEnumerable<string> listed, string target)
    {
        if (state.FindForeign(listed) is { } id)
        {
            throw new BackupException(
                BackupFault.OtherStore,
                $"{target} has the run {BackupNames.RunOf(id)}, which this backup never began: a copy of this store "
                + "writes there, or the store was rolled back, or the backup was removed. If no other store writes "
                + "there now, repeat 'ambryctl backup add' with --take-over.");
        }
    }

    /// <summary>Returns the committed manifest.</summary>
    public async Task<BackupManifest> RunAsync(CancellationToken token)
    {
        await repository.RequireAsync(Definition.Store, token);
        IReadOnlyList<string> listed = await repository.ListIdsAsync(token);
        RequireOwn(pass.State, listed, repository.Target.Name);
        DateTimeOffset now = Time.GetUtcNow();
        await pass.SaveAsync(state => state.WithListing(listed) with
        {
            LastRun = state.LastRun + 1,
            Running = _progress = new RunProgress(state.LastRun + 1, now, now, 0, 0, 0),
        });
        var options = new RunOptions(Definition.Store, _progress.Run, await ReadBaseAsync(token), Time, services.Ids)
        {
            Lock = Lock,
            Compacts = Compacts,
            LastKept = pass.State.Kept is [.., var newest] ? newest.Run : 0,
            SparesPacks = now < pass.State.SparedUntil,
            DamagedPacks = pass.State.DamagedPacks,
            AnnounceAsync = id => pass.SaveAsync(state => state with { Announced = [.. state.Announced, id] }),
        };
        await using BackupWriter writer = _writer =
            await BackupWriter.BeginAsync(repository, services.Tune(options), token);
        try
        {
            // Before the cut, which lacks a repair that ends later.
            string? doubt = await services.FindDoubtAsync(token);
            _cut = await spools.CutAsync(Definition.Name, token);
            return await CommitAsync(await WriteAsync(doubt, token), token);
        }
        finally
        {
            await spools.TryDeleteAsync(Definition.Name);
        }
    }

    /// <summary>No other manifest may serve, because a paused former lease holder may be about to prune it.</summary>
    private async Task<BackupManifest?> ReadBaseAsync(CancellationToken token)
    {
        foreach (string id in new[] { pass.State.Base, pass.State.Fallback }.OfType<string>())
        {
            try
            {
                return await repository.ReadManifestAsync(id, token);
            }
            catch (BackupException fault) when (fault.IsLoss)
            {
                RunLog.BaseLost(services.Logger, Definition.Name, fault.Message);
                bool isDamaged = fault.Fault == BackupFault.Damaged;
                await pass.SaveAsync(
                    state => state.WithRuns(run => run.Id == id && isDamaged ? run with { IsDamaged = true } : run));
            }
        }

        return null;
    }

    private async Task<BackupManifest> WriteAsync(string? doubt, CancellationToken token)
    {
        UsageReport? quotas = await services.Metadata.Quotas.ReadAsync(token);
        var saved = SavedState.Collect(_cut.Buckets, _cut.Settings, quotas, services.Seal, services.Root());
        _copier = new RunCopier(services, _writer, isBetweenRows => StepAsync(isBetweenRows, token));
        _checkpointAt = Time.GetTimestamp();
        await _copier.CopyAsync(_cut, token);
        pass.Report(Measure());

        bool lacksHandles = !Definition.WaivesHandles && (services.ServesHandles || pass.State.HasHandles);
        string?[] gaps =
        [
            lacksHandles ? "the blobs of the handle API are not saved; accept that with --waive handles" : null,
            doubt,
            .. saved.Gaps,
        ];
        string? inexact = _cut.IsExact ? null : "the shards could not be paused together, so their moments differ";
        BackupMarks copied = _copier.Marks;
        var marks = new BackupMarks(
            copied.IsInexact || !_cut.IsExact,
            copied.IsIncomplete || gaps.Any(gap => gap is not null),
            [.. copied.Notes.Prepend(inexact).Concat(gaps).OfType<string>().Take(NotesMax)]);
        return await _writer.FinishAsync(_cut.Moment, marks, saved.ToJson(), token);
    }

    private async Task<BackupManifest> CommitAsync(BackupManifest manifest, CancellationToken token)
    {
        // Of two copies of a store that run side by side, at least one sees the other's manifest here.
        IReadOnlyList<string> listed = await repository.ListIdsAsync(token);
        RequireOwn(pass.State, listed, repository.Target.Name);
        string id = manifest.Backup.Id;
        await pass.SaveAsync(state => state.Base == id ? state : Advance(state, id) with
        {
            Kept = [.. state.WithListing(listed).Kept, KeptRun.Of(manifest.Backup)],
            Announced = [.. state.Announced.Except([id])],
            IsPruning = true,
            LacksLock = state.Definition!.Lock > (Lock ?? TimeSpan.Zero),
            Running = null,
            Attempts = 0,
            AttemptedAt = Time.GetUtcNow(),
            Failure = null,
        });
        return manifest;
    }

    private static BackupState Advance(BackupState state, string id) =>
        state with { Base = id, Fallback = state.Kept is [.., var newest] ? newest.Id : null };

    private async ValueTask StepAsync(bool isBetweenRows, CancellationToken token)
    {
        if (!pass.IsStepDue)
        {
            return;
        }

        await pass.StepAsync(Measure());
        if (isBetweenRows && Time.GetElapsedTime(_checkpointAt) >= services.CheckpointPeriod)
        {
            string id = (await _writer.CheckpointAsync(_cut.Moment, token)).Backup.Id;

            // A run that advances has not caused the earlier crashes.
            await pass.SaveAsync(state => Advance(state, id) with { Attempts = 1 });
            _checkpointAt = Time.GetTimestamp();
        }
    }

    private RunProgress Measure() => _progress with
    {
        At = Time.GetUtcNow(),
        Versions = _copier.Passed,
        TotalVersions = _cut.VersionCount,
        CopiedBytes = _writer.WrittenBytes,
    };
}
