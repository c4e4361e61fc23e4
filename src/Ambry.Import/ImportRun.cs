using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import;

/// <summary>
/// One run of an import: the plan, the settings, the versions, and a comparison. It resumes at its last checkpoint, and
/// every step since then may be repeated. Used once.
/// </summary>
internal sealed class ImportRun
{
    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>A cancelled job, or a process that ends, waits this long for each quota.</summary>
    private static readonly TimeSpan QuotaLimit = TimeSpan.FromSeconds(5);

    private static readonly ImportStage[] LastStages = [ImportStage.Copy, ImportStage.Compare, ImportStage.End];

    private readonly ImportServices _services;
    private readonly IImportSource _source;
    private readonly AccountSteps _accounts;
    private readonly IImportJob _job;
    private readonly BucketPasses _passes;
    private readonly BucketSetup _setup;
    private readonly ImportEnd _end;
    private ImportDefinition _import;
    private ImportProgress _progress;
    private ObjectKey _after;
    private (string Name, long ProblemsBefore)? _subject;
    private long _checkpointAt;
    private (long At, long Versions, long Bytes)? _began;

    public ImportRun(
        ImportServices services,
        ImportDefinition import,
        IImportSource source,
        IAccountImport accounts,
        IImportJob job,
        ImportProgress progress)
    {
        (_services, _import, _source, _job, _progress) = (services, import, source, job, progress);
        _accounts = new AccountSteps(services, source, accounts, job, progress.Options);
        _passes = new BucketPasses(services, import, source, job, progress.Options, AdvanceAsync);
        _setup = new BucketSetup(services, import, progress.Options);
        _end = new ImportEnd(services);
        _after = new ObjectKey(progress.After);
    }

    private ImportOptions Options => _progress.Options;

    private bool HasFallback => _import.Fallback != default;

    private string[] Names => [.. _progress.Buckets.Select(bucket => bucket.Name)];

    private bool IsClean => _job.CountOf(ImportCounters.Problems) == 0;

    /// <summary>Clients wait for the set-up of a fall-back, so it comes before the walk that counts.</summary>
    private ImportStage[] Stages =>
        Options.IsDryRun ? [ImportStage.Plan, ImportStage.Count, ImportStage.End]
        : HasFallback ? [ImportStage.Plan, ImportStage.SetUp, ImportStage.Count, .. LastStages]
        : [ImportStage.Plan, ImportStage.Count, ImportStage.SetUp, .. LastStages];

    /// <summary>Returns the last line of the report.</summary>
    /// <exception cref="IOException">The source or this store stayed unavailable.</exception>
    public async Task<string> RunAsync(CancellationToken token)
    {
        try
        {
            await RunStagesAsync(token);
        }
        finally
        {
            await SettleQuotasAsync();
        }

        string arrived = _job.CountOf(ImportCounters.Waived) > 0 ? "the rest has arrived"
            : _job.CountOf(ImportCounters.LeftOut) > 0 ? "everything has arrived, except what no import brings"
            : "everything has arrived";
        arrived += _job.DescribeRemarks();
        return Options.IsDryRun ? "nothing was changed"
            : _job.CountOf(ImportCounters.Unsearched) is > 0 and var doubts
                && doubts == _job.CountOf(ImportCounters.Problems)
                ? "every listed key has arrived, but the keys that MinIO hides could not be checked; "
                    + "allow the search or add --waive hidden-keys, and start it again"
            : !IsClean ? "not everything has arrived; mend the problems, and start it again"
            : _import.Unsettled is [var other, ..] ? $"these buckets have arrived; {other} needs another run"
            : HasFallback && _source.Own is not null ? $"{arrived}; the fall-back ends by itself"
            : HasFallback ? $"{arrived}; end the fall-back with 'ambryctl import finish {_import.Name}'"
            : arrived;
    }

