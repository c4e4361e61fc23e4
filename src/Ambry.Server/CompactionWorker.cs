using Ambry.Protocol;
using Ambry.Store;
using Ambry.Store.Compaction;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Compacts the stores of one disk sequentially. It gives the policy fresh statistics and runs cycles until the policy
/// chooses nothing more. A store is rescanned when its next garbage is due. A second concurrent round is refused.
/// </summary>
public sealed class CompactionWorker
{
    // The worker does not see the expiry of new PUTs, so it rescans a changed store after the expiry grace period. No
    // new blob becomes garbage sooner.
    private static readonly TimeSpan LookAgain = TimeSpan.FromDays(1);

    private readonly HostedDisk _disk;
    private readonly MaintenanceOptions _options;
    private readonly CompactionThrottle _throttle;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Dictionary<HostedReplica, Look> _looks = [];
    private int _running;

    internal CompactionWorker(
        HostedDisk disk,
        MaintenanceOptions options,
        TimeProvider time,
        ILogger logger)
    {
        MountPath = disk.MountPath;
        _disk = disk;
        _options = options;
        _throttle = new CompactionThrottle(options.CompactionRate, disk.Latency, time);
        _time = time;
        _logger = logger;
    }

    public string MountPath { get; }

    /// <summary>Compacts the stores that may have garbage; returns how many cycles that took.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token) =>
        (await TryRunAsync(all: false, only: null, token))?.Cycles ?? 0;

    /// <summary>Compacts every store thoroughly, due or not. Returns null if another round is running.</summary>
    public ValueTask<CompactionRound?> TryRunNowAsync(CancellationToken token) =>
        TryRunAsync(all: true, only: null, token);

    /// <summary>The same for the store of one partition.</summary>
    internal ValueTask<CompactionRound?> TryRunNowAsync(PartitionId partition, CancellationToken token) =>
        TryRunAsync(all: true, partition, token);

    private async ValueTask<CompactionRound?> TryRunAsync(bool all, PartitionId? only, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _running, 1) != 0)
        {
            return null;
        }

        try
        {
            var done = new List<StoreCompaction>();
            IReadOnlyList<HostedReplica> replicas = _disk.Replicas;
            foreach (HostedReplica gone in _looks.Keys.Except(replicas).ToList())
            {
                _looks.Remove(gone);
            }

            foreach (HostedReplica replica in replicas.Where(r => only is null || r.Partition == only))
            {
                token.ThrowIfCancellationRequested();
                if (replica.Store is { } store && replica.IsRunning && (all || IsDue(replica, store)))
                {
                    done.Add(await CompactAsync(replica, store, all, token));
                }
            }

            return new CompactionRound(done);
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

            // After a long absence a replica can be so full of such garbage that it cannot replicate.
            || store.OverdueDeletes != look.OverdueDeletes
            || (store.DeleteCount != look.Deletes && now - look.At >= _options.DeletedRetention)
            || (store.LastLsn != look.LastLsn && now - look.At >= LookAgain);
    }

    private async ValueTask<StoreCompaction> CompactAsync(
        HostedReplica replica, BlobStore store, bool all, CancellationToken token)
    {
        // An explicitly requested round reclaims space at any cost.
        all |= HasNoRoom;
        ICompactionPolicy policy = all ? StatsBasedPolicy.Thorough : _options.CompactionPolicy;
        var done = new StoreCompaction(replica.Partition, PeerError.None, 0, 0, 0, 0);
        try
        {
            if (HasNoRoom)
            {
                await LeaveTailAsync(store, token);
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

    private async ValueTask LeaveTailAsync(BlobStore store, CancellationToken token)
    {
        if (await store.CollectStatisticsAsync(_throttle, token) is { } statistics)
        {
            await store.TrySealTailAsync(statistics, token);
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
                store, lookedAt, statistics.LastLsn, deletes, overdue, statistics.NextGarbageAt, HasNoRoom);
            int cycles = done.Cycles;
            done = await CompactChosenAsync(store, policy, statistics, done, token);
            if (done.Error != PeerError.None)
            {
                // The store stays due, so the next round retries.
                _looks.Remove(replica);
            }

            if (done.Error != PeerError.None || done.Cycles == cycles)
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
        BlobStore store,
        ICompactionPolicy policy,
        StoreStatistics statistics,
        StoreCompaction done,
        CancellationToken token)
    {
        while (done.Error == PeerError.None && policy.Choose(statistics) is { } range)
        {
            done = await CompactRangeAsync(store, range, done, token);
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

    private async ValueTask<StoreCompaction> CompactRangeAsync(
        BlobStore store, CompactionRange range, StoreCompaction done, CancellationToken token)
    {
        while (true)
        {
            CompactionResult result = await store.CompactAsync(range, _throttle, token);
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
            if (result.IsRangeDone)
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
        bool HadNoRoom);
}
