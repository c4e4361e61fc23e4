using Ambry.Protocol;
using Ambry.Store;
using Ambry.Store.Compaction;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Compacts the stores of one disk sequentially. It gives the policy fresh statistics and runs cycles until the policy
/// chooses nothing more, or newer garbage is due. The next round rescans such a store. A second concurrent round is
/// refused. On a disk that is filling up, it shortens the retention of deleted objects and runs more often.
/// </summary>
public sealed class CompactionWorker
{
    // The worker does not see the expiry of new PUTs, so it rescans a changed store after the expiry grace period. No
    // new blob becomes garbage sooner.
    private static readonly TimeSpan LookAgain = TimeSpan.FromDays(1);

    // The bytes copied for each byte freed that the default policy accepts, and the same on a nearly full disk.
    private const int CostMax = 4;
    private const int NearlyFullCostMax = 16;

    private static readonly StatsBasedPolicy NearlyFullPolicy = new(freedShareMin: 1, NearlyFullCostMax);
    private static readonly ErasurePolicy Erasure = new();

    private readonly HostedDisk _disk;
    private readonly SpacePressure _pressure;
    private readonly SnapshotGuard _snapshots;
    private readonly MaintenanceOptions _options;
    private readonly CompactionThrottle _throttle;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<HostedReplica, Look> _looks = [];
    private int _running;

    // The start of the last round of RunIfFillingAsync, and the retention that the disk could afford then.
    private (long At, TimeSpan Affordable)? _filling;

    // Only the running round uses these: its retention of objects, and the shortest one that a warning has named since
    // the disk last had room.
    private TimeSpan _retention;
    private TimeSpan _loggedRetention = TimeSpan.MaxValue;

    internal CompactionWorker(
        HostedDisk disk,
        MaintenanceOptions options,
        TimeProvider time,
        ILogger logger)
    {
        MountPath = disk.MountPath;
        _disk = disk;
        _options = options;
        disk.Pressure = _pressure = new SpacePressure(disk, options, time);
        disk.Snapshots = _snapshots = new SnapshotGuard(disk, time);
        _throttle = new CompactionThrottle(options.CompactionRate, disk.Latency, time)
        {
            IsUrgent = () => options.CompactionFollowsWrites && (_pressure.IsShort || HasNoRoom),
        };
        if (options.CompactionFollowsWrites)
        {
            _pressure.Overwritten = bytes => _throttle.Grant(bytes * (IsNearlyFull ? NearlyFullCostMax : CostMax));
        }

        _time = time;
        _logger = logger;
    }

    public string MountPath { get; }

    /// <summary>How long the disk retains deleted objects at its present fill.</summary>
    public TimeSpan ObjectRetention =>
        _options.ObjectAccount is not null && AffordableRetention is { } affordable
            ? TimeSpan.FromTicks(Math.Min(
                Math.Max(affordable.Ticks, _options.DeletedRetentionMin.Ticks), _options.DeletedRetention.Ticks))
            : _options.DeletedRetention;

    /// <summary>Counts the content that undo keeps on this disk, and returns how long the disk can afford it.</summary>
    /// <param name="share">Its share of the stored bytes.</param>
    /// <param name="isGrowing">Whether objects were removed since the last call.</param>
    /// <param name="store">Null if it is unknown.</param>
    public UndoDemand NoteKept(double share, bool isGrowing, StoreRoom? store = null)
    {
        if (store is { } others && IsDispensableBeside(others))
        {
            // The disk takes the kept content for live, and so neither delays puts for it nor asks for its space.
            _pressure.NoteKept(share: 0, isGrowing: false);
            return default;
        }

        (bool matters, double spared) = _pressure.NoteKept(share, isGrowing);
        matters |= _pressure.IsShort || HasNoRoom;
        bool? canFree = AffordableRetention is null ? false : _snapshots.CanFree(share, matters);
        return canFree == false ? default : new(ObjectRetention, matters && canFree == true, spared);
    }

    /// <summary>Returns the bytes that the disk can still take; null if it takes no writes.</summary>
    /// <param name="getsPartitions">Whether a set's planner adds partitions, so only the file system counts.</param>
    public (long Bytes, bool IsFilling)? FindRoom(bool getsPartitions)
    {
        _disk.GetsPartitions = getsPartitions;
        return _disk.Health.State is DiskState.Healthy or DiskState.Full && _pressure.Room is { } room
            ? (HasNoRoom ? 0 : Math.Max(0, room.Bytes), IsFilling)
            : null;
    }

