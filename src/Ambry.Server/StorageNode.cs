using System.Collections.Frozen;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Server.Audit;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// A storage node: owns its disks and stores, serves peers' requests, and follows layout changes at run time. Thread
/// safe. A bad replica or disk returns errors while the others keep serving.
/// </summary>
public sealed class StorageNode : IPeerService, IAsyncDisposable
{
    /// <summary>The most records in one page.</summary>
    public const int MaxPageRecords = 4096;

    private readonly NodeState _state;
    private readonly BlobRequests _blobs;
    private readonly ReplicationRequests _pulls;
    private readonly ReplicaAdmin _admin;
    private readonly NodeWorkers _workers;
    private readonly LayoutFollower _layout;
    private readonly DiskReplacer _replacer;
    private readonly ReplicaPositions? _positions;
    private readonly ServerMetrics _metrics;
    private readonly ReplicationMetrics? _sharedMetrics;
    private readonly ILogger _logger;

    private StorageNode(StorageNodeSetup setup, StoreOpener opener, ReplicationEngine? replication, HostedSet hosted)
    {
        StorageNodeOptions options = setup.Options;
        TimeProvider time = setup.Time;
        _state = new NodeState(hosted);
        _logger = setup.Logger;
        Id = setup.Node;
        Replication = replication;
        Audit = new NodeAudit(_state, replication, setup);
        Admission = new AdmissionGate(options.RequestsInFlightMax, options.BytesInFlightMax);
        ReplicationAdmission = new AdmissionGate(
            options.ReplicationRequestsInFlightMax, options.ReplicationBytesInFlightMax);
        _metrics = setup.Meters is { } meters
            ? new ServerMetrics(meters) { MountPrefix = setup.MountPrefix }
            : ServerMetrics.None;
        Recoder? recoder = replication is null ? null : new Recoder(replication, () => _state.Requests);
        IndexFlush = new IndexFlushWorker(() => [.. _state.Hosted.All], _logger);
        Maintenance = new NodeMaintenance(options.Maintenance, time, _logger, replication is null ? null : id =>
        {
            replication.RequestRepair(id);
            recoder!.RequestRepair(id);
        });
        _blobs = new BlobRequests(_state, Admission, replication, _metrics, time, _logger)
        {
            ObjectAccount = options.Maintenance.ObjectAccount,
            Recoder = recoder,
        };
        _pulls = new ReplicationRequests(_state, ReplicationAdmission, replication, _metrics, time, _logger);
        _admin = new ReplicaAdmin(_state, opener, replication, _logger) { Recoder = recoder };
        _workers = new NodeWorkers(_state, setup, opener, replication, IndexFlush, Maintenance, _metrics)
        {
            Recoder = recoder,
        };
        _layout = new LayoutFollower(_state, opener, replication, _workers, _logger);
        _replacer = new DiskReplacer(setup, opener);
        _positions = setup.Positions;
        _sharedMetrics = replication is null ? null : setup.ReplicationMetrics;
    }

    public DataNodeId Id { get; }

    /// <summary>Flushes indexes. The host drives it through <see cref="Workers"/>.</summary>
    public IndexFlushWorker IndexFlush { get; }

    /// <summary>Compaction, scrub and hard delete. The host drives them through <see cref="Workers"/>.</summary>
    public NodeMaintenance Maintenance { get; }

    /// <summary>Null if the node has no replication.</summary>
    public ReplicationEngine? Replication { get; }

    public NodeAudit Audit { get; }

    /// <summary>
    /// All background workers of this node; the host runs one loop for each. Only a layout change replaces the list.
    /// The host checks it periodically, starts loops for new workers and stops those of removed ones.
    /// </summary>
    public IReadOnlyList<NodeWorker> Workers => _workers.All;

    /// <summary>One per disk, so that a hung disk blocks no other. Included in <see cref="Workers"/>.</summary>
    public IReadOnlyList<DiskWorker> DiskWorkers => _workers.Disks;