    private async Task RunStagesAsync(CancellationToken token)
    {
        if (_progress.Stage is ImportStage.Copy or ImportStage.Compare)
        {
            // The process put the quotas back when it stopped.
            await _passes.RetryAsync(LiftQuotasAsync, token);
        }

        ImportStage[] stages = Stages;
        for (int at = Array.IndexOf(stages, _progress.Stage); stages[at] != ImportStage.End; at++)
        {
            await RunStageAsync(token);
            (_progress, _after) = (_progress with { Stage = stages[at + 1], Bucket = 0 }, default);
            await CheckpointAsync();
        }

        await _passes.RetryAsync(EndAsync, token);
    }

    /// <summary>However the run ends, each lifted quota is put back or named.</summary>
    private async Task SettleQuotasAsync()
    {
        if (Options.IsDryRun)
        {
            return;
        }

        using var limit = new CancellationTokenSource(QuotaLimit, _services.Time);
        Queue<string>? lifted = null;
        string why = "the fall-back must be able to copy what is missing";
        try
        {
            lifted = new Queue<string>(await _services.Ledgers.ListLiftedAsync(_import, limit.Token));
            while (!HasFallback && lifted.TryPeek(out string? name))
            {
                limit.CancelAfter(QuotaLimit);
                await _accounts.RestoreQuotaAsync(_import, name, limit.Token);
                _job.Note($"{lifted.Dequeue()}: its quota of an earlier run applies again");
            }
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            why = fault.Message;
        }

        if (lifted is not { Count: 0 })
        {
            _job.Tally(
                ImportCounters.Widened,
                lifted is null ? $"imported quotas may still be lifted: {why}"
                    : $"the quotas of {string.Join(", ", lifted)} stay lifted: {why}");
        }
    }

    private Task RunStageAsync(CancellationToken token) => _progress.Stage switch
    {
        ImportStage.Plan => PlanAsync(token),
        ImportStage.SetUp => SetUpAsync(token),
        ImportStage.Count => CountAsync(token),
        ImportStage.Copy => CopyAsync(token),
        _ => WalkAsync(CompareAsync, token),
    };

    private async Task CopyAsync(CancellationToken token)
    {
        if (_source.Own is not null)
        {
            await _passes.RetryAsync(stop => _passes.Survey.AwaitRoomAsync(Names, stop), token);
        }

        await WalkAsync((bucket, stop) => _passes.CopyAsync(bucket, _after, stop), token);
    }

    private async Task CompareAsync(SourceBucket bucket, CancellationToken token)
    {
        if (!_progress.IsProbed)
        {
            SourceSettings settings = await _source.ReadSettingsAsync(bucket.Name, token);
            await _setup.PlanAsync(settings, _job, token);
            bucket = settings.Bucket;
        }

        await _passes.CompareAsync(bucket, _after, repairs: true, token);
    }

    private async Task PlanAsync(CancellationToken token)
    {
        _job.Count(ImportCounters.Problems, 0);
        _job.Count(ImportCounters.Copied, 0);
        _progress = _progress with { Troubled = [] };
        (_source as DriveSource)?.Layout.Notes.ForEach(line => _job.Note(line));
        List<SourceBucket> admitted = [];
        foreach (string name in Options.Buckets)
        {
            await GoOnAsync(name, PlanOneAsync, token);

            async Task PlanOneAsync(CancellationToken stop)
            {
                SourceSettings settings = await _source.ReadSettingsAsync(name, stop);

                // Clients expect each bucket of the server's own drives, also one that cannot be listed.
                if (_source.Own is null)
                {
                    await _source.ListAsync(settings.Bucket, new SourceQuery(FirstPage: 1), stop).AnyAsync(stop);
                }

                admitted.AddRange(await _setup.PlanAsync(settings, _job, stop) ? [settings.Bucket] : []);
            }
        }

        _progress = _progress with { Buckets = admitted, IsProbed = true };
        await GoOnAsync("the buckets", NoteOtherBucketsAsync, token);
        if (Options.IsDryRun)
        {
            await ImportUsersAsync(token);
        }
    }

