using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Advances the states of one disk's replicas as replication progresses. A caught-up replica serves and may vote "not
/// found", a leaving one becomes drained, and the first leader candidate leads. Not thread safe: one caller runs it
/// about every second.
/// </summary>
public sealed class ReplicaLifeCycleWorker
{
    // The tries of a drained flag last longer than a set needs to close a failed disk.
    private const int FlagTriesMax = 6;
    private static readonly TimeSpan FlagPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FlagMemory = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan WaitLogInterval = TimeSpan.FromMinutes(1);

    // A peer that is silent for this long cannot be the leader.
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(30);

    // Peers poll twice a second, so by then all the stores that were rolled back together are detected.
    private static readonly TimeSpan RollbacksDetectedAfter = TimeSpan.FromSeconds(5);

    private readonly HostedDisk _disk;
    private readonly ReplicationEngine? _replication;
    private readonly StoreOpener _opener;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _ranking = new();

    // When the coded replicas that are not yet rebuilt were found rolled back.
    private readonly Dictionary<HostedReplica, DateTimeOffset> _outrunAt = [];

    // Since when the replicas that lost records have been in sync with peers that are incomplete too.
    private readonly Dictionary<HostedReplica, long> _unfilledAt = [];

    // The drained replicas that could not write their flag.
    private readonly Dictionary<HostedReplica, (int Tries, long At)> _unflagged = [];

    // The inputs of the last ranking; guarded by _ranking.
    private (ClusterView View, IReadOnlyList<HostedReplica> Replicas, HashSet<DataNodeId> Answering)? _ranked;

    // Since when replicas have been catching up without a warning.
    private DateTimeOffset? _waitingSince;
    private bool _wasFull;

    internal ReplicaLifeCycleWorker(
        HostedDisk disk, ReplicationEngine? replication, StoreOpener opener, TimeProvider time, ILogger logger)
    {
        (_disk, _replication, _opener, _time, _logger) = (disk, replication, opener, time, logger);
    }

    public string MountPath => _disk.MountPath;

    /// <summary>Null without replication.</summary>
    internal ReplicaRebuilder? Rebuilder { get; init; }

    /// <inheritdoc cref="Rebuilder"/>
    internal Recoder? Recoder { get; init; }

    /// <summary>Checks every replica of the disk and returns how many changed state.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int moved = 0;
        Rank();
        bool isAnyBehind = false;
        bool isFull = _disk.Health.State == DiskState.Full;
        bool hasGainedRoom = _wasFull && !isFull;
        _wasFull = isFull;
        foreach (HostedReplica replica in _disk.Replicas)
        {
            token.ThrowIfCancellationRequested();
            if (hasGainedRoom)
            {
                _replication?.OnRoom(replica.Partition);
            }

            if (replica.AwaitsPeers)
            {
                WorkerStatus.KeepActive();
                replica.AwaitsPeers = replica.Store?.LastLsn is not > 0 && !_replication!.PeersServe(replica.Partition);
            }

            if (!replica.IsCurrent)
            {
                moved += replica.IsBehind && MayAdvance(replica, out _) && await CatchUpAsync(replica, token) ? 1 : 0;
            }
            else if (replica.IsBehind || replica.IsProvisional || replica.IsOutrun
                || replica.Place.State == ReplicaState.Inactive)
            {
                WorkerStatus.KeepActive();
                moved += await MoveOnAsync(replica, token) ? 1 : 0;
                isAnyBehind |= replica.IsBehind;
            }
        }