    /// <summary>Compacts all that an erasure can free, with the tail segments, after any running round.</summary>
    internal async Task<CompactionRound> RunWithTailsAsync(CancellationToken token)
    {
        // The sealed segments go first, because only a disk with room gets small new tails.
        CompactionRound first = await RunAsync();
        foreach (BlobStore store in _disk.Replicas.Where(r => r.IsRunning).Select(r => r.Store).OfType<BlobStore>())
        {
            await LeaveTailAsync(store, shrinks: true, token);
        }

        return new([.. (await RunAsync()).Stores.Select(last => first.Stores
            .Where(one => one.Partition == last.Partition).Aggregate(last, (sum, one) => sum with
            {
                Cycles = sum.Cycles + one.Cycles,
                BytesCopied = sum.BytesCopied + one.BytesCopied,
                BytesFreed = sum.BytesFreed + one.BytesFreed,
            }))]);

        async Task<CompactionRound> RunAsync()
        {
            while (true)
            {
                if (await TryRunAsync(Erasure, only: null, token) is { } round)
                {
                    return round;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(200), _time, token);
            }
        }
    }

    /// <summary>Compacts the stores that may have garbage; returns how many cycles that took.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token) =>
        (await TryRunAsync(requested: null, only: null, token))?.Cycles ?? 0;

    /// <summary>
    /// Runs a round when the disk has filled by another step, and then as often as its shortened retention passes. One
    /// caller at a time.
    /// </summary>
    public async ValueTask<int> RunIfFillingAsync(CancellationToken token)
    {
        await _snapshots.ObserveAsync();
        if (_snapshots.NeedsRound)
        {
            return await RunOnceAsync(token);
        }

        if (AffordableRetention is not { } affordable)
        {
            _filling = null;
            return 0;
        }

        bool isDue = _filling is not { } last || affordable < last.Affordable
            || _time.GetElapsedTime(last.At) >= affordable;
        long started = _time.GetTimestamp();
        if (!isDue || await TryRunAsync(requested: null, only: null, token) is not { } round)
        {
            return 0;
        }

        _filling = (started, affordable);
        return round.Cycles;
    }

    /// <summary>Compacts every store thoroughly, due or not. Returns null if another round is running.</summary>
    public ValueTask<CompactionRound?> TryRunNowAsync(CancellationToken token) =>
        TryRunAsync(StatsBasedPolicy.Thorough, only: null, token);

    /// <summary>The same for the store of one partition.</summary>
    internal ValueTask<CompactionRound?> TryRunNowAsync(PartitionId partition, CancellationToken token) =>
        TryRunAsync(StatsBasedPolicy.Thorough, partition, token);