    /// <summary>One per disk, advancing replica states. Included in <see cref="Workers"/>.</summary>
    public IReadOnlyList<ReplicaLifeCycleWorker> LifeCycle => _workers.LifeCycle;

    /// <summary>The layout that this node follows.</summary>
    public ClusterView View => _state.Hosted.View;

    /// <summary>State of every disk.</summary>
    public IReadOnlyList<DiskStatus> Disks => [.. _state.Hosted.Disks.Select(d => d.ToStatus())];

    /// <summary>Whether a disk awaits a probe: it has had a fault, or the process is or just was idle.</summary>
    public bool HasUnprobedDisk => _state.Hosted.Disks.Any(disk => disk.Health.IsUnprobed || disk.Health.IsInDoubt);

    /// <summary>An estimate of the deleted content that compaction has yet to free.</summary>
    public long DeletedBytes => _state.Hosted.Replicas.Values.Sum(replica => replica.Store?.Deleted.HeldBytes ?? 0);

    /// <inheritdoc cref="Store.Compaction.DeletedContent.SlackBytes"/>
    public long SlackBytes => _state.Hosted.Replicas.Values.Sum(replica => replica.Store?.Deleted.SlackBytes ?? 0);

    /// <summary>State of every replica.</summary>
    public IReadOnlyList<ReplicaStatus> Replicas => [.. _state.Hosted.Replicas.Values.Select(StatusOf)];

    /// <summary>The node's part in the recodings of its map. <see cref="Replicas"/> has no staged replica.</summary>
    public IReadOnlyList<RecodingCondition> Recodings => [.. (_workers.Recoder?.Conditions ?? []).UnionBy(
        _state.Hosted.Others.Keys.Select(id => new RecodingCondition(id.Value)), report => report.Partition)];

    /// <inheritdoc cref="HostedDisk.OtherGenerations"/>
    public IReadOnlyList<string> OtherGenerations => [.. _state.Hosted.Disks.SelectMany(disk => disk.OtherGenerations
        .Select(name => $"{disk.MountPath}/{StoreOpener.PartitionsFolder}/{name}"))];

    /// <inheritdoc cref="HostedDisk.FormerMaps"/>
    public IReadOnlyList<string> FormerMaps =>
        [.. _state.Hosted.Disks.SelectMany(disk => disk.FormerMaps.Select(name => $"{disk.MountPath}/{name}"))];

    /// <summary>The blobs that the staged replicas lack.</summary>
    public IReadOnlyList<ReplicaGap> StagedGaps => _workers.Recoder?.Engine.Gaps ?? [];

    /// <summary>Whether the node is ready for requests.</summary>
    public NodeHealth Health
    {
        get
        {
            List<string> faults = [.. _state.IsStopped ? ["it is stopping"] : Array.Empty<string>()];
            if (DiskStatus.FaultOf(Disks) is { } fault)
            {
                faults.Add(fault);
            }

            faults.AddRange(Replicas
                .Where(r => (!r.IsServing || r.IsBeyondRepair) && !r.IsStopped && r.Reason is not null)
                .Select(r => $"partition {r.Partition} does not serve: {r.Reason}{RemedyOf(r)}"));
            return new NodeHealth(faults.Count == 0, faults);
        }
    }

    internal AdmissionGate Admission { get; }

    internal AdmissionGate ReplicationAdmission { get; }

