using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Objects.Passes;
using Ambry.Protocol;

namespace Ambry.Objects.Lifecycle;

/// <summary>
/// Applies each bucket's lifecycle rules once a day and after every change of them. Buckets alternate in slices of a
/// few seconds, and the position is stored after each. A lease keeps the other gateways from repeating the work;
/// safety does not depend on it, because the shard checks every expiry. One <see cref="RunOnceAsync"/> at a time.
/// </summary>
public sealed class LifecycleWorker(LifecycleServices services)
{
    /// <summary>Bounds the delay of versions that arrive with an old date, which no pass can foresee.</summary>
    private const int SkippedDaysMax = 6;

    private static readonly TimeSpan SliceLength = TimeSpan.FromSeconds(5);

    /// <summary>The pause of a bucket's pass after its gateway stops.</summary>
    private static readonly TimeSpan LeaseLength = TimeSpan.FromSeconds(30);

    private readonly Guid _id = services.Ids.NextId();
    private readonly ItemRemover _remover = new(services);

    // A machine that sleeps for a night also sees a jump, and rules count whole days.
    private readonly LockClock _clock = new(services.Time, services.Logger, stepMax: TimeSpan.FromDays(1));

    // The buckets that are finished for today, as they were then. It saves reading their progress.
    private readonly HashSet<BucketRecord> _finished = [];

    // The buckets whose uploads were aborted today although no version could expire. Their pass is still due.
    private readonly HashSet<BucketRecord> _aborted = [];
    private readonly Dictionary<BucketId, WorkLease> _leases = [];
    private long _today;

    private ISystemSettings Settings => services.Metadata.Settings;

    /// <summary>Runs one slice for each bucket with work. Returns the number of slices.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        bool isAhead = _clock.IsAhead();
        IReadOnlyList<BucketRecord> buckets;
        try
        {
            await BeginDayAsync(token);
            buckets = await services.Metadata.ListBucketsAsync(token);
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
            return 0;
        }

        if (isAhead && buckets.Any(LifecycleServices.AppliesTo))
        {
            WorkerStatus.Fail("the clock has jumped ahead by over a day; rules wait for a day, or until a restart");
            return 0;
        }

        _finished.IntersectWith(buckets);
        _aborted.IntersectWith(buckets);
        int slices = 0;
        foreach (var bucket in buckets.Where(b => LifecycleServices.AppliesTo(b) && !_finished.Contains(b)))
        {
            try
            {
                slices += await TryRunSliceAsync(bucket, token) ? 1 : 0;
            }
            catch (Exception fault) when (fault is IOException or InvalidDataException)
            {
                WorkerStatus.Fail($"bucket {bucket.Name}: {fault.Message}");
                services.Metrics?.LifecycleFailed();
                Log.LifecycleInterrupted(services.Logger, bucket.Id.Value, fault.Message);
            }
        }