        LogWaits(isAnyBehind);
        return moved + (Rebuilder is null ? 0 : await Rebuilder.RunOnceAsync(token));
    }

    /// <summary>Decides for each replica whether it is the one to lead.</summary>
    internal void Rank()
    {
        lock (_ranking)
        {
            (ClusterView view, IReadOnlyList<HostedReplica> replicas) = (_opener.View, _disk.Replicas);
            HashSet<DataNodeId> answering = _replication?.AnsweringSince(_time.GetUtcNow() - SilentAfter) ?? [];
            if (_ranked is { } last && last.View == view && last.Replicas == replicas
                && last.Answering.SetEquals(answering))
            {
                return;
            }

            _ranked = (view, replicas, answering);
            foreach (HostedReplica replica in replicas)
            {
                replica.OnRanked(IsFirst(view, replica, answering));
            }
        }
    }

    private static bool IsFirst(ClusterView view, HostedReplica replica, HashSet<DataNodeId> answering) =>
        view.FindPartition(replica.Partition) is { } partition
        && LeaderRule.LeaderOf(
            partition.Replicas,
            replica.Place.DataCenter,
            other => other.Node == replica.Place.Node || answering.Contains(other.Node))?.Node == replica.Place.Node;

    private async ValueTask<bool> MoveOnAsync(HostedReplica replica, CancellationToken token)
    {
        if (replica.IsOutrun)
        {
            return await MayRenewAsync(replica, token) && await RenewAsync(replica, token);
        }

        switch (replica.State)
        {
            case ReplicaState.Bootstrap or ReplicaState.Standby or ReplicaState.Leader:
                ReportLoss(replica);
                return MayAdvance(replica, out _) && await CatchUpAsync(replica, token);
            case ReplicaState.Inactive:
                return await DrainAsync(replica, token);
            default:
                return false;
        }
    }

    private bool MayAdvance(HostedReplica replica, out bool isProvisional)
    {
        PartitionId partition = replica.Partition;
        bool isFollowed = _replication?.Follows(replica) == true;
        isProvisional = replica.IsCurrent && _replication?.IsInSync(partition) != true;
        if (!replica.IsCurrent)
        {
            return Recoder?.HasCaughtUp(replica) == true;
        }

        if (_replication is null || !isFollowed || replica.IsOutrun || replica.Place.State == ReplicaState.Inactive
            || (replica.HasLost && !_replication.IsRefilled(partition)))
        {
            return false;
        }

        bool isNew = replica.IsOfNewPartition && replica.Place.State != ReplicaState.Bootstrap
            && !_opener.IsMovedHere(partition);
        return !isProvisional || (replica.IsBehind && _replication.MayServe(partition, isNew));
    }

    /// <summary>It waits first, because a peer that has all records may be catching up after a crash.</summary>
    private void ReportLoss(HostedReplica replica)
    {
        if (!replica.HasLost || _replication?.IsInSync(replica.Partition) != true
            || _replication.IsRefilled(replica.Partition))
        {
            _unfilledAt.Remove(replica);
            replica.IsBeyondRepair = false;
        }
        else if (!_unfilledAt.TryAdd(replica, _time.GetTimestamp()) && !replica.IsBeyondRepair
            && _time.GetElapsedTime(_unfilledAt[replica]) >= SilentAfter)
        {
            replica.IsBeyondRepair = true;
            Log.PartitionLost(_logger, replica.Partition, MountPath);
        }
    }

    /// <summary>
    /// In a coded partition no single peer has the replica's data. Its old content stays, and is read, until the peers
    /// could rebuild it.
    /// </summary>
    private async ValueTask<bool> MayRenewAsync(HostedReplica replica, CancellationToken token)
    {
        if (_opener.View.FindPartition(replica.Partition)?.Coding is null)
        {
            return true;
        }

        if (!_outrunAt.ContainsKey(replica))
        {
            // The store goes on taking records, so after a restart no peer could reveal the rollback.
            if (!await TryMarkAsync(replica, ReplicaFlags.RolledBack, () => replica.IsOutrun, token))
            {
                return false;
            }

            _outrunAt[replica] = _time.GetUtcNow();
            Log.CodedReplicaOutrun(_logger, replica.Partition, _disk.MountPath);
        }

        return _replication?.CanBeRefilled(replica.Partition, _outrunAt[replica] + RollbacksDetectedAfter) == true
            && _outrunAt.Remove(replica);
    }

    /// <param name="holds">Whether the flag is still true, once the disk is locked.</param>
    /// <returns>Whether the step that follows the flag may begin.</returns>
    private async ValueTask<bool> TryMarkAsync(
        HostedReplica replica, string flag, Func<bool> holds, CancellationToken token)
    {
        await _disk.EnterAsync();
        try
        {
            if (!holds() || replica.IsRemoved || _disk.Disk is not { } disk)
            {
                return false;
            }

            var flags = new ReplicaFlags(disk, replica.Folder);
            await (flag == ReplicaFlags.Drained
                ? flags.SetDrainedAsync(replica.Store is { IsEmpty: true }, token)
                : flags.SetAsync(flag, token));
            return true;
        }
        catch (IOException e)
        {
            MaintenanceFaults.Report(replica, e, _logger);
            return flag == ReplicaFlags.Drained && DiskException.FaultOf(e) is DiskFault.Full or DiskFault.None;
        }
        finally
        {
            _disk.Exit();
        }
    }

    /// <summary>Updates the marker file first. A crash must not leave a replica behind but unmarked.</summary>
    private async ValueTask<bool> CatchUpAsync(HostedReplica replica, CancellationToken token)
    {
        await _disk.EnterAsync();
        try
        {
            // The disk lock keeps the in-sync store from being replaced.
            if (replica.Store is not { Status.State: StoreState.Running } store || _disk.Disk is not { } disk
                || !MayAdvance(replica, out bool isProvisional))
            {
                return false;
            }

            var flags = new ReplicaFlags(disk, replica.Folder);
            if (flags.HasDrained || flags.HasDrainedEmpty)
            {
                await flags.ClearAsync(ReplicaFlags.DrainedEmpty, token);
                await flags.ClearAsync(ReplicaFlags.Drained, token);
            }

            if (replica.HasLost)
            {
                await flags.ClearAsync(ReplicaFlags.Lost, token);
                (replica.HasLost, replica.IsBeyondRepair) = (false, false);
            }

            if (isProvisional)
            {
                await flags.SetAsync(ReplicaFlags.Provisional, token);
                Log.ReplicaProvisional(
                    _logger, replica.Partition, MountPath, _replication!.AwaitedBy(replica.Partition));
            }
            else
            {
                await flags.ClearAsync(ReplicaFlags.Bootstrap, token);
                Log.ReplicaInSync(_logger, replica.Partition);
            }

            return replica.OnInSync(store, isProvisional);
        }
        catch (IOException e)
        {
            // The disk's health has recorded the fault. The replica stays in bootstrap for now.
            MaintenanceFaults.Report(replica, e, _logger);
            return false;
        }
        finally
        {
            _disk.Exit();
        }
    }

    /// <summary>
    /// Rebuilds a rolled-back replica, since peers may have purged the tombstones of later deletes. One peer has all
    /// its data.
    /// </summary>
    private async ValueTask<bool> RenewAsync(HostedReplica replica, CancellationToken token)
    {
        await _disk.EnterAsync();
        try
        {
            if (!replica.IsOutrun || replica.IsStopped || replica.IsRemoved || _disk.IsClosed
                || _disk.Disk is not { } disk)
            {
                return false;
            }

            Log.ReplicaOutrun(_logger, replica.Partition, _disk.MountPath);

            // After a crash in between, the remainder is marked as behind, and a peer reveals the rollback again.
            await new ReplicaFlags(disk, replica.Folder).SetAsync(ReplicaFlags.Bootstrap, token);
            replica.BeginsAnew = true;
            await _disk.CloseStoreAsync(replica, _logger);
            return await _opener.OpenStoreAsync(_disk, replica, token) == StoreOpening.Opened;
        }
        catch (IOException e)
        {
            MaintenanceFaults.Report(replica, e, _logger);
            return false;
        }
        finally
        {
            _disk.Exit();
        }
    }

    private bool IsDrained(HostedReplica replica) =>
        _replication?.IsDrained(replica.Partition, _opener.SuccessorOf(replica)) ?? false;

    /// <summary>
    /// With tiers, a flag precedes the report, so that a cooled replica is deleted after a restart too. The report
    /// goes without it if the disk is full, or stays in service although the flag fails. Such a disk must still cool.
    /// </summary>
    private async ValueTask<bool> DrainAsync(HostedReplica replica, CancellationToken token)
    {
        bool wasDrained = replica.IsDrained;
        bool isDrained = IsDrained(replica);
        if (isDrained && !wasDrained && _opener.View.Layout.Tiers is not null)
        {
            isDrained = await MayReportDrainedAsync(replica, token) && IsDrained(replica);
        }

        replica.IsDrained = isDrained;
        if (replica.IsDrained && !wasDrained)
        {
            Log.ReplicaDrained(_logger, replica.Partition);
        }

        return replica.IsDrained && !wasDrained;
    }

    /// <summary>A failing disk must not report, since it could neither flag nor delete the folder.</summary>
    private async ValueTask<bool> MayReportDrainedAsync(HostedReplica replica, CancellationToken token)
    {
        // A later drain begins with all its tries.
        foreach (var ended in _unflagged.Where(one => _time.GetElapsedTime(one.Value.At) > FlagMemory).ToList())
        {
            _unflagged.Remove(ended.Key);
        }

        if (_unflagged.TryGetValue(replica, out var failed) && _time.GetElapsedTime(failed.At) < FlagPause)
        {
            return false;
        }

        if (await TryMarkAsync(replica, ReplicaFlags.Drained, () => IsDrained(replica), token)
            || failed.Tries + 1 >= FlagTriesMax)
        {
            _unflagged.Remove(replica);
            return true;
        }

        _unflagged[replica] = (failed.Tries + 1, _time.GetTimestamp());
        return false;
    }

    /// <summary>Warns once an interval for the whole disk, and only of peers that have not answered in it.</summary>
    private void LogWaits(bool isAnyBehind)
    {
        DateTimeOffset now = _time.GetUtcNow();
        _waitingSince = isAnyBehind ? _waitingSince ?? now : null;
        if (_replication is not { } engine || _waitingSince is not { } since
            || (now - since < WaitLogInterval && now >= since))
        {
            return;
        }

        _waitingSince = now;
        (PartitionId Partition, DataNodeId Peer)[] waits =
        [
            .. _disk.Replicas.Where(r => r is { State: ReplicaState.Bootstrap, IsCurrent: true }).SelectMany(
                replica => engine.AwaitedBy(replica.Partition)
                    .Where(peer => !engine.HasAnswered(peer, replica.Partition, now - WaitLogInterval))
                    .Select(peer => (replica.Partition, peer))),
        ];
        if (waits.Length > 0)
        {
            Log.ReplicasWait(
                _logger,
                waits.DistinctBy(wait => wait.Partition).Count(),
                MountPath,
                waits[0].Partition,
                string.Join(", ", waits.Select(wait => wait.Peer).Distinct()));
        }
    }
}
