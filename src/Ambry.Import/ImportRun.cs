using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>
/// One run of an import: the plan, the settings, the versions, and a comparison. It resumes at its last checkpoint, and
/// every step since then may be repeated. Used once.
/// </summary>
internal sealed class ImportRun
{
    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromMilliseconds(500);

    private static readonly ImportStage[] LastStages = [ImportStage.Copy, ImportStage.Compare, ImportStage.End];

    private readonly ImportServices _services;
    private readonly IImportSource _source;
    private readonly IAccountImport _accounts;
    private readonly IImportJob _job;
    private readonly BucketPasses _passes;
    private readonly BucketSetup _setup;
    private ImportDefinition _import;
    private ImportProgress _progress;
    private ObjectKey _after;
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
        (_services, _import, _source, _accounts, _job, _progress) = (services, import, source, accounts, job, progress);
        _passes = new BucketPasses(services, import.Name, source, job, progress.Options, AdvanceAsync);
        _setup = new BucketSetup(services, import.Name);
        _after = new ObjectKey(progress.After);
    }

    private ImportOptions Options => _progress.Options;

    private bool HasFallback => _import.Fallback != default;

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
        ImportStage[] stages = Stages;
        for (int at = Array.IndexOf(stages, _progress.Stage); stages[at] != ImportStage.End; at++)
        {
            await RunStageAsync(token);
            (_progress, _after) = (_progress with { Stage = stages[at + 1], Bucket = 0 }, default);
            await CheckpointAsync();
        }

        await _passes.RetryAsync(EndAsync, token);
        return Options.IsDryRun ? "nothing was changed"
            : !IsClean ? "not everything has arrived; mend the problems, and start it again"
            : _import.Unsettled is [var other, ..] ? $"these buckets have arrived; {other} needs another run"
            : HasFallback ? $"everything has arrived; end the fall-back with 'ambryctl import finish {_import.Name}'"
            : "everything has arrived";
    }

    private Task RunStageAsync(CancellationToken token) => _progress.Stage switch
    {
        ImportStage.Plan => PlanAsync(token),
        ImportStage.SetUp => SetUpAsync(token),
        ImportStage.Count => CountAsync(token),
        ImportStage.Copy => WalkAsync((bucket, stop) => _passes.CopyAsync(bucket, _after, stop), token),
        _ => WalkAsync((bucket, stop) => _passes.CompareAsync(_import, bucket, _after, repairs: true, stop), token),
    };

    private async Task PlanAsync(CancellationToken token)
    {
        _job.Count(ImportCounters.Problems, 0);
        _job.Count(ImportCounters.Copied, 0);
        List<SourceBucket> admitted = [];
        bool isMinio = false;
        foreach (string name in Options.Buckets)
        {
            await GoOnAsync(name, PlanOneAsync, token);

            async Task PlanOneAsync(CancellationToken stop)
            {
                SourceSettings settings = await _source.ReadSettingsAsync(name, stop);
                _ = await _source.ListAsync(settings.Bucket, new SourceQuery(FirstPage: 1), stop).AnyAsync(stop);
                isMinio |= settings.IsMinio;
                admitted.AddRange(await _setup.PlanAsync(settings, _job, stop) ? [settings.Bucket] : []);
            }
        }

        if (isMinio)
        {
            _job.Note("MinIO does not list a key such as a/b while the key a has a version, so that is not imported");
        }

        _progress = _progress with { Buckets = admitted };
        await (Options.IsDryRun ? ImportUsersAsync(token) : Task.CompletedTask);
    }

    private async Task CountAsync(CancellationToken token)
    {
        await WalkAsync((bucket, stop) => _passes.CountAsync(bucket, _after, stop), token);
        _job.Note($"{_progress.Buckets.Count} buckets have {_job.CountOf(ImportCounters.Versions)} versions "
            + $"with {_job.CountOf(ImportCounters.Bytes)} bytes");
        if (_job.CountOf(ImportCounters.Archived) is > 0 and var archived)
        {
            _job.Note($"{archived} versions are archived, and arrive only if they are restored at the source");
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

            async Task SetUpOneAsync(CancellationToken stop) => ready.AddRange(
                await _setup.ApplyAsync(await _source.ReadSettingsAsync(bucket.Name, stop), _job, stop)
                    ? [bucket]
                    : []);
        }

        _progress = _progress with { Buckets = ready };
        if (!(HasFallback && _import.HasUsers) && await ImportUsersAsync(token))
        {
            await ChangeAsync(import => import with { HasUsers = HasFallback }, token);
        }

        if (HasFallback)
        {
            await StartFallbackAsync(token);
        }
    }

    private async Task StartFallbackAsync(CancellationToken token)
    {
        byte[] id = _import.Fallback.ToByteArray(bigEndian: true);
        foreach (SourceBucket bucket in _progress.Buckets)
        {
            await _passes.RetryAsync(
                stop => _setup.SetAsync(bucket.Name, BucketSettingNames.Fallback, id, stop), token);
        }

        await Task.Delay(_services.CacheAge, _services.Time, token);
        _job.Count(ImportCounters.Fallback, IsClean ? 1 : 0);
        _job.Note($"{_progress.Buckets.Count} buckets fall back to the source; "
            + (IsClean ? "their clients can switch now" : "weigh the problems before their clients switch"));
    }

    /// <summary>Returns whether all users have arrived.</summary>
    private async Task<bool> ImportUsersAsync(CancellationToken token)
    {
        if (!Options.Users)
        {
            return false;
        }

        long before = _job.CountOf(ImportCounters.Problems);
        bool isShown = false;
        await _services.UsersGate.WaitAsync(token);
        try
        {
            await CallAdminAsync(
                "users",
                async (s3, stop) => isShown = await _accounts.ImportUsersAsync(s3, _job, Options.IsDryRun, stop),
                token);
        }
        finally
        {
            _services.UsersGate.Release();
        }

        return isShown && _job.CountOf(ImportCounters.Problems) == before;
    }

    private Task CallAdminAsync(
        string subject, Func<S3Client, CancellationToken, Task> call, CancellationToken token) =>
        _source is S3Source s3 && _progress.Buckets is [var any, ..]
            ? GoOnAsync(subject, stop => s3.Calls.RunLongAsync(any.Name, call, stop), token)
            : Task.CompletedTask;

    private async Task EndAsync(CancellationToken token)
    {
        if (_job.CountOf(ImportCounters.Extra) is > 0 and var extra)
        {
            _job.Note($"{extra} imported versions are no longer at the source; --remove removes them here");
        }

        // A bucket may be above its quota at the source, so the quotas wait until nothing is missing.
        string[] names = [.. _progress.Buckets.Select(bucket => bucket.Name)];
        if (Options.IsDryRun || IsClean)
        {
            await CallAdminAsync(
                "quotas", (s3, stop) => _accounts.ImportQuotasAsync(s3, names, _job, Options.IsDryRun, stop), token);
        }

        if (Options.IsDryRun)
        {
            return;
        }

        _job.Count(ImportCounters.SecondsLeft, 0);
        await ChangeAsync(import => import with { IsIdle = true }, token);
        if (IsClean)
        {
            // A bucket that was never set up, or the users, are given up by a run that leaves them out.
            string[] left = [.. _import.Unsettled.Except(Options.ListSubjects())];
            string[] givenUp = [.. left.Except(_import.Buckets.Select(bucket => bucket.Name))];
            Array.ForEach(givenUp, subject => _job.Note($"{subject}: left out, after a run with problems"));
            await ChangeAsync(import => import with { Unsettled = [.. left.Except(givenUp)] }, token);
            await (HasFallback ? Task.CompletedTask : new ImportEnd(_services).ReleaseAsync(_import, names, token));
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
            await GoOnAsync(bucket.Name, stop => walk(bucket, stop), token);
            (_progress, _after) = (_progress with { Bucket = _progress.Bucket + 1 }, default);
        }
    }

    /// <summary>Runs a step. If the source refuses it, that is a problem, and the run goes on.</summary>
    private async Task GoOnAsync(string name, Func<CancellationToken, Task> step, CancellationToken token)
    {
        try
        {
            await _passes.RetryAsync(step, token);
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            _job.Fail($"{name}: {fault.Message}");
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