    /// <summary>Opens the disks and replicas that the view assigns to this node.</summary>
    /// <param name="openDisk">Opens the disk at a mount path. The node disposes it if it is disposable.</param>
    public static async ValueTask<StorageNode> OpenAsync(
        StorageNodeSetup setup, Func<string, IDisk> openDisk, CancellationToken token)
    {
        setup.Options.Validate();
        ReplicationEngine? replication = ReplicateWith(setup);
        var opener = new StoreOpener(setup, openDisk, replication);
        var nothing = new HostedSet(setup.View, [], FrozenDictionary<PartitionId, HostedReplica>.Empty);
        HostedChange change = nothing.To(setup.View, opener);
        foreach (HostedReplica replica in change.Added)
        {
            replica.IsOfNewPartition = setup.Positions?.Precede(replica.Partition) == true;
            replica.Host.Add(replica);
        }

        await opener.OpenAllAsync(change.Next.Disks, token);
        var node = new StorageNode(setup, opener, replication, change.Next);
        node._workers.Refresh();
        await (replication?.RememberAsync(token) ?? Task.CompletedTask);
        node._metrics.Register(node);
        Log.Opened(
            setup.Logger, setup.Node, change.Added.Count, change.Added.Count(r => r.Store is null));
        return node;
    }

    /// <summary>Has the disks probed soon, because a call outside the node has failed on them.</summary>
    public void SuspectDisks()
    {
        foreach (HostedDisk disk in _state.Hosted.Disks)
        {
            disk.Health.OnOutsideFault();
        }
    }

    public ValueTask<PeerError> PutAsync(PutBlobRequest request, CancellationToken token) =>
        _blobs.PutAsync(request, token);