        return slices;
    }

    private async ValueTask<bool> MayExpireAsync(CancellationToken token) =>
        !_clock.IsAhead() && await services.MayExpireAsync(token);

    private long DayOf(DateTimeOffset time) => time.UtcTicks / services.Day.Ticks;

    /// <summary>Once a day, makes all buckets due and removes the progress of deleted ones.</summary>
    private async ValueTask BeginDayAsync(CancellationToken token)
    {
        long today = DayOf(services.Time.GetUtcNow());
        if (today == _today)
        {
            return;
        }

        var stored = await Settings.ListAsync(LifecycleProgress.Prefix, token);
        var buckets = await services.Metadata.ListBucketsAsync(token);
        foreach (var unused in stored.ExceptBy(buckets.Select(LifecycleProgress.NameOf), setting => setting.Name))
        {
            await Settings.DeleteAsync(unused.Name, unused.Version, token);
        }

        _finished.Clear();
        _aborted.Clear();
        _leases.Clear();
        _today = today;
    }

    private async ValueTask<bool> TryRunSliceAsync(BucketRecord bucket, CancellationToken token)
    {
        if (_aborted.Contains(bucket) && !await MayExpireAsync(token))
        {
            return false;
        }

        var document = await services.FindDocumentAsync(bucket, token);
        var (name, now) = (LifecycleProgress.NameOf(bucket), services.Time.GetUtcNow());
        var setting = new PassSetting<LifecycleProgress>(
            Settings, name, LifecycleJson.Default.LifecycleProgress, last => ContinueOrStart(last, document, now));
        if (document.IsEmpty || (await setting.ReadAsync(token)).FinishedAt is not null)
        {
            _finished.Add(bucket);
            _leases.Remove(bucket.Id);
            return false;
        }

        if (!await MayExpireAsync(token))
        {
            if (!_clock.IsAhead() && await services.MayAbortAsync(token))
            {
                await AbortUploadsAsync(bucket, document, token);
            }

            return false;
        }

        _leases.TryAdd(bucket.Id, new WorkLease(Settings, name, _id, services.Time, isShared: true));
        return await new Pass<LifecycleProgress>(_leases[bucket.Id], setting) { Codec = LeaseIn(setting) }
            .RunAsync((pass, stop) => RunSliceAsync(bucket, document, pass, stop), token) != LeaseOutcome.Busy;
    }

    /// <summary>The lease of a pass that a new day or new rules replace has ended.</summary>
    private static LeaseCodec LeaseIn(PassSetting<LifecycleProgress> setting) => new(
        LeaseLength,
        stored => LifecycleProgress.Read(stored) is { } last
            ? new LeaseRecord(last.Worker, setting.Decode(stored).LeaseEnd)
            : null,
        (stored, lease) => setting.Encode(setting.Decode(stored) with { Worker = lease.Owner, LeaseEnd = lease.End }),
        IsInline: true);

    /// <summary>Takes no lease and stores no progress. Each gateway of the site repeats it, which is safe.</summary>
    private async ValueTask AbortUploadsAsync(
        BucketRecord bucket, ReadOnlyMemory<byte> document, CancellationToken token)
    {
        var schedule = new LifecycleSchedule(services.Parse(document), services.Day);
        var scan = new LifecycleScan(services.Metadata, bucket, schedule, services.Time.GetUtcNow(), afterKey: default);
        scan.SkipVersions();
        while (!scan.IsFinished)
        {
            if (!await _remover.RemovePageAsync(bucket, document, scan, removed: [], token))
            {
                return;
            }
        }

        _aborted.Add(bucket);
    }

    /// <summary>
    /// An unfinished pass continues over midnight, so that the last keys of a large bucket are reached.
    /// </summary>
    private LifecycleProgress ContinueOrStart(
        LifecycleProgress? last, ReadOnlyMemory<byte> document, DateTimeOffset now)
    {
        string rules = Convert.ToHexStringLower(SHA256.HashData(document.Span));

        // A pass of tomorrow comes from a gateway whose clock passed midnight a moment earlier.
        return last?.Rules == rules
            && (last.FinishedAt is null || DayOf(last.StartedAt) - DayOf(now) is 0 or 1 || MaySkip(last, now))
            ? last
            : new LifecycleProgress(rules, now, null, default, Scanned: 0, _id, LeaseEnd: default, last?.Removed ?? [])
            {
                FirstDueAt = DateTimeOffset.MaxValue,
            };
    }

    /// <summary>A large bucket is not read on a day for which its last pass expected nothing.</summary>
    private bool MaySkip(LifecycleProgress last, DateTimeOffset now) =>
        last.FirstDueAt is { } due && DayOf(now) < DayOf(due)
        && DayOf(now) - DayOf(last.StartedAt) is > 0 and var days
        && days <= Math.Min(SkippedDaysMax, last.Scanned / services.VersionsPerSkippedDay);

    private async ValueTask RunSliceAsync(
        BucketRecord bucket, ReadOnlyMemory<byte> document, Pass<LifecycleProgress> pass, CancellationToken token)
    {
        LifecycleProgress progress = pass.State;
        if (progress.FinishedAt is not null)
        {
            return;
        }

        var schedule = new LifecycleSchedule(services.Parse(document), services.Day);
        var (from, scanned, began) = (progress.FinishedKey, progress.Scanned, services.Time.GetTimestamp());
        var scan = new LifecycleScan(services.Metadata, bucket, schedule, services.Time.GetUtcNow(), from);
        var removed = new List<DueItem>();
        progress = progress.WithDue(schedule.FirstDueOfChangesAfter(progress.StartedAt));

        // A slice must finish a key, or the next one would read the same versions again.
        bool IsOver() =>
            services.Time.GetElapsedTime(began) >= SliceLength && !scan.FinishedKey.Span.SequenceEqual(from.Span);
        LifecycleProgress Reached(LifecycleProgress stored) =>
            progress.With(removed) with { LeaseEnd = stored.LeaseEnd };
        try
        {
            while (!scan.IsFinished && !IsOver())
            {
                await pass.ReachAsync(Reached);
                if (!await MayExpireAsync(token)
                    || !await _remover.RemovePageAsync(bucket, document, scan, removed, token))
                {
                    return;
                }

                progress = progress.With(removed).WithDue(scan.FirstDueAt) with
                {
                    FinishedKey = scan.FinishedKey,
                    Scanned = scanned + scan.ScannedCount,
                };
                removed.Clear();
            }

            progress = progress with { FinishedAt = scan.IsFinished ? services.Time.GetUtcNow() : null };
        }
        finally
        {
            // If this fails, the slice is scanned again and the report lacks its items.
            await pass.SaveAsync(Reached);
        }
    }
}
