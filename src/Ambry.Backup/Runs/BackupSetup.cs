using System.Text;
using System.Text.Json;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;

namespace Ambry.Backup.Runs;

/// <summary>
/// Adds a backup, or replaces its options. The definition is stored last, once the target has accepted the keys. A
/// refusal is a <see cref="BackupException"/>. Thread safe.
/// </summary>
internal sealed class BackupSetup(BackupServices services, BackupCatalog catalog)
{
    /// <summary>How long a copy of a target may take to bring the manifests of its packs.</summary>
    private static readonly TimeSpan SparedTime = TimeSpan.FromDays(7);

    /// <summary>Each has a lease, a spool and about 200 MiB of buffers while it runs.</summary>
    public const int BackupsMax = 16;

    /// <param name="wanted">Its id, store, secret and time are ignored.</param>
    /// <param name="takesOver">Whether the runs at the target become this backup's, whoever wrote them.</param>
    /// <returns>Whether the backup is new.</returns>
    public async Task<bool> AddAsync(
        BackupDefinition wanted, BackupSecrets secrets, bool takesOver, CancellationToken token)
    {
        BackupKey key = BackupKey.TryParse(secrets.Key, out BackupKey? parsed, out string? problem)
            ? parsed
            : throw Refused(problem);
        TargetAddress address = BackupCatalog.AddressOf(wanted.Target, wanted.Authority, secrets);
        BackupState? before = await catalog.FindAsync(wanted.Name, token);

        // The empty mount point of a backup that has runs must not become its target.
        bool hasRuns = before is { Kept.Count: > 0 };
        using IBackupTarget target =
            await services.OpenTargetAsync(address, hasRuns ? TargetUse.Write : TargetUse.Create, 0, token);
        await RequireFreeAsync(wanted, target.Name, token);
        if (wanted.Lock is not null)
        {
            await target.ReadLockClockAsync(token);
        }

        var repository = new BackupRepository(target, key);
        string store = (takesOver ? await FindOwnerAsync(repository, token) : before?.Definition!.Store)
            ?? (hasRuns ? throw BackupNames.NoMarker(target.Name) : await catalog.GetStoreIdAsync(token));
        bool isUsed = hasRuns && !takesOver;
        await (isUsed ? repository.RequireAsync(store, token) : ClaimAsync(repository, address, store, token));
        BackupState? taken = takesOver ? await AdoptAsync(repository, token) : null;
        IReadOnlyList<string> listed = await repository.ListIdsAsync(token);
        BackupRun.RequireOwn(taken ?? await catalog.FindAsync(wanted.Name, token) ?? new(), listed, target.Name);

        BackupDefinition backup = wanted with
        {
            Id = takesOver || before is null ? services.Ids.NextId() : before.Definition!.Id,
            Target = target.Name,
            Store = store,
            Secret = $"backup/{wanted.Name}/{services.Ids.NextId():N}",
            AddedAt = before?.Definition!.AddedAt ?? services.Time.GetUtcNow(),
        };

        // Neither the runs at the former address nor a manifest without its packs may vouch for this target.
        bool isOther = takesOver || (isUsed && before!.Definition!.Target != backup.Target);
        IReadOnlyList<string> damaged = (await catalog.SettingOf(wanted.Name).ReadAsync(token)).DamagedPacks;
        List<string> broken = isOther ? await Verification.FindBrokenAsync(repository, damaged, token) : [];

        // A run in progress at the former address ends at its next save.
        bool isMoved = before?.Definition!.Target != backup.Target;
        await StoreAsync(
            backup,
            secrets with { Key = key.Identity },
            before?.Definition,
            state => (isOther ? Succeed(state, taken, backup).WithListing(listed).WithDamage(broken) : state) with
            {
                Running = isMoved || takesOver ? null : state.Running,
            },
            token);
        return before is null;
    }

    private static BackupException Refused(string message) => new(BackupFault.Refused, message);

    /// <summary>What no listing shows outlasts a take-over: damage, and the runs that have yet to arrive.</summary>
    private static BackupState Succeed(BackupState state, BackupState? taken, BackupDefinition backup)
    {
        if (taken is null)
        {
            return state;
        }

        var awaited = FindAwaited(state, taken, backup).ExceptBy(taken.Kept.Select(run => run.Run), run => run.Run);
        KeptRun[] kept = [.. taken.Kept.Concat(awaited).OrderBy(run => run.Run)];

        // After an early take-over, no number shows which late run is the former store's last. So all of them stay.
        var late = state.SparedUntil == default
            ? []
            : taken.Kept.ExceptBy(state.Kept.Select(run => run.Id).Concat(state.Announced), run => run.Id);
        KeptRun?[] inherited =
        [
            .. late,

            // If one of two runs with a number expired, a forget that was meant for it would delete the other.
            .. kept.Where(run => kept.Count(other => other.Run == run.Run) > 1),
            kept.LastOrDefault(),
            kept.LastOrDefault(run => run.Result == RunResult.Good),
            .. state.Kept.Where(run => run.IsInherited),
        ];
        BackupState next = taken with
        {
            Kept = [.. kept.Select(run => run with { IsInherited = inherited.Any(one => one?.Id == run.Id) })],
            LastRun = Math.Max(taken.LastRun, state.LastRun),
            DamagedPacks = state.DamagedPacks,
            LacksLock = state.LacksLock,
            CheckFailure = state.CheckFailure,
        };
        return next.WithDamage([.. state.Kept.Where(run => run.IsDamaged).Select(run => run.Id)]);
    }

