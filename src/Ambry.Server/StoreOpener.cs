using System.Collections.Frozen;
using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Store;
using Ambry.Store.Inspection;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Opens the replicas that a layout assigns to a node, and reopens failed ones. Disks open in parallel, each a few
/// stores at a time. A replica that fails to open is logged and returns errors; the others serve. Thread safe; opening
/// requires the disk lock.
/// </summary>
internal sealed class StoreOpener(
    StorageNodeSetup setup, Func<string, IDisk> openDisk, ReplicationEngine? replication)
{
    /// <summary>8 MiB: the largest record is a little over 4 MiB.</summary>
    public const long SegmentBytesMin = 8L * 1024 * 1024;

    /// <summary>Holds the folders of a disk's replicas.</summary>
    public const string PartitionsFolder = "partitions";

    private const int SegmentsPerReplica = 16;

    /// <summary>In a set the capacities reserve nothing, so a replica may pass its own.</summary>
    private const int SlackSegments = 4;

    /// <summary>A tail and its headroom then cost under 1 % of the replica.</summary>
    private const int LargeSegmentsPerReplica = 256;

    private readonly StorageNodeOptions _options = setup.Options;
    private readonly ILogger _logger = setup.Logger;
    private readonly StoreMetrics _metrics =
        setup.Meters is { } meters ? new StoreMetrics(meters) : StoreMetrics.None;

    private volatile Placement _placement = Placement.Of(setup.View, setup.Node);

    public DataNodeId Node => setup.Node;

    public Func<string, IDisk> OpenDisk => openDisk;

    /// <summary>Null without replication.</summary>
    public ReplicationEngine? Peers => replication;

    /// <summary>The current layout.</summary>
    public ClusterView View
    {
        get => _placement.View;
        set => _placement = Placement.Of(value, setup.Node);
    }

    /// <summary>Whether the local replica is the target of a move, whose source has all the data.</summary>
    public bool IsMovedHere(PartitionId partition) => replication is not null && _placement.Moved.Contains(partition);

    /// <summary>The target of a local replica's move; null if it has none.</summary>
    public DataNodeId? SuccessorOf(HostedReplica replica) => View.Layout.PartitionLayout.Partitions
        .FirstOrDefault(entry => entry.Id == replica.Partition.Value)?.Replicas
        .FirstOrDefault(place => place.Replaces == setup.Node) is { } target
            ? new DataNodeId(target.Hostname, target.Port)
            : null;

    /// <summary>The free space that a new store needs to take this much content.</summary>
    public long RoomFor(Replica place, long contentBytes) =>
        (_options.ReserveSpace ? place.CapacityBytes : contentBytes) + HeadroomOf(place) + SegmentBytesOf(place);

    /// <summary>A replica's folder on its disk.</summary>
    public static string FolderOf(Replica place) => $"{PartitionsFolder}/{place.FolderName}";

    public HostedDisk Host(string mountPath) =>
        new(mountPath, new DiskHealth(mountPath, _options.Disks, _logger) { Activity = setup.Activity });

    public HostedReplica Host(Replica place, HostedDisk disk) =>
        new(place, View.FindPartition(place.Partition)!.State, disk, _options.DurabilityMode)
        {
            HasPeers = HasPeers(place.Partition),
        };

    /// <summary>Applies the current layout to a remaining replica. Returns true if it begins to leave.</summary>
    public bool Place(HostedReplica replica, Replica place)
    {
        bool hasPeers = HasPeers(place.Partition);
        return replica.OnPlaced(
            place, View.FindPartition(place.Partition)!.State, hasPeers, hasPeers && replication is not null);
    }

    /// <summary>Opens the disks, each with the replicas it has been given.</summary>
    public async Task OpenAllAsync(IReadOnlyList<HostedDisk> disks, CancellationToken token)
    {
        Task[] opening = [.. disks.Select(d => OpenHoldingAsync(d, token))];
        try
        {
            await Task.WhenAll(opening);
        }
        catch
        {
            // After cancellation, the stores already opened still hold locks.
            foreach (HostedDisk disk in disks)
            {
                await disk.CloseAsync(_logger);
            }

            throw;
        }
    }

    /// <summary>Opens a closed disk and its stores. Failures are recorded in the disk's health.</summary>
    public async Task OpenDiskAsync(HostedDisk disk, CancellationToken token)
    {
        if (!await TryOpenDiskAsync(disk, token))
        {
            return;
        }

        await disk.Reserve.ReleaseAsync(_logger);
        await disk.MeasureAsync();
        await StrayFolders.SweepAsync(disk, this, deletesObsolete: false, _logger, token);
        ReportCapacity(disk);
        using var places = new SemaphoreSlim(_options.Disks.OpeningsAtOnce);

        // New replicas open last and one by one, so that each finds what the others have left of the free space.
        HostedReplica[] existing = [.. disk.Replicas.Where(HasLog)];
        await Task.WhenAll(existing.Select(r => OpenSeriallyAsync(disk, r, places, token)));
        using var turns = new SemaphoreSlim(HoldsRecords(disk) ? 1 : _options.Disks.OpeningsAtOnce);
        await Task.WhenAll(disk.Replicas.Except(existing).Select(r => OpenSeriallyAsync(disk, r, turns, token)));
    }

    /// <summary>Opens one store on an open disk and returns the outcome. A failure is logged.</summary>
    public async ValueTask<StoreOpening> OpenStoreAsync(
        HostedDisk disk, HostedReplica replica, CancellationToken token)
    {
        Replica place = replica.Place;
        try
        {
            var aside = new DamagedFolder(disk.Disk!, place);
            await aside.FinishMoveAsync(token);
            replica.HasDamagedFolder = aside.Exists;
            await DiscardAsync(disk.Disk!, replica, token);
            await StagedFlags.PrepareAsync(View, disk.Disk!, replica, token);
            ReplicaPositions? positions = replica.IsCurrent ? setup.Positions : null;
            var check = new CheckedOpening(positions, disk.Disk!, replica, _logger);
            check.RequireStore();
            bool isBehind = await ReplicaBeginning.PrepareAsync(
                disk.Disk!,
                replica.Folder,
                PeersOf(place.Partition),
                _options.DurabilityMode,
                isLeaving: place.State == ReplicaState.Inactive,
                token);
            await check.MarkLossAsync(token);
            if (!check.HasLog)
            {
                RequireRoom(replica);
            }

            bool isOutdated = await HasOutdatedFullCopyAsync(disk.Disk!, replica, token);
            BlobStoreOptions options = OptionsOf(replica, isOutdated ? place with { Fragment = null } : place);
            (BlobStore store, bool isSalvaged) = await check.OpenAsync(options, setup, token);
            isBehind |= isSalvaged && PeersOf(place.Partition) == ReplicaPeers.Some;
            isBehind |= await check.IsRolledBackAsync(store, token);
            (bool hasRolledBack, bool hasLost, bool hasProvisional) = await check.ReadFlagsAsync(store);
            bool isOutrun = isOutdated || hasRolledBack;
            replica.HasLost = isBehind && hasLost;
            replica.OnOpened(store, isBehind || isOutrun, isBehind && !isOutrun && hasProvisional);
            if (isOutrun)
            {
                replica.OnOutrun(store);
            }

            await SettleAsync(replica, token);
            if (replica is { IsBehind: true, IsCurrent: true })
            {
                Log.ReplicaBehind(_logger, place.Partition, place.MountPath);
            }
            else if (place.Generation > 0)
            {
                positions?.OnRecoded(store);
            }

            return StoreOpening.Opened;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // No fault of a single replica may stop the node.
            replica.OnNotOpened(e);
            Log.ReplicaNotOpened(_logger, place.Partition, place.MountPath, e);
            return e is IOException ? StoreOpening.TryAgain : StoreOpening.Hopeless;
        }
    }

    /// <summary>
    /// Records that the replica is not the target of a move. A later move to this node is then a new placement, and the
    /// existing data is stale. Also records a promotion and a freeze. The caller holds the disk lock.
    /// </summary>
    public async ValueTask SettleAsync(HostedReplica replica, CancellationToken token)
    {
        bool settles = HasPeers(replica.Partition) && !IsMovedHere(replica.Partition);
        if (replica.Disk is not { } disk)
        {
            return;
        }

        try
        {
            await StagedFlags.MarkFilledAsync(View, disk, replica, token);
            if (!replica.IsCurrent || !(settles || replica.Place.IsFrozen))
            {
                return;
            }

            var flags = new ReplicaFlags(disk, replica.Folder);
            if (settles && flags.HasStore && !flags.HasSettled)
            {
                await flags.SetAsync(ReplicaFlags.Settled, token);
            }

            if (settles && replica.Place.Generation > 0 && flags.HasStaged)
            {
                disk.Delete($"{replica.Folder}/{TokenFile.StagedFileName}");
                await flags.ClearAsync(ReplicaFlags.Staged, token);
            }

            if (View.FindPartition(replica.Partition)?.Recoding is { Phase: RecodingPhase.Frozen } recoding
                && flags.HasStore && replica.FrozenFor != recoding.Generation)
            {
                await flags.SetAsync(ReplicaFlags.FrozenFor(recoding.Generation), token);
                (replica.FrozenFor, replica.FreezeFault) = (recoding.Generation, null);
            }
        }
        catch (IOException e)
        {
            // The disk is full, or its health has recorded the fault. The next opening or freeze retries.
            replica.FreezeFault = replica.Place.IsFrozen ? e.Message : replica.FreezeFault;
            Log.MaintenanceFailed(_logger, replica.Partition, e);
        }
    }

    /// <summary>
    /// Deletes the data of an earlier placement, which may hold blobs that peers have since deleted and purged. A
    /// marker in the folder identifies it, regardless of when the process was down.
    /// </summary>
    private async ValueTask DiscardAsync(IDisk disk, HostedReplica replica, CancellationToken token)
    {
        var flags = new ReplicaFlags(disk, replica.Folder);
        bool isOfEarlierPlace =
            replica.IsCurrent && IsMovedHere(replica.Partition) && (flags.HasSettled || flags.HasStaged);
        if (!replica.BeginsAnew && !isOfEarlierPlace)
        {
            return;
        }

        if (flags.HasStore || isOfEarlierPlace)
        {
            Log.ReplicaDiscarded(_logger, replica.Partition, replica.Host.MountPath);
            await flags.DeleteFolderAsync(token);
        }

        replica.BeginsAnew = false;
    }

    /// <summary>
    /// Whether the node missed the maps of a conversion that removed its full replica. That store opens like a
    /// rolled-back one, and so stays until its peers could rebuild the fragment.
    /// </summary>
    private async ValueTask<bool> HasOutdatedFullCopyAsync(
        IDisk disk, HostedReplica replica, CancellationToken token) =>
        replica.Place.Fragment is not null && replication is not null
        && new ReplicaFlags(disk, replica.Folder).HasStore
        && await InspectedDescriptor.ReadAsync(disk, replica.Folder, token) is { Fragment: null };

    private async Task OpenHoldingAsync(HostedDisk disk, CancellationToken token)
    {
        await disk.EnterAsync();
        try
        {
            await OpenDiskAsync(disk, token);
        }
        finally
        {
            disk.Exit();
        }
    }

    private static bool HoldsRecords(HostedDisk disk) => disk.Replicas.Any(replica => replica.Store?.LastLsn > 0);

    private bool HasLog(HostedReplica replica)
    {
        try
        {
            return new CheckedOpening(setup.Positions, replica.Disk!, replica, _logger).HasLog;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The opening meets the same fault, and reports it.
            return true;
        }
    }

    /// <summary>Keeps a first segment out of the space that the other stores need for deletes and compaction.</summary>
    /// <exception cref="DiskFullException">There is no room. The disk's worker tries again.</exception>
    private void RequireRoom(HostedReplica replica)
    {
        long[] segments =
            [.. replica.Host.Replicas.Where(other => other != replica).Select(other => other.Store?.SegmentBytes ?? 0)];
        if (!_options.ReserveSpace && segments.Length > 0 && HoldsRecords(replica.Host))
        {
            replica.Disk!.RequireFree(segments.Sum() + (2 * segments.Max()) + SegmentBytesOf(replica.Place));
        }
    }

    private bool HasPeers(PartitionId partition) => View.FindPartition(partition) is { Redundancy.HasPeers: true };

    private ReplicaPeers PeersOf(PartitionId partition) =>
        !HasPeers(partition) ? ReplicaPeers.None
        : replication is null ? ReplicaPeers.OutOfReach
        : ReplicaPeers.Some;

    private async Task OpenSeriallyAsync(
        HostedDisk disk, HostedReplica replica, SemaphoreSlim places, CancellationToken token)
    {
        await EnterAsync(places);
        try
        {
            token.ThrowIfCancellationRequested();
            await OpenStoreAsync(disk, replica, token);
        }
        finally
        {
            places.Release();
        }
    }

    // Waits without the token: a cancelled wait would complete off the simulator's thread.
    private static Task EnterAsync(SemaphoreSlim places) => places.WaitAsync();

    private async ValueTask<bool> TryOpenDiskAsync(HostedDisk disk, CancellationToken token)
    {
        IDisk? opened = null;
        try
        {
            opened = openDisk(disk.MountPath);
            Guid? mark = setup.Mounts is { } mounts
                ? await mounts.AdmitAsync(opened, disk.MountPath, token)
                : null;
            _metrics.AddDisk(opened.Name, setup.MountPrefix + disk.MountPath);
            disk.OnOpened(opened, mark);
            opened = null;
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.DiskNotOpened(_logger, disk.MountPath, e);
            disk.Health.OnNotOpened(e);
            return false;
        }
        finally
        {
            (opened as IDisposable)?.Dispose();
        }
    }

    private void ReportCapacity(HostedDisk disk)
    {
        DiskStatus status = disk.ToStatus();
        if (status.IsOvercommitted && _options.Disks.CapacityIsUpperBound)
        {
            Log.DiskBoundsReplicas(_logger, disk.MountPath, status.TotalBytes);
        }
        else if (status.IsOvercommitted)
        {
            Log.DiskOvercommitted(_logger, disk.MountPath, status.TotalBytes, status.AssignedBytes);
        }
    }

    private long SegmentBytesOf(Replica replica) => Math.Min(
        ToWholeChunks(Math.Max(replica.CapacityBytes / SegmentsPerReplica, _options.SegmentBytesMin)),
        Math.Max(
            _options.SegmentBytesMax,
            LargeSegmentBytesOf(replica)));

    /// <summary>A set's replicas may be small, and their segments would then stay up to half empty.</summary>
    private long ToWholeChunks(long bytes) => View.IsDiskSet && bytes > BlobLimits.SmallestSegmentBytes
        ? (((bytes - 1) / BlobLimits.SmallestSegmentBytes) + 1) * BlobLimits.SmallestSegmentBytes
        : bytes;

    /// <summary>A slow disk collects hundreds of cooled replicas, each with a tail and a spare segment.</summary>
    private long LargeSegmentBytesOf(Replica replica) => View.FindPartition(replica.Partition)?.Tier > 0
        ? 0
        : Math.Min(_options.LargeSegmentBytes, replica.CapacityBytes / LargeSegmentsPerReplica >> 20 << 20);

    /// <summary>
    /// A full disk keeps space for one segment per store for deletes, one for a compaction target, and one for
    /// compaction's other files.
    /// </summary>
    private long HeadroomOf(Replica replica)
    {
        long[] all = [.. View.ReplicasOf(setup.Node).Concat(replica.IsStaged ? [replica] : [])
            .Where(r => r.MountPath == replica.MountPath).Select(SegmentBytesOf)];

        // Large segments differ among the replicas of a disk, and each must leave room for the others'.
        return View.Layout.Tiers is not null || all.Any(bytes => bytes > _options.SegmentBytesMax)
            ? all.Sum() + (2 * all.DefaultIfEmpty().Max())
            : (all.Length + 2) * SegmentBytesOf(replica);
    }

    /// <summary>
    /// The LSN up to which tombstones have reached all peers in the current layout. A new replica has passed none.
    /// Staged replicas are no peers, so a partition keeps all tombstones while it is recoded.
    /// </summary>
    private long FloorOf(HostedReplica replica) => View.FindPartition(replica.Partition)?.Recoding is not null
        ? 0
        : _options.Maintenance.FloorOf(
            replica.Partition,
            View.FindPartition(replica.Partition)?.Replicas.Count ?? 0,
            replication?.Follows(replica) == true ? replication.FloorOf : null);

    private BlobStoreOptions OptionsOf(HostedReplica hosted, Replica replica) => new()
    {
        PartitionId = replica.Partition,
        Fragment = replica.Fragment,
        CapacityBytes = replica.CapacityBytes,
        SegmentBytes = SegmentBytesOf(replica),
        HeadroomBytes = HeadroomOf(replica),
        SparedBytes = _options.SparedBytes,
        SlackBytes = View.IsDiskSet ? SlackSegments * SegmentBytesOf(replica) : 0,
        DurabilityMode = _options.DurabilityMode,
        IndexRollEntries = _options.IndexRollEntries,
        FlushInterval = _options.LogFlushInterval,
        ReserveSpace = _options.ReserveSpace,
        DeletedRetention = _options.Maintenance.DeletedRetention,
        TombstoneFloorLsn = () => FloorOf(hosted),
        Filters = _options.Filters,
        SummaryFilesMin = _options.SummaryFilesMin,
        Metrics = _metrics,
        Ids = setup.Ids,
        Pool = setup.Pool,
    };
}

/// <summary>A layout and its moves to one node. Immutable.</summary>
/// <param name="Moved">Partitions whose replica on that node is the target of a move.</param>
internal sealed record Placement(ClusterView View, FrozenSet<PartitionId> Moved)
{
    public static Placement Of(ClusterView view, DataNodeId node) => new(
        view,
        view.Layout.PartitionLayout.Partitions
            .Where(entry => entry.Replicas.Any(
                place => place.Replaces is not null && place.Hostname == node.Host && place.Port == node.Port))
            .Select(entry => new PartitionId(entry.Id))
            .ToFrozenSet());
}

/// <summary>How opening a store ended.</summary>
internal enum StoreOpening
{
    Opened,

    /// <summary>The disk failed or the folder is locked. A retry may succeed.</summary>
    TryAgain,

    /// <summary>The folder's content is not this replica's. An operator must intervene.</summary>
    Hopeless,
}