    /// <param name="requested">The policy of a round that an operator has asked for, which covers all stores.</param>
    private async ValueTask<CompactionRound?> TryRunAsync(
        ICompactionPolicy? requested, PartitionId? only, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _running, 1) != 0)
        {
            return null;
        }

        try
        {
            _retention = ObjectRetention;
            var done = new List<StoreCompaction>();
            IReadOnlyList<HostedReplica> replicas = _disk.Replicas;
            await _snapshots.ObserveAsync();
            foreach (HostedReplica gone in _looks.Keys.Except(_snapshots.TakeRelease() ? [] : replicas).ToList())
            {
                _looks.Remove(gone);
            }

            foreach (HostedReplica replica in replicas.Where(r => only is null || r.Partition == only))
            {
                token.ThrowIfCancellationRequested();
                if (replica.Store is not { } store || !replica.IsRunning)
                {
                    continue;
                }

                if (_options.ObjectAccount is { } account)
                {
                    store.LimitRetention(account, _retention);
                }

                if (requested is not null || (IsDue(replica, store) && !IsResting(replica, store)))
                {
                    await ReleaseReserveAsync(isForCycle: false);
                    done.Add(await CompactAsync(replica, store, requested, token));
                }
            }

            if (_snapshots.TakeTrial() is (var tried, var range)
                && (await CompactRangeAsync(tried, range, default, isRestricted: false, token)).Error != PeerError.None)
            {
                _snapshots.OnTrialFailed();
            }

            await _disk.Reserve.UpdateAsync(_logger);
            var round = new CompactionRound(done);
            WarnIfShortened(round);
            return round;
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }

    /// <summary>
    /// Whether new content was refused. Space then matters more than disk wear, including space in tail segments.
    /// </summary>
    private bool HasNoRoom => _disk.Health.State == DiskState.Full;

    private bool IsNearlyFull => DiskFill.AffordableRetentionOf(_disk) <= TimeSpan.FromMinutes(1);

    private bool IsFilling => DiskFill.AffordableRetentionOf(_disk) is not null;

    /// <summary>Null while the disk has room for any retention.</summary>
    private TimeSpan? AffordableRetention => _pressure.IsShort ? TimeSpan.Zero : DiskFill.AffordableRetentionOf(_disk);

    /// <summary>
    /// Whether the store goes on elsewhere when this disk is full. Without a planner, routers avoid only sealed
    /// partitions, so a full file system would leave its replicas behind.
    /// </summary>
    private bool IsDispensableBeside(StoreRoom store) =>
        _pressure.Room is { } room && (_disk.GetsPartitions || room.EndsBySeal)
        && (Math.Max(0, room.Bytes) < store.Bytes / 2 || (store.IsAmple && IsFilling));

    /// <summary>A snapshot may hold the reserve too. It is then given up only for a cycle that does run.</summary>
    private ValueTask ReleaseReserveAsync(bool isForCycle) =>
        _snapshots.HoldsSpace == isForCycle ? _disk.Reserve.ReleaseAsync(_logger) : ValueTask.CompletedTask;

    private void WarnIfShortened(CompactionRound round)
    {
        if (_retention == _options.DeletedRetention)
        {
            _loggedRetention = TimeSpan.MaxValue;
        }
        else if (round.BytesFreed > 0 && _retention < _loggedRetention)
        {
            _loggedRetention = _retention;
            Log.RetentionShortened(_logger, _disk.Disk?.Name ?? MountPath, _retention, _options.DeletedRetention);
        }
    }

    private bool IsDue(HostedReplica replica, BlobStore store)
    {
        if (!_looks.TryGetValue(replica, out Look look) || look.Store != store)
        {
            return true;
        }

        DateTimeOffset now = _time.GetUtcNow();
        return now < look.At
            || (HasNoRoom && !look.HadNoRoom)
            || now >= look.NextGarbageAt
            || (_retention < look.Retention && store.DeleteCount > 0)

            // After a long absence a replica can be so full of such garbage that it cannot replicate.
            || store.OverdueDeletes != look.OverdueDeletes
            || (store.DeleteCount != look.Deletes && now - look.At >= _retention)
            || (store.LastLsn != look.LastLsn && now - look.At >= LookAgain);
    }

    /// <summary>
    /// Whether due garbage waits, because a scan reads the whole index. A large store is scanned once a day, or once in
    /// a shorter retention, unless its space is needed.
    /// </summary>
    private bool IsResting(HostedReplica replica, BlobStore store)
    {
        if (!_looks.TryGetValue(replica, out Look look) || look.Store != store || HasNoRoom || _pressure.IsShort
            || store.PutCount + store.DeleteCount <= _options.SmallStoreEntries
            || (store.IsSealed && store.OverdueDeletes != look.OverdueDeletes))
        {
            return false;
        }

        TimeSpan age = _time.GetUtcNow() - look.At;
        return age >= TimeSpan.Zero && age < LookAgain && age < _retention && _retention >= look.Retention;
    }

    private async ValueTask<StoreCompaction> CompactAsync(
        HostedReplica replica, BlobStore store, ICompactionPolicy? requested, CancellationToken token)
    {
        // An explicitly requested round reclaims space at any cost.
        ICompactionPolicy policy = requested ?? (HasNoRoom ? StatsBasedPolicy.Thorough
            : _options.CompactionFollowsWrites && IsNearlyFull ? NearlyFullPolicy
            : _options.CompactionPolicy);
        var done = new StoreCompaction(replica.Partition, PeerError.None, 0, 0, 0, 0);
        try
        {
            if (HasNoRoom)
            {
                // A new tail would take the last room from the sealed segments, so those go first.
                if (_disk.Disk!.FreeBytes < 2 * store.SegmentBytes)
                {
                    done = await CompactUntilContentAsync(replica, store, policy, done, token);
                    done = done with { Error = PeerError.None };
                }

                await LeaveTailAsync(store, shrinks: false, token);
            }

            done = await CompactUntilContentAsync(replica, store, policy, done, token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The disk's other stores must still be compacted.
            done = done with { Error = PeerError.ReplicaUnavailable };
            MaintenanceFaults.Report(replica, e, _logger);
        }

        return done with { UsedBytes = store.UsedBytes };
    }

    /// <summary>Only with room for the new tail and for the live records of the old one.</summary>
    private async ValueTask LeaveTailAsync(BlobStore store, bool shrinks, CancellationToken token)
    {
        if (!_snapshots.HoldsSpace
            && await store.CollectStatisticsAsync(_throttle, token) is { Segments: [.., var tail] } statistics
            && (store.FreeBytesMin is null || _disk.Disk!.FreeBytes >= store.SegmentBytes + tail.ValidBytes)
            && !await store.TrySealTailAsync(statistics, token) && shrinks)
        {
            await store.TryShrinkTailAsync(statistics, token);
        }
    }

    private async ValueTask<StoreCompaction> CompactUntilContentAsync(
        HostedReplica replica,
        BlobStore store,
        ICompactionPolicy policy,
        StoreCompaction done,
        CancellationToken token)
    {
        // A safeguard against a policy whose choices never end.
        int choices = 8;
        for (int choice = 0; choice <= choices; choice++)
        {
            DateTimeOffset lookedAt = _time.GetUtcNow();
            (long deletes, long overdue) = (store.DeleteCount, store.OverdueDeletes);
            if (await store.CollectStatisticsAsync(_throttle, token) is not { } statistics)
            {
                return done with { Error = PeerError.ReplicaUnavailable };
            }

            choices = Math.Max(choices, 8 * statistics.Segments.Count);
            _looks[replica] = new Look(
                store, lookedAt, statistics.LastLsn, deletes, overdue, statistics.NextGarbageAt, HasNoRoom, _retention);
            int cycles = done.Cycles;
            done = await CompactChosenAsync(replica, store, policy, statistics, done, token);
            if (done.Error != PeerError.None)
            {
                // The store stays due, so the next round retries.
                WorkerStatus.Fail($"partition {replica.Partition}: {done.Error}");
                _looks.Remove(replica);
            }

            // Newer garbage waits for the next round. A steady supply of it would keep the other stores waiting.
            if (done.Error != PeerError.None || done.Cycles == cycles || IsDue(replica, store)
                || (policy != StatsBasedPolicy.Thorough && policy != Erasure && IsResting(replica, store)))
            {
                break;
            }
        }

        return done;
    }

    /// <summary>
    /// Compacts all ranges that the policy chooses from one scan, because scanning a large store takes longer than a
    /// cycle. Chosen segments are excluded from later choices, so the loop ends. The other segments gain no valid bytes
    /// meanwhile.
    /// </summary>
    private async ValueTask<StoreCompaction> CompactChosenAsync(
        HostedReplica replica,
        BlobStore store,
        ICompactionPolicy policy,
        StoreStatistics statistics,
        StoreCompaction done,
        CancellationToken token)
    {
        bool isRestricted = false;
        while (done.Error == PeerError.None)
        {
            if (!isRestricted && await _snapshots.IsRestrictedAsync())
            {
                (isRestricted, statistics) = (true, await _snapshots.ExcludeHeldAsync(replica, statistics, policy));
            }

            if (policy.Choose(statistics) is not { } range)
            {
                break;
            }

            done = await CompactRangeAsync(store, range, done, isRestricted, token);
            statistics = statistics with
            {
                UsedBytes = store.UsedBytes,
                Segments = [.. statistics.Segments.Select(s => IsIn(range, s) ? s with { IsExcluded = true } : s)],
            };
        }

        return done;
    }

    private static bool IsIn(CompactionRange range, in SegmentUse segment) =>
        segment.FirstLsn <= range.LastLsn && segment.LastLsn >= range.FirstLsn;

    /// <param name="isRestricted">Whether the range was chosen without the segments that snapshots hold.</param>
    private async ValueTask<StoreCompaction> CompactRangeAsync(
        BlobStore store, CompactionRange range, StoreCompaction done, bool isRestricted, CancellationToken token)
    {
        await ReleaseReserveAsync(isForCycle: true);
        while (true)
        {
            CompactionResult result =
                await _snapshots.CountAsync(store, () => store.CompactAsync(range, _throttle, token));
            if (result.Error != PeerError.None)
            {
                return done with { Error = result.Error };
            }

            done = done with
            {
                Cycles = done.Cycles + 1,
                BytesCopied = done.BytesCopied + result.BytesCopied,
                BytesFreed = done.BytesFreed + result.BytesFreed,
            };
            if (result.IsRangeDone || (!isRestricted && await _snapshots.IsRestrictedAsync()))
            {
                return done;
            }

            range = range with { FirstLsn = result.CompactedThrough + 1 };
        }
    }

    /// <summary>A store's state at its last scan.</summary>
    private readonly record struct Look(
        BlobStore Store,
        DateTimeOffset At,
        long LastLsn,
        long Deletes,
        long OverdueDeletes,
        DateTimeOffset? NextGarbageAt,
        bool HadNoRoom,
        TimeSpan Retention);
}