    /// <summary>A bucket that the source has deleted stays, because its move may be the reason.</summary>
    private async Task NoteOtherBucketsAsync(CancellationToken token)
    {
        if (_progress.IsSuccessor)
        {
            _job.Tally(
                ImportCounters.Kept,
                "the source has none of the buckets that an earlier import saw under this address or name, "
                + "so the users, settings and objects of that import do not follow it");
        }

        if (!Options.HasAllBuckets || _import.Into is not null)
        {
            return;
        }

        foreach (string name in _source is FolderSource folder ? await folder.ListBesideBucketsAsync(token) : [])
        {
            _job.Tally(ImportCounters.LeftOut, $"{name}: it is hidden, or belongs to the file system");
        }

        foreach (string name in _progress.Complete)
        {
            _job.Note($"{name}: its import has ended; --bucket imports it again");
        }

        string[] deleted = _import.Name == OwnDrives.Name ? await DriveState.ListDeletedAsync(_services, token) : [];
        foreach (string name in deleted)
        {
            _job.Tally(ImportCounters.LeftOut, $"{name}: it was deleted here; only --bucket imports it again");
        }

        foreach ((BucketRecord bucket, BucketLedger ledger) in await _services.Ledgers.ListAsync(token))
        {
            if (!ledger.Origins.Contains(_import.Origin) || Options.Buckets.Contains(bucket.Name)
                || _progress.Complete.Contains(bucket.Name))
            {
                continue;
            }

            string line = $"{bucket.Name}: the source no longer shows it; it stays here with its objects and settings";
            if (Options.Removes || bucket.HasSetting(BucketSettingNames.Policy))
            {
                _job.Differ(Waivers.LocalChanges, line);
            }
            else
            {
                _job.Tally(ImportCounters.Kept, line);
            }
        }
    }

    private async Task CountAsync(CancellationToken token)
    {
        if (_progress.Bucket == 0 && _after.Span.IsEmpty)
        {
            await _passes.Survey.BeginAsync(token);
        }

        await WalkAsync((bucket, stop) => _passes.CountAsync(bucket, _after, stop), token);
        _job.Note($"{_progress.Buckets.Count} buckets have {_job.CountOf(ImportCounters.Versions)} versions "
            + $"with {_job.CountOf(ImportCounters.Bytes)} bytes");
        if (_job.CountOf(ImportCounters.Hidden) is > 0 and var hidden)
        {
            _job.Note($"MinIO does not list {hidden} of them, such as a/b below the key a; they are imported too");
        }

        if (_job.CountOf(ImportCounters.Archived) is > 0 and var archived)
        {
            _job.Note($"{archived} versions are archived, and arrive only if they are restored at the source");
        }

        if (_source.Own is not null)
        {
            await _passes.RetryAsync(async stop => (await _passes.Survey.JudgeAsync(Names, stop)).Report(_job), token);
        }
    }

    private async Task SetUpAsync(CancellationToken token)
    {
        // The import knows its buckets first, so that ending it always releases them.
        List<SourceBucket> ready = [];
        await ChangeAsync(
            import => import with { Buckets = [.. _progress.Buckets.UnionBy(import.Buckets, one => one.Name)] }, token);
        foreach (SourceBucket bucket in _progress.Buckets)
        {
            await GoOnAsync(bucket.Name, SetUpOneAsync, token);

            // After a crash, this stage may run again although clients have been served since.
            async Task SetUpOneAsync(CancellationToken stop) => ready.AddRange(
                !(Options.HasAllBuckets && await _end.WasDeletedAsync(_import, bucket.Name, stop))
                && await _setup.ApplyAsync(await _source.ReadSettingsAsync(bucket.Name, stop), _job, stop)
                    ? [bucket]
                    : []);
        }

        _progress = _progress with { Buckets = ready };
        await _passes.RetryAsync(LiftQuotasAsync, token);
        if (await ImportUsersAsync(token))
        {
            await ChangeAsync(import => import with { HasUsers = HasFallback }, token);
        }

        if (HasFallback)
        {
            await StartFallbackAsync(token);
        }
    }