    /// <summary>The backup's runs that the target lacks, unless another writer may have pruned them there.</summary>
    private static IEnumerable<KeptRun> FindAwaited(BackupState state, BackupState taken, BackupDefinition backup)
    {
        string[] listed = [.. taken.Kept.Select(run => run.Id)];
        bool mayBePruned = state.Definition?.Target == backup.Target && state.FindForeign(listed) is not null;
        return state.Definition?.Store != backup.Store
            ? []
            : (mayBePruned ? state : state.WithListing(listed)).Kept.Where(run => run.IsMissing);
    }

    private static async Task<string?> FindOwnerAsync(BackupRepository repository, CancellationToken token) =>
        await repository.FindOwnerAsync(token)
        ?? (await repository.ListIdsAsync(token) is [.., var newest]
            ? (await repository.ReadManifestAsync(newest, token)).Backup.Store
            : null);

    /// <summary>An unreadable manifest is kept as a damaged run, which only the operator deletes.</summary>
    private async Task<BackupState> AdoptAsync(BackupRepository repository, CancellationToken token)
    {
        IReadOnlyList<ListedBackup> listed = await repository.ListAsync(token);
        ListedBackup[] partial = [.. listed.Where(one => one.Summary is { IsPartial: true })];
        KeptRun[] kept =
        [
            .. listed.Except(partial).Select(one => one.Summary is { } summary
                ? KeptRun.Of(summary)
                : new KeptRun(one.Id, DateTimeOffset.UnixEpoch, 0, 0) { IsDamaged = true }),
        ];

        // The former owner may have begun the next run, and an arriving copy may lack any number of them.
        DateTimeOffset now = services.Time.GetUtcNow();
        long seen = Math.Max(listed is [.., var last] ? last.Run + 1 : 0, await repository.FindLastRunAsync(token));
        return new BackupState
        {
            LastRun = Math.Max(seen, BackupNames.RunAt(now)),
            Base = kept.LastOrDefault()?.Id,
            Kept = kept,
            Announced = [.. partial.Select(one => one.Id)],
            SparedUntil = now + SparedTime,
        };
    }

    /// <summary>A store has many addresses, so only the arrival of the marker shows that a bucket is its own.</summary>
    private async Task ClaimAsync(
        BackupRepository repository, TargetAddress address, string store, CancellationToken token)
    {
        string[] names = $"{repository.Target.Name}/{BackupNames.Marker}".Split('/', 5);
        bool wasHere = await IsHereAsync();
        await repository.ClaimAsync(store, token);
        if (!wasHere && await IsHereAsync())
        {
            await repository.Target.DeleteAsync(BackupNames.Marker, token);
            throw Refused($"{repository.Target.Name} is a bucket of this store itself. Back up to another store.");
        }

        async Task<bool> IsHereAsync() =>
            !address.IsFolder && await services.Metadata.FindBucketAsync(names[3], token) is { } bucket
            && (await services.Metadata.FindObjectAsync(bucket, new(Encoding.UTF8.GetBytes(names[4])), token)).Version
                is { IsDeleteMarker: false };
    }

    private async Task RequireFreeAsync(BackupDefinition wanted, string target, CancellationToken token)
    {
        NamedBackup[] others = [.. (await catalog.ListAsync(token)).Where(other => other.Name != wanted.Name)];
        if (Array.Find(others, other => other.State?.Definition!.Target == target) is { } twin)
        {
            throw Refused($"The backup {twin.Name} already uses {target}.");
        }

        if (others.Length >= BackupsMax)
        {
            throw Refused($"A store has at most {BackupsMax} backups.");
        }

        if (!wanted.WaivesHandles && (services.ServesHandles || others.Any(other => other.State?.HasHandles == true)))
        {
            throw Refused("A backup leaves out the blobs of the handle API. Accept that with --waive handles.");
        }
    }

    private async Task StoreAsync(
        BackupDefinition backup,
        BackupSecrets secrets,
        BackupDefinition? former,
        Func<BackupState, BackupState> change,
        CancellationToken token)
    {
        string json = JsonSerializer.Serialize(secrets, RunJson.Default.BackupSecrets);
        await catalog.Secrets.PutAsync(backup.Secret, json, token);
        try
        {
            await catalog.SettingOf(backup.Name).ChangeAsync(Change, token);
        }
        catch (BackupException)
        {
            await catalog.Secrets.DeleteAsync(backup.Secret, token);
            throw;
        }

        await (former is null ? Task.CompletedTask : catalog.Secrets.DeleteAsync(former.Secret, token));

        BackupState Change(BackupState state)
        {
            if (state.Definition?.Secret != former?.Secret && state.Definition?.Secret != backup.Secret)
            {
                throw Refused($"Another command has changed the backup {backup.Name} meanwhile. Repeat this one.");
            }

            return change(state) with { Definition = backup, Attempts = 0, Failure = null, HasHandles = false };
        }
    }
}
