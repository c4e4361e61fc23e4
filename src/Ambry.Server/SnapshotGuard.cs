using Ambry.Disks;
using Ambry.Log;
using Ambry.Store;
using Ambry.Store.Compaction;

namespace Ambry.Server;

/// <summary>
/// Keeps compaction and undo from spending a filling disk on segments whose space a snapshot holds. A disk with room is
/// compacted regardless, because its snapshots expire. See ADR 0153. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class SnapshotGuard(HostedDisk host, TimeProvider time)
{
    private const int SampleSegments = 32;

    /// <summary>A segment with less than this share of live bytes costs next to nothing, and is compacted.</summary>
    private const int CheapDivisor = 64;

    /// <summary>From this share of held bytes on, the status names snapshots although nothing waits for them.</summary>
    private const double NamedShare = 0.25;

    /// <summary>Undo yields only if this share of its content may lie outside the snapshots.</summary>
    private const double FreeableShare = 0.75;

    private static readonly TimeSpan SurveyInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly SpaceBalance _balance = new(time);

    // For each replica with garbage that waits, one of its held segments.
    private readonly Dictionary<HostedReplica, string> _waiting = [];

    // Null while the disk has room. A long cycle or scan delays the next one, so it does not expire.
    private (long At, double SharedShare)? _survey;
    private long _freedBytes;
    private bool _isCycling;
    private bool _keepsUndo;
    private bool _wantsTrial;
    private bool _hasReleased;

    /// <summary>Whether deleting and compacting is known to return no space on this filling disk.</summary>
    public bool HoldsSpace => IsFilling && Locked(() => Sharing == BlockSharing.Hidden
        ? _balance.IsHeld
        : _waiting.Count > 0 || _keepsUndo || _survey?.SharedShare >= NamedShare);

    /// <summary>Whether a round is due: garbage that has waited can go, or undo needs a trial.</summary>
    public bool NeedsRound => Locked(() => _hasReleased || _wantsTrial);

    private BlockSharing Sharing => (host.Unobserved as ISnapshotView)?.Sharing ?? BlockSharing.None;

    /// <summary>Other files may fill a large volume that still has room for two copies of the disk's logs.</summary>
    private bool IsFilling => Sharing != BlockSharing.None && DiskFill.IsFileSystemFilling(host)
        && host.FreeBytes / 2 < host.Replicas.Sum(replica => replica.Store?.UsedBytes ?? 0);

    private bool Restricts => IsFilling && (Sharing == BlockSharing.Visible || Locked(() => _balance.IsPaused));

    /// <summary>Whether giving up undo's content would return space; null until that is known.</summary>
    /// <param name="share">Its share of the stored bytes.</param>
    /// <param name="isNeeded">Whether undo would yield now, which is worth a trial.</param>
    public bool? CanFree(double share, bool isNeeded) => !IsFilling ? true : Locked<bool?>(() =>
    {
        if (Sharing == BlockSharing.Hidden)
        {
            _wantsTrial |= isNeeded && share > 0 && !_balance.IsOpen && !_balance.IsProven;
            return _balance.IsHeld ? false : _balance.IsProven && !_balance.IsPaused ? true : null;
        }

        _keepsUndo = _survey?.SharedShare > 1 - (share * FreeableShare);
        return _survey is null ? null : !_keepsUndo;
    });

    /// <summary>Whether a snapshot holds any segment, however full the disk is; null if that would not show.</summary>
    public async ValueTask<bool?> HasAnyAsync() => Sharing switch
    {
        BlockSharing.None => false,
        BlockSharing.Hidden => Locked(() => _balance.IsHeld) ? true : null,
        _ => (await FindSharedAsync([.. Segments().Select(one => PathOf(one.Replica, one.Segment.Number))])).Count > 0,
    };

    /// <summary>Returns once after a release whether the stores must be scanned again.</summary>
    public bool TakeRelease() => Locked(() => Interlocked.Exchange(ref _hasReleased, false));

    /// <summary>Returns the segment whose copy shows whether space returns; null unless undo waits for that.</summary>
    public (BlobStore Store, CompactionRange Range)? TakeTrial() => Locked<(BlobStore, CompactionRange)?>(() =>
    {
        if (!Interlocked.Exchange(ref _wantsTrial, false) || _balance.IsOpen || _balance.IsProven)
        {
            return null;
        }

        // A smaller segment would prove nothing, and be tried again for ever.
        return Segments().Where(one => !one.Segment.IsTail && 2 * one.Segment.UsedBytes < host.FreeBytes)
            .Where(one => 8 * one.Segment.UsedBytes >= one.Store.SegmentBytes)
            .OrderByDescending(one => one.Segment.UsedBytes)
            .Select(one => ((BlobStore, CompactionRange)?)(one.Store, new(one.Segment.FirstLsn, one.Segment.LastLsn)))
            .FirstOrDefault() ?? Waive();

        (BlobStore, CompactionRange)? Waive()
        {
            _balance.Waive();
            return null;
        }
    });

    /// <summary>A trial that has failed must not keep undo for good.</summary>
    public void OnTrialFailed()
    {
        lock (_gate)
        {
            _balance.Waive();
        }
    }

    /// <summary>Looks for snapshots that have come or gone. Costs nothing on a disk with room.</summary>
    public async ValueTask ObserveAsync()
    {
        if (Sharing == BlockSharing.Hidden && Locked(() => _balance.IsOpen))
        {
            await IsRestrictedAsync();
        }
        else if (Sharing == BlockSharing.Visible && IsFilling
            && Locked(() => _survey is not { } last || time.GetElapsedTime(last.At) >= SurveyInterval))
        {
            await SurveyAsync();
        }

        if (!Restricts)
        {
            lock (_gate)
            {
                _survey = null;
                ReleaseLocked();
            }
        }
    }

    /// <summary>Measures the disk, and returns whether <see cref="ExcludeHeldAsync"/> applies.</summary>
    public async ValueTask<bool> IsRestrictedAsync()
    {
        if (Sharing == BlockSharing.None)
        {
            return false;
        }

        await host.MeasureAsync();
        lock (_gate)
        {
            if (!_isCycling && Read() is { } now)
            {
                _balance.Observe(now);
            }
        }

        return Restricts;
    }

    /// <summary>Excludes the segments whose copies would only add to the disk.</summary>
    public async ValueTask<StoreStatistics> ExcludeHeldAsync(
        HostedReplica replica, StoreStatistics statistics, ICompactionPolicy policy)
    {
        if (policy.Choose(statistics) is not { } wanted)
        {
            return statistics;
        }

        string[] costly =
        [
            .. statistics.Segments.Where(one => one.CanBeCompacted && one.ValidBytes > one.UsedBytes / CheapDivisor)
                .Select(one => PathOf(replica, one.Number)),
        ];
        HashSet<string> held = Sharing == BlockSharing.Hidden ? [.. costly] : await FindSharedAsync(costly);
        if (statistics.Segments.Where(one => one.ValidBytes < one.UsedBytes && one.LastLsn >= wanted.FirstLsn)
            .Select(one => PathOf(replica, one.Number)).FirstOrDefault(held.Contains) is { } path)
        {
            lock (_gate)
            {
                _waiting[replica] = path;
            }
        }

        return statistics with
        {
            Segments = [.. statistics.Segments.Select(
                one => held.Contains(PathOf(replica, one.Number)) ? one with { IsExcluded = true } : one)],
        };
    }

    /// <summary>Runs a cycle, and counts it if only the free space can show a snapshot.</summary>
    public async ValueTask<CompactionResult> CountAsync(BlobStore store, Func<ValueTask<CompactionResult>> cycle)
    {
        if (Sharing != BlockSharing.Hidden)
        {
            await ObserveAsync();
            return await cycle();
        }

        await host.MeasureAsync();
        SpaceReading? before = Locked(Read);
        bool counts = IsFilling;

        // The cycle's own figure is an estimate for its throttle, so the new segment is measured.
        uint newest = store.Segments.Max(segment => segment.Number);
        CompactionResult result = default;
        try
        {
            Locked(() => _isCycling = true);
            return result = await cycle();
        }
        finally
        {
            lock (_gate)
            {
                (_isCycling, _freedBytes) = (false, _freedBytes + result.BytesFreed);
                if (counts && before is { } start && result.Error == Protocol.PeerError.None)
                {
                    _balance.OnCycle(
                        start, store.Segments.Where(s => s.IsCompacted && s.Number > newest).Sum(s => s.UsedBytes));
                }
            }
        }
    }

    private static string PathOf(HostedReplica replica, uint segment) =>
        $"{replica.Folder}/{BlobStore.LogFolderName}/{LogSegmentState.FileNameOf(segment)}";

    private async ValueTask SurveyAsync()
    {
        var all = Segments().ToList();
        var sample = all.Where((_, i) => i % (((all.Count - 1) / SampleSegments) + 1) == 0)
            .Select(one => (Path: PathOf(one.Replica, one.Segment.Number), Bytes: one.Segment.UsedBytes)).ToList();
        string[] watched = Locked(() => _waiting.Values.ToArray());
        HashSet<string> shared = await FindSharedAsync([.. sample.Select(one => one.Path), .. watched]);
        await host.MeasureAsync();
        double share = (double)sample.Where(one => shared.Contains(one.Path)).Sum(one => one.Bytes)
            / Math.Max(1, sample.Sum(one => one.Bytes));
        lock (_gate)
        {
            (_survey, _keepsUndo) = ((time.GetTimestamp(), share), _keepsUndo && share > 0);
            if (!shared.IsSupersetOf(watched))
            {
                ReleaseLocked();
            }
        }
    }

    /// <summary>Each call is short, because a disk's calls have a time limit.</summary>
    private async ValueTask<HashSet<string>> FindSharedAsync(string[] paths)
    {
        HashSet<string> shared = [];
        IDisk disk = host.Unobserved!;
        try
        {
            foreach (string[] some in paths.Chunk(SampleSegments))
            {
                await disk.CallAsync(_ => shared.UnionWith(some.Where(((ISnapshotView)disk).IsShared)));
            }

            return shared;
        }
        catch (IOException)
        {
            // The probe reports the fault. Until then, nothing is known to be free.
            return [.. paths];
        }
    }

    private void ReleaseLocked()
    {
        _hasReleased |= _waiting.Count > 0;
        _waiting.Clear();
    }

    private IEnumerable<(HostedReplica Replica, BlobStore Store, LogSegmentState Segment)> Segments() =>
        from replica in host.Replicas
        let store = replica.Store
        where store is not null && replica.IsRunning
        from segment in store.Segments
        select (replica, store, segment);

    private SpaceReading? Read()
    {
        BlobStore[] stores = [.. host.Replicas.Select(replica => replica.Store).OfType<BlobStore>()];
        return stores.Length == 0 || host.FreeBytes == long.MaxValue
            ? null
            : new(host.FreeBytes, stores.Sum(one => one.UsedBytes) + _freedBytes, stores.Max(one => one.SegmentBytes));
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }
}