    public ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token) =>
        _blobs.DeleteAsync(request, token);

    public ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DateTimeOffset deletedAt) =>
        _blobs.DeleteTogetherAsync(ids, deletedAt);

    public ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token) =>
        _blobs.UpdateTtlAsync(request, token);

    public ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token) =>
        _blobs.UndeleteAsync(request, token);

    public ValueTask<LifeChangeResponse> ChangeLifeAsync(LifeChangeRequest request, CancellationToken token) =>
        _blobs.ChangeLifeAsync(request, token);

    public ValueTask<GetBlobResponse> GetAsync(GetBlobRequest request, CancellationToken token) =>
        _blobs.GetAsync(request, token);

    public ValueTask<PeerContent?> TryOpenContentAsync(GetBlobRequest request, CancellationToken token) =>
        _blobs.TryOpenContentAsync(request, token);

    public ChangedPartitionsResponse GetChangedPartitions(ChangedPartitionsRequest request) =>
        _pulls.GetChangedPartitions(request);

    public ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        ReplicaMetadataRequest request, CancellationToken token) =>
        _pulls.GetReplicaMetadataAsync(request, token);

    public ValueTask<FetchBlobsResponse> FetchBlobsAsync(FetchBlobsRequest request, CancellationToken token) =>
        _pulls.FetchBlobsAsync(request, token);

    public ValueTask<ClusterMapResponse> GetClusterMapAsync(long knownVersion, CancellationToken token) =>
        _pulls.GetClusterMapAsync(knownVersion, token);

    /// <inheritdoc cref="ReplicaAdmin.StopReplicaAsync"/>
    public ValueTask<PeerError> StopReplicaAsync(PartitionId partition, CancellationToken token) =>
        _admin.StopReplicaAsync(partition, token);

    /// <inheritdoc cref="ReplicaAdmin.StartReplicaAsync"/>
    public ValueTask<PeerError> StartReplicaAsync(PartitionId partition, CancellationToken token) =>
        _admin.StartReplicaAsync(partition, token);

    /// <inheritdoc cref="ReplicaAdmin.GiveUpAsync"/>
    public ValueTask<PeerError> GiveUpAsync(BlobId id, CancellationToken token) =>
        _admin.GiveUpAsync(id, token);

    /// <inheritdoc cref="ReplicaAdmin.EnableRequests"/>
    public PeerError EnableRequests(PartitionId partition, PeerOperation operation) =>
        _admin.EnableRequests(partition, operation);

    /// <inheritdoc cref="ReplicaAdmin.DisableRequests"/>
    public PeerError DisableRequests(PartitionId partition, PeerOperation operation) =>
        _admin.DisableRequests(partition, operation);

    /// <inheritdoc cref="ReplicaAdmin.ListBlobsAsync"/>
    public ValueTask<BlobPage> ListBlobsAsync(
        PartitionId partition, long after, int max, bool verifyContent, CancellationToken token) =>
        _admin.ListBlobsAsync(partition, after, max, verifyContent, token);

    /// <inheritdoc cref="LayoutFollower.ApplyAsync"/>
    public ValueTask ApplyAsync(ClusterView view, CancellationToken token) =>
        _layout.ApplyAsync(view, token);

    /// <summary>Admits the disk that is now at the mount path of a failed one, and creates its replicas anew.</summary>
    /// <exception cref="IOException">The new disk or the data folder is unusable.</exception>
    public ValueTask<DiskReplacement> ReplaceDiskAsync(string mountPath, CancellationToken token) =>
        _state.Hosted.Disks.FirstOrDefault(disk => disk.MountPath == mountPath) is { } failed
            ? _replacer.ReplaceAsync(failed, token)
            : ValueTask.FromResult(DiskReplacement.UnknownPath);

    /// <inheritdoc cref="StrayFolders.ListAsync"/>
    public async Task<IReadOnlyList<string>> ListStrayFoldersAsync() =>
        [.. (await Task.WhenAll(_state.Hosted.Disks.Select(StrayFolders.ListAsync))).SelectMany(found => found)];

    /// <summary>Updates <see cref="StorageNodeSetup.Positions"/>. Also works after the node has closed.</summary>
    public void UpdatePositions() => _positions?.Update(_state.Hosted);

    /// <summary>Compacts one partition or all now. Returns null if a round is already running.</summary>
    public ValueTask<CompactionRound?> TryCompactAsync(PartitionId? partition, CancellationToken token) =>
        partition is { } one ? Maintenance.TryCompactAsync(one, token) : Maintenance.TryCompactAsync(token);

    /// <summary>
    /// Refuses new requests, persists the replication tokens, and closes the stores and then the disks. Stop the loops
    /// of <see cref="Workers"/> first.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (!_state.TryStop())
        {
            return;
        }

        await Maintenance.SaveAsync();
        await _layout.CloseAllAsync();
        _metrics.Unregister();
        _sharedMetrics?.Unregister(Replication!);
        Log.Closed(_logger, Id);
    }

    private ReplicaStatus StatusOf(HostedReplica replica)
    {
        IReadOnlyList<ReplicaGap> gaps = Replication?.GapsOf(replica.Partition) ?? [];
        bool areUndecided = gaps.Count > 0 && Replication!.GapsAwaitSilentPeers(replica.Partition);
        return replica.ToStatus(gaps, areUndecided) with { Check = Replication?.CheckOf(replica.Partition) };
    }

    private string RemedyOf(ReplicaStatus replica) => _state.Hosted.Replicas.GetValueOrDefault(replica.Partition) switch
    {
        { HasPeers: true, NeedsRebuild: true, IsRebuiltTooOften: true } hosted =>
            $" (it was rebuilt {DamagedFolder.RebuildsMax} times in a week; replace the disk, or stop the node and "
            + $"move {replica.MountPath}/{hosted.Folder} aside)",
        { HasPeers: true, NeedsRebuild: true } => " (it is rebuilt when its peers can; the log names any obstacle)",
        { HasPeers: true, IsDamaged: true } hosted =>
            $" (stop the node and move {replica.MountPath}/{hosted.Folder} aside: the next start copies it from its "
            + "peers)",
        _ => "",
    };

    private static ReplicationEngine? ReplicateWith(StorageNodeSetup setup) => setup.Replication is not { } client
        ? null
        : new ReplicationEngine(new ReplicationSetup
        {
            Self = setup.Node,
            Client = client,
            Machines = setup.Machines,
            Options = setup.ReplicationOptions,
            Time = setup.Time,
            Ids = setup.Ids,
            Logger = setup.Logger,
            Metrics = setup.ReplicationMetrics
                ?? (setup.Meters is { } meters ? new ReplicationMetrics(meters) : ReplicationMetrics.None),
            Observer = setup.Observer,
            Activity = setup.Activity,
        });
}