    /// <summary>The quota of an earlier run would refuse what the source has taken since. The end renews it.</summary>
    private async Task LiftQuotasAsync(CancellationToken token)
    {
        foreach (string name in Names)
        {
            await _accounts.LiftQuotaAsync(_import, name, token);
        }
    }

    private async Task StartFallbackAsync(CancellationToken token)
    {
        foreach (SourceBucket bucket in _progress.Buckets)
        {
            byte[] id = _import.Released.GetValueOrDefault(bucket.Name, _import.Fallback).ToByteArray(bigEndian: true);
            await _passes.RetryAsync(
                stop => _setup.SetAsync(bucket.Name, BucketSettingNames.Fallback, id, stop), token);
        }

        // A server on MinIO's drives is the only gateway, and its clients wait for this.
        await Task.Delay(_source.Own is null ? _services.CacheAge : TimeSpan.Zero, _services.Time, token);
        _job.Count(ImportCounters.Fallback, IsClean ? 1 : 0);
        _job.Note($"{_progress.Buckets.Count} buckets fall back to the source; "
            + (IsClean ? "their clients can switch now" : "weigh the problems before their clients switch"));
    }

    /// <summary>Returns whether all users have arrived.</summary>
    private async Task<bool> ImportUsersAsync(CancellationToken token)
    {
        bool hasAll = false;
        if (Options.Users)
        {
            await GoOnAsync(
                ImportDefinition.Users,
                async stop => hasAll = await _accounts.ImportUsersAsync(_import, Names, stop),
                token);
        }

        return hasAll;
    }

    private async Task EndAsync(CancellationToken token)
    {
        if (_job.CountOf(ImportCounters.Extra) is > 0 and var extra)
        {
            _job.Note($"{extra} imported versions are no longer at the source; --remove removes them here");
        }

        if (Options.IsDryRun)
        {
            await GoOnAsync("the quotas", stop => _accounts.ImportQuotasAsync(_import, Names, stop), token);
            return;
        }

        string[] clean = await ImportQuotasAsync(token);
        _job.Count(ImportCounters.SecondsLeft, 0);
        await ChangeAsync(import => import with { IsIdle = true }, token);
        await (IsClean ? SettleAllAsync(token) : SettleSomeAsync(clean, token));
    }

    /// <summary>Returns the buckets without a problem.</summary>
    private async Task<string[]> ImportQuotasAsync(CancellationToken token)
    {
        var troubled = IsClean ? [] : _progress.Troubled ?? Names;

        // A bucket may be above its quota at the source, and a fall-back must be able to copy what is missing.
        string[] due = await Names.Except(HasFallback ? troubled : []).ToAsyncEnumerable()
            .Where(async (name, stop) => !await _end.WasDeletedAsync(_import, name, stop)).ToArrayAsync(token);
        if (HasFallback && _progress.Buckets.Any(bucket => bucket.IsMinio && troubled.Contains(bucket.Name)))
        {
            _job.Note("a bucket with a problem gets its quota from a later run, or from 'import finish --force'");
        }

        string[] set = [];
        await GoOnAsync(
            "the quotas", async stop => set = await _accounts.SettleQuotasAsync(_import, due, stop), token);
        return [.. set.Except(troubled)];
    }

    private async Task SettleAllAsync(CancellationToken token)
    {
        // A bucket that was never set up, or the users, are given up by a run that leaves them out.
        // So is one that is gone from the server's own drives, because no run can name it.
        string[] left = [.. _import.Unsettled.Except([.. Options.ListSubjects(), ImportDefinition.Rest])];
        string[] givenUp = _import.Name == OwnDrives.Name && Options.HasAllBuckets
            ? left
            : [.. left.Except(_import.Buckets.Select(bucket => bucket.Name))];
        Array.ForEach(givenUp, subject => _job.Note($"{subject}: left out, after a run with problems"));
        await ChangeAsync(import => import with { Unsettled = [.. left.Except(givenUp)] }, token);
        if (!HasFallback)
        {
            await _end.ReleaseAsync(_import, Names, token);
        }
    }

