using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Gateway.Events;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Sources;

namespace Ambry.Backup.Restore;

/// <summary>All that reads a backup. It is stored as the keys of its import. Immutable; never printed.</summary>
/// <param name="Identity">See <see cref="BackupKey.Identity"/>.</param>
internal sealed record BackupAccess(TargetAddress Address, string Identity)
{
    public override string ToString() => $"{nameof(BackupAccess)} {Address.Location}";
}

/// <summary>Opens a target for reading, if this process may. The caller disposes it.</summary>
/// <exception cref="BackupException">It cannot be opened.</exception>
internal delegate Task<IBackupTarget> TargetReader(TargetAddress address, CancellationToken token);

/// <summary>
/// The restores of one gateway process. A restore is the import <see cref="Name"/>, so a store has one at a time; see
/// ADR 0177. Thread safe.
/// </summary>
internal sealed class BackupRestores(
    ImportServices services, ITargetDirectory targets, SecretSeal seal, TargetReader openTarget) : IBackupRestores
{
    public const string Name = "restore";

    /// <summary>A forced end must not wait long for a target that is gone.</summary>
    private static readonly TimeSpan ForcedLimit = TimeSpan.FromSeconds(30);

    public ImportServices Services => services;

    public SecretSeal Seal => seal;

    /// <summary>Told of the damage that a restore has met. Null in a drill.</summary>
    public BackupCatalog? OwnBackups { get; set; }

    /// <summary>The ids of the backups that are being restored here, which must not be pruned.</summary>
    public async Task<IEnumerable<string>> ListPinnedAsync(CancellationToken token) =>
        await services.Catalog.FindAsync(Name, token) is { Restore: { } scope } ? [scope.Manifest] : [];

    /// <param name="choose">Returns the id of a manifest.</param>
    /// <exception cref="SourceException">The backup cannot be read.</exception>
    public async Task<BackupSource> OpenAsync(
        BackupAccess access, Func<BackupRepository, Task<string>> choose, CancellationToken token)
    {
        if (!BackupKey.TryParse(access.Identity, out BackupKey? key, out string? problem))
        {
            throw BackupSource.Translate(new BackupException(BackupFault.WrongKey, problem));
        }

        IBackupTarget? target = null;
        try
        {
            var repository = new BackupRepository(target = await openTarget(access.Address, token), key);
            BackupManifest manifest = await repository.ReadManifestAsync(await choose(repository), token);
            SavedState state = SavedState.FromJson(manifest.State);
            var source = new BackupSource(repository, repository.OpenReader(manifest), state);
            target = null;
            return source;
        }
        catch (BackupException fault)
        {
            throw BackupSource.Translate(fault);
        }
        catch (InvalidDataException fault)
        {
            throw SourceException.Damaged(fault.Message);
        }
        finally
        {
            target?.Dispose();
        }
    }

    public async Task<IImportSource> OpenAsync(ImportDefinition import, CancellationToken token) =>
        await OpenSourceAsync(import, token);

    public async Task<string> RunAsync(
        ImportDefinition import, IImportJob job, ImportProgress progress, CancellationToken token)
    {
        BackupSource? opened = null;
        await new Patience(services, job)
            .RepeatAsync(async stop => opened = await OpenSourceAsync(import, stop), token);
        await using BackupSource source = opened!;
        return await new RestoreRun(services, seal, source, import, job) { OwnBackups = OwnBackups }
            .RunAsync(progress, token);
    }

    /// <summary>A dry run is not recorded, so its caller has the keys.</summary>
    public async Task<string> PlanAsync(
        ImportDefinition import, BackupAccess access, IImportJob job, CancellationToken token)
    {
        await using BackupSource source =
            await OpenAsync(access, _ => Task.FromResult(import.Restore!.Manifest), token);
        return await new RestoreRun(services, seal, source, import, job)
            .RunAsync(RestoreStart.FirstPosition(isDryRun: true), token);
    }

    public async Task<string> FinishAsync(
        ImportDefinition import, bool isForced, IImportJob job, CancellationToken token)
    {
        job.Count(ImportCounters.Problems, 0);
        if (import is { IsEnding: false, Unsettled.Count: > 0 })
        {
            const string Open = "no run of the restore has ended without problems";
            if (!isForced)
            {
                job.Fail(Open);
                return "the restore goes on; start it again, or give up what is missing with --force";
            }

            job.Tally(ImportCounters.Waived, $"{Open}, so what it lacks is given up");
        }

        await services.Catalog.ChangeAsync(Name, now => now is null ? null : now with { IsEnding = true }, token);
        if (import is { Restore.Bucket: null, HasUsers: true })
        {
            await ActivateAsync(import, isForced, job, token);
        }

        await new ImportEnd(services).ReleaseAsync(import, [.. import.Buckets.Select(one => one.Name)], token);
        return "the restore has ended, and the backup is no longer read"
            + (import.Restore!.Bucket is null ? "; give this store a new backup" : "") + job.DescribeRemarks();
    }

    private async Task ActivateAsync(ImportDefinition import, bool isForced, IImportJob job, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(isForced ? ForcedLimit : Timeout.InfiniteTimeSpan, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        BackupSource source;
        try
        {
            source = await OpenSourceAsync(import, either.Token);
        }
        catch (Exception fault) when (
            isForced && fault is (SourceException or OperationCanceledException) && !token.IsCancellationRequested)
        {
            job.Tally(
                ImportCounters.Waived,
                $"targets, quotas and the rules of replication and events are not restored: {fault.Message}");
            return;
        }

        await using (source)
        {
            var installer = new StateInstaller(services.Metadata, seal, services.Time, source.State);
            await installer.ActivateAsync(targets, source.Manifest.Backup.Moment, job, token);
        }
    }

    private async Task<BackupSource> OpenSourceAsync(ImportDefinition import, CancellationToken token) =>
        await OpenAsync(
            await services.Catalog.FindKeysAsync<BackupAccess>(import.Name, token)
                ?? throw SourceException.Refused("the restore was ended"),
            _ => Task.FromResult(import.Restore!.Manifest),
            token);
}
