using System.Text;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Settings;
using Ambry.Gateway.Undo;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Backup.Restore;

/// <summary>
/// One run of a restore: the settings and buckets, and then one walk over the versions. A backup never changes, so no
/// comparison follows. It resumes at its last checkpoint, and every step since then may be repeated. Used once.
/// </summary>
internal sealed class RestoreRun(
    ImportServices services, SecretSeal seal, BackupSource source, ImportDefinition import, IImportJob job)
{
    public const string Restored = "versions restored";
    public const string RestoredBytes = "bytes restored";
    public const string Present = "versions present";
    public const string NotRestored = "versions not restored";

    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromMilliseconds(500);

    private readonly RestoreScope _scope = import.Restore!;
    private readonly StateInstaller _installer = new(services.Metadata, seal, services.Time, source.State);
    private readonly Destinations _destinations = new(services, source.State);
    private readonly Patience _patience = new(services, job);
    private readonly HashSet<string> _judgedPacks = [];
    private ImportProgress _progress = null!;
    private long _checkpointAt;
    private PackSurvey? _survey;

    /// <summary>Told of the damage that the run meets; null if nobody is.</summary>
    public BackupCatalog? OwnBackups { get; init; }

    private bool IsWhole => _scope.Bucket is null;

    private bool IsDryRun => _progress.Options.IsDryRun;

    private bool IsClean => job.CountOf(ImportCounters.Problems) == 0;

    private ObjectKey Prefix => new(Encoding.UTF8.GetBytes(_scope.Prefix));

    private IReadOnlyList<SavedBucket> Buckets => IsWhole
        ? source.State.Buckets
        : [.. source.State.Buckets.Where(bucket => bucket.Name == _scope.Bucket)];

    /// <summary>Returns the last line of the report.</summary>
    public async Task<string> RunAsync(ImportProgress progress, CancellationToken token)
    {
        _progress = progress;
        if (_progress.Stage == ImportStage.Plan)
        {
            Describe();
            await (IsDryRun ? Task.CompletedTask : _patience.RepeatAsync(SetUpAsync, token));
            await (IsDryRun || import.Fallback == default ? Task.CompletedTask : AnnounceFallbackAsync(token));
            await SurveyAsync(isProof: IsDryRun, token);
            await CheckpointAsync(_progress with { Stage = ImportStage.Copy }, token);
        }

        for (IReadOnlyList<SavedBucket> all = Buckets; _progress.Bucket < all.Count;)
        {
            await GoOnAsync(all[_progress.Bucket], WalkAsync, token);
            await CheckpointAsync(_progress with { Bucket = _progress.Bucket + 1, After = [] }, token);
        }

        if (IsClean && !IsWhole && job.CountOf(ImportCounters.VersionsDone) == 0 && _scope.Prefix is not "")
        {
            job.Fail($"the backup has no key of {_scope.Bucket} that begins with '{_scope.Prefix}'");
        }

        job.Count(ImportCounters.Versions, job.CountOf(ImportCounters.VersionsDone));
        await (IsDryRun ? Task.CompletedTask : _patience.RepeatAsync(EndAsync, token));
        return Conclude();
    }

    /// <summary>Installs the settings and creates the buckets.</summary>
    public async Task SetUpAsync(CancellationToken token)
    {
        // A second installation would bring back the users and keys that were removed since the first.
        if (IsWhole && await services.Catalog.FindAsync(import.Name, token) is { HasUsers: false })
        {
            await _installer.InstallSettingsAsync(token);
            await ChangeAsync(now => now with { HasUsers = true }, token);
        }

        foreach (SavedBucket bucket in Buckets)
        {
            await GoOnAsync(bucket, IsWhole ? CreateAsync : PrepareAsync, token);
        }
    }

    private string Conclude()
    {
        string amount = $"{job.CountOf(Restored)} versions with {job.CountOf(RestoredBytes)} bytes";
        string next = $"'ambryctl import finish {import.Name}'";
        return IsDryRun ? $"nothing was changed; {amount} would be restored"
            : !IsClean ? $"not everything is restored; {amount} are"
                + (IsWhole ? $"; mend the problems and start it again, or give them up with {next} and --force" : "")
            : $"everything is restored: {amount}"
                + (job.CountOf(Present) is > 0 and var present ? $"; {present} more were here already" : "")
                + (job.CountOf(ImportCounters.Kept) > 0 ? "; the changes of clients stay" : "")
                + (IsWhole ? $"; repeat later revocations, and then run {next}" : "");
    }

    /// <summary>Reports which backup it is, and how it falls short.</summary>
    public void Describe()
    {
        var backup = source.Manifest.Backup;
        job.Count(ImportCounters.Problems, job.CountOf(ImportCounters.Problems));
        job.Count(
            ImportCounters.Versions,
            IsWhole ? backup.Versions : source.Reader.PagesOf(_scope.Bucket!, Prefix).Sum(page => (long)page.Rows));
        if (IsWhole)
        {
            job.Count(ImportCounters.Bytes, backup.StoredBytes);
        }

        job.Note($"the backup {backup.Id} shows the store at {backup.Moment:u}"
            + (backup.Marks.IsInexact ? ", and some keys at a later moment" : ""));
        if (backup.Marks.IsIncomplete)
        {
            job.Fail("the backup is incomplete, so it may lack what you ask for; --at chooses an earlier one");
        }

        foreach (string note in backup.Marks.Notes)
        {
            job.Note($"the backup says: {note}");
        }
    }

    /// <summary>Lists the target's files, and warns of a later run without a manifest.</summary>
    /// <param name="isProof">Whether the result rests on the listing, as no content or only some is read.</param>
    public async Task<PackSurvey> SurveyAsync(bool isProof, CancellationToken token)
    {
        TimeSpan limit = isProof ? Timeout.InfiniteTimeSpan : PackSurvey.QuickLimit;
        _survey = await source.SurveyAsync(limit, services.Time, token);
        if (isProof && _survey.HasFailed)
        {
            job.Fail(_survey.Warning!);
        }
        else if (_survey.Warning is { } warning)
        {
            job.Note(warning);
        }

        return _survey;
    }

    private async Task AnnounceFallbackAsync(CancellationToken token)
    {
        await Task.Delay(services.CacheAge, services.Time, token);
        job.Count(ImportCounters.Fallback, IsClean ? 1 : 0);
        job.Conclude($"{Buckets.Count} buckets fall back to the backup; "
            + (IsClean ? "their clients can connect now" : "weigh the problems before their clients connect"));
    }

    /// <summary>One command creates it with its policy and its marks, so it is never open, and never empty.</summary>
    private async Task CreateAsync(SavedBucket saved, CancellationToken token)
    {
        var settings = saved.ToRecord().Settings;
        settings = Destinations.WithMarks(
                settings.RemoveRange(settings.Keys.Where(name => SettingTable.FindOfBucket(name) != SettingUse.Saved)))
            .SetItem(BucketSettingNames.Import, Encoding.UTF8.GetBytes(import.Name));
        byte[] fallback = import.Fallback.ToByteArray(bigEndian: true);
        var seed = new BucketSeed(saved.Name, saved.Creator, saved.Region, ShardCount: 0, saved.CreatedAt)
        {
            Settings = import.Fallback == default ? settings : settings.SetItem(BucketSettingNames.Fallback, fallback),
        };
        BucketResult created = await services.Metadata.CreateBucketAsync(seed, token);
        Destinations.RequireCreated(saved.Name, created.Error);
        if (created.Bucket is { } here && BucketSetup.ImportOf(here) == import.Name
            && BucketSetup.FallbackOf(here) != import.Fallback)
        {
            (await services.Store.SetBucketSettingAsync(here.Ref, BucketSettingNames.Fallback, fallback, token))
                .Require();
        }
    }

    private async Task PrepareAsync(SavedBucket saved, CancellationToken token)
    {
        string name = _scope.To ?? saved.Name;
        DestinationKind kind = await _destinations.JudgeAsync(saved, name, token);
        BucketRecord here = await _destinations.PrepareAsync(saved, name, kind, token);
        if (kind == DestinationKind.Closed)
        {
            job.Conclude($"{name}: only the root's own keys can read it, until you delete its policy; "
                + "its versions have no ACLs");
        }
        else if (kind == DestinationKind.Returning)
        {
            if (saved.Quota != default)
            {
                await services.Metadata.Quotas.SetAsync(here, saved.Quota, token);
            }

            job.Conclude($"{name}: it returns with its former settings, but without replication and events");
            BucketRecord then = saved.ToRecord();
            then = then with { Settings = then.Settings.Remove(BucketSettingNames.Replication) };
            RestoredSettings.ListInactive(then).ToList().ForEach(line => job.Conclude($"{name}: {line}"));
        }
        else if (here.HasSetting(BucketSettingNames.Lifecycle))
        {
            job.Conclude($"{name}: its lifecycle rules count from the former dates, and may expire restored versions");
        }
    }

    private async Task WalkAsync(SavedBucket saved, CancellationToken token)
    {
        string name = _scope.To ?? saved.Name;
        bool isClosed = !IsWhole && await _destinations.JudgeAsync(saved, name, token) == DestinationKind.Closed;
        BucketRecord? here = await services.Metadata.Control.ReadBucketAsync(name, token);
        if (!IsDryRun && (here is null || !here.HasSetting(BucketSettingNames.Imported)
            || (IsWhole && BucketSetup.ImportOf(here) != import.Name)))
        {
            throw SourceException.Refused("the bucket here is missing, or is not the one that the restore has made");
        }

        if (IsDryRun && !IsWhole && here is null)
        {
            job.Conclude($"{name}: it would be created "
                + (isClosed ? "for the root's own keys alone" : "with its former settings"));
        }

        var bucket = new BucketRestore(services, _patience, source, here)
        {
            IsNew = IsWhole,
            IsClosed = isClosed,
            IsDryRun = IsDryRun,
            Survey = _survey,
        };
        bool addsKeys = IsWhole || _scope.WithKeys;
        var keys = new MasterKeyCheck(
            new KmsKeyStore(services.Metadata.Settings, seal, services.Time),
            source.State,
            addsKeys && !IsDryRun ? _installer : null);
        using var walk = new BucketWalk(bucket, saved.Name, keys, hasKeys: addsKeys && IsDryRun);
        await walk.RunAsync(
            Prefix, new ObjectKey(_progress.After), (key, damage) => ReportAsync(name, key, damage, token), token);
    }

    /// <summary>The counters advance with the position, so a resumed walk counts nothing twice.</summary>
    private async Task ReportAsync(string bucket, KeyRestore? key, string? damage, CancellationToken token)
    {
        if (damage is not null)
        {
            job.Fail($"{bucket}/{damage}");
        }

        if (key is null)
        {
            return;
        }

        job.Add(ImportCounters.VersionsDone, key.Versions);
        job.Add(ImportCounters.BytesDone, key.Bytes);
        job.Add(Restored, key.Restored);
        job.Add(RestoredBytes, key.RestoredBytes);
        job.Add(Present, key.Present);
        job.Add(NotRestored, key.Versions - key.Restored - key.Present - key.Kept);
        key.Problems.ForEach(line => job.Fail($"{bucket}/{line}"));
        if (key.Kept > 0)
        {
            job.Tally(ImportCounters.Kept, $"{bucket}/{key.Key}: a client has changed it since the restore began");
        }

        _progress = _progress with { After = key.Key.Bytes.ToArray() };
        if (services.Time.GetElapsedTime(_checkpointAt) >= CheckpointPeriod)
        {
            await CheckpointAsync(_progress, token);
        }
    }

    /// <summary>Runs a step. If it is refused, that is a problem, and the other buckets go on.</summary>
    private async Task GoOnAsync(
        SavedBucket bucket, Func<SavedBucket, CancellationToken, Task> step, CancellationToken token)
    {
        try
        {
            await _patience.RepeatAsync(stop => step(bucket, stop), token);
        }
        catch (IOException fault) when (fault is SourceException or StoreException { Error: ObjectError.NoSuchBucket })
        {
            job.Fail($"{_scope.To ?? bucket.Name}: {fault.Message}");
        }
    }

    private async Task CheckpointAsync(ImportProgress progress, CancellationToken token)
    {
        (_progress, _checkpointAt) = (progress, services.Time.GetTimestamp());
        if (!IsDryRun)
        {
            // A resumed run does not meet these packs again.
            string[] packs = [.. source.Reader.DamagedPacks.Where(_judgedPacks.Add)];
            if (packs.Length > 0 && OwnBackups is { } own)
            {
                await _patience.RepeatAsync(stop => RecordDamageAsync(own, packs, stop), token);
            }

            await job.CheckpointAsync(progress);
            await _patience.RepeatAsync(
                async stop => RequireOwn(await services.Catalog.FindAsync(import.Name, stop)), token);
        }
    }

    private async Task RecordDamageAsync(BackupCatalog own, string[] packs, CancellationToken token)
    {
        if (await source.HasManifestAsync(token))
        {
            await own.RecordDamageAsync(import.From, _scope.Manifest, packs, token);
        }
    }

    /// <summary>A part of a backup holds nothing back, so it ends with its job.</summary>
    private Task EndAsync(CancellationToken token) => services.Catalog.ChangeAsync(
        import.Name,
        now => IsWhole ? RequireOwn(now) with { IsIdle = true, Unsettled = IsClean ? [] : [ImportDefinition.Rest] }
            : now?.Start == import.Start ? null
            : now,
        token);

    private Task ChangeAsync(Func<ImportDefinition, ImportDefinition> change, CancellationToken token) =>
        services.Catalog.ChangeAsync(import.Name, now => change(RequireOwn(now)), token);

    private ImportDefinition RequireOwn(ImportDefinition? now) =>
        now is { IsEnding: false } && now.Start == import.Start
            ? now
            : throw new InvalidOperationException("the restore was ended, or started again at another gateway");
}