    /// <summary>A problem holds only its own bucket. The operator ends the fall-back to another server.</summary>
    private async Task SettleSomeAsync(string[] clean, CancellationToken token)
    {
        await ChangeAsync(
            old => old with { Unsettled = [.. old.Unsettled.Except(clean).DefaultIfEmpty(ImportDefinition.Rest)] },
            token);
        if (clean is not [] && HasFallback && _source is DriveSource { Own: not null } drives)
        {
            await drives.AwaitQuietAsync(_services.Time, token);
        }

        if (!HasFallback || _source.Own is not null)
        {
            await _end.ReleaseEarlyAsync(_import, clean, _job, token);
        }
    }

    private Task ChangeAsync(Func<ImportDefinition, ImportDefinition> change, CancellationToken token) =>
        _passes.RetryAsync(
            async stop => _import = (await _services.Catalog.ChangeAsync(
                _import.Name,
                import => change(import ?? throw new InvalidOperationException("the import was ended")),
                stop))!,
            token);

    private async Task WalkAsync(Func<SourceBucket, CancellationToken, Task> walk, CancellationToken token)
    {
        while (_progress.Bucket < _progress.Buckets.Count)
        {
            SourceBucket bucket = _progress.Buckets[_progress.Bucket];
            await GoOnAsync(bucket.Name, stop => WalkOneAsync(bucket, stop), token);
            (_progress, _after) = (_progress with { Bucket = _progress.Bucket + 1 }, default);
        }

        async Task WalkOneAsync(SourceBucket bucket, CancellationToken stop)
        {
            if (Options.IsDryRun || !await _end.WasDeletedAsync(_import, bucket.Name, stop))
            {
                await walk(bucket, stop);
            }
        }
    }

    /// <summary>Runs a step. If the source refuses it, that is a problem, and the run goes on.</summary>
    private async Task GoOnAsync(string name, Func<CancellationToken, Task> step, CancellationToken token)
    {
        _subject = (name, _job.CountOf(ImportCounters.Problems));
        try
        {
            await _passes.RetryAsync(step, token);
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            _job.Fail($"{name}: {fault.Message}");
        }

        NoteTrouble();
        _subject = null;
    }

    private void NoteTrouble()
    {
        if (_subject is var (name, before) && _job.CountOf(ImportCounters.Problems) > before)
        {
            _progress = _progress with { Troubled = _progress.Troubled?.Union([name]).ToList() };
        }
    }

    private async Task AdvanceAsync(ObjectKey key)
    {
        _after = key;
        if (_services.Time.GetElapsedTime(_checkpointAt) >= CheckpointPeriod)
        {
            Estimate();
            await CheckpointAsync();
        }
    }

    private ValueTask CheckpointAsync()
    {
        NoteTrouble();
        _checkpointAt = _services.Time.GetTimestamp();
        return _job.CheckpointAsync(_progress with { After = _after.Bytes.ToArray() });
    }

    /// <summary>The time left of the copy, at its rate so far. A version costs about as much as 256 KiB.</summary>
    private void Estimate()
    {
        const double VersionBytes = 256 * 1024;
        if (_progress.Stage != ImportStage.Copy)
        {
            return;
        }

        (long versions, long bytes) =
            (_job.CountOf(ImportCounters.VersionsDone), _job.CountOf(ImportCounters.BytesDone));
        var began = _began ??= (_services.Time.GetTimestamp(), versions, bytes);
        double weight = Options.BytesPerSecond > 0 ? 1 : VersionBytes;
        double done = ((versions - began.Versions) * weight) + bytes - began.Bytes;
        double left =
            ((_job.CountOf(ImportCounters.Versions) - versions) * weight) + _job.CountOf(ImportCounters.Bytes) - bytes;
        if (done > 0)
        {
            double seconds = _services.Time.GetElapsedTime(began.At).TotalSeconds;
            _job.Count(ImportCounters.SecondsLeft, (long)Math.Ceiling(Math.Max(left, 0) / done * seconds));
        }
    }
}
