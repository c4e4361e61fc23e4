using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.Fences;
using Ambry.Node.Peers;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Node.Restore;

/// <summary>
/// Reads blobs for a process that is stopped and has no metadata store: from its own disks, and from the data nodes
/// that run. It listens nowhere, and neither replicates nor compacts. The caller holds the data folder's lock.
/// </summary>
internal sealed class OfflineBlobs : IBlobListing, IAsyncDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly NodeContext _node;
    private ClusterBlobListing _own = null!;
    private ClusterBlobListing _others = null!;

    private OfflineBlobs(ServerOptions options) =>
        _node = new NodeContext(options, NullLoggerFactory.Instance, _services.GetRequiredService<IMeterFactory>());

    public IBlobRouter Router { get; private set; } = null!;

    /// <summary>Why disks or replicas of this node do not serve, or lack records.</summary>
    public IReadOnlyList<string> Faults { get; private set; } = [];

    public IReadOnlyList<PartitionId> Partitions => _own.Partitions;

    /// <exception cref="StartupException">The cluster map, a disk or a credential is unusable.</exception>
    public static Task<OfflineBlobs> OpenAsync(ServerOptions options, FileDisk folder, CancellationToken token) =>
        OpenAsync(options, blobs => blobs.OpenAsync(folder, token));

    /// <summary>Opens the disks of a set that have data.</summary>
    public static Task<OfflineBlobs> OpenAsync(ServerOptions options, SetPlan plan, CancellationToken token) =>
        OpenAsync(options, blobs => blobs.OpenSetAsync(plan, token));

    public IReadOnlyList<DataNodeId> ReplicasOf(PartitionId partition) => _own.ReplicasOf(partition);

    public int ReplicasNeededFor(PartitionId partition) => _own.ReplicasNeededFor(partition);

    /// <summary>Whether no other node can have the partition, so that starting one would not help.</summary>
    public bool IsOnlyHere(PartitionId partition) =>
        _node.Options.IsDev || ReplicasOf(partition).All(node => node == _node.Options.Node);

    public ValueTask<BlobListPage> ReadAsync(BlobListPosition after, int maxRecords, CancellationToken token) =>
        (after.Node == _node.Options.Node ? _own : _others).ReadAsync(after, maxRecords, token);

    public async ValueTask DisposeAsync()
    {
        await _node.Lifetime.DisposeAsync();
        await _services.DisposeAsync();
    }

    private static async Task<OfflineBlobs> OpenAsync(ServerOptions options, Func<OfflineBlobs, Task> open)
    {
        var blobs = new OfflineBlobs(options);
        try
        {
            await open(blobs);
            return blobs;
        }
        catch
        {
            await blobs.DisposeAsync();
            throw;
        }
    }

    private static IEnumerable<DataNodeId> NodesOf(ClusterMapStore maps) =>
        maps.Live.Current.Layout.HardwareLayout.Datacenters
            .SelectMany(datacenter => datacenter.DataNodes)
            .Select(node => new DataNodeId(node.Hostname, node.Port));

    private static IEnumerable<string> DescribeOlderCopies(
        StorageNode storage, Dictionary<PartitionId, RecordedPosition> recorded) => storage.Replicas
        .Where(replica => replica.IsServing && replica.LastLsn < recorded.GetValueOrDefault(replica.Partition).Lsn)
        .Select(replica => $"partition {replica.Partition} is an older copy, and may lack the newest backup");

    private async Task OpenSetAsync(SetPlan plan, CancellationToken token)
    {
        var maps = new LiveClusterMap(new ClusterView(plan.Layout, _node.Options.DataCenter));
        Dictionary<DataNodeId, StorageNode> nodes = [];
        var local = new InProcessPeerClient(nodes.GetValueOrDefault);
        foreach (FolderPlan disk in plan.Folders.Where(folder => folder.Step == FolderStep.Keep))
        {
            ServerOptions own = _node.Options with { DataFolder = disk.Facts.Folder, Node = disk.Node };
            StorageNode storage = _node.Lifetime.Own(await OpenStorageAsync(own, null, maps.Current, local, [], token));
            nodes[storage.Id] = storage;
            Faults = [.. Faults, .. storage.Health.Faults.Select(fault => $"{own.DataFolder}: {fault}")];
        }

        Router = new BlobRouter(
            maps, local, new RouterOptions(), _node.Ids, _node.Time, NullLogger<BlobRouter>.Instance);
        _own = _others = new ClusterBlobListing(maps, local);
    }

    private async Task OpenAsync(FileDisk folder, CancellationToken token)
    {
        ServerOptions options = _node.Options;
        NodeNetwork? network = options.IsDev ? null : await NodeNetwork.OpenAsync(_node, token);
        ClusterMapStore maps = _node.Lifetime.Own(options.IsDev
            ? ClusterMapStore.Fixed(folder, await DevLayout.LoadAsync(folder, token), NullLogger.Instance)
            : await ClusterMapStore.OpenAsync(
                folder, options.FirstClusterMap, options.DataCenter, NullLogger.Instance, token));
        if (options.IsDev && NodesOf(maps).Any(node => node != DevLayout.Node))
        {
            throw new StartupException(
                $"{options.DataFolder} belongs to a process that starts with --config: restore it with --config too.");
        }

        if (network is not null)
        {
            await FetchNewestMapAsync(maps, network.Client, token);
        }

        StorageNode? storage = null;
        var local = new InProcessPeerClient(id => id == options.Node ? storage : null);
        IReplicationClient peers = network is null ? local : network.Client;
        if (options.Has(NodeRole.Data))
        {
            ClusterView view = maps.Live.Current;
            Fence? fence = await new FenceCopies(options, folder, NullLogger.Instance).ReadAsync(view, token);
            var onlyCopies = (fence?.Replicas ?? []).Where(entry => entry.Value.IsOnlyCopy).ToDictionary();
            MountRegister? mounts = options.IsDev ? null : await MountRegister.OpenAsync(folder, _node.Ids, token);
            storage = _node.Lifetime.Own(await OpenStorageAsync(options, mounts, view, peers, onlyCopies, token));
            Faults = [.. storage.Health.Faults, .. DescribeOlderCopies(storage, onlyCopies)];
        }

        IPeerClient client = network is null ? local
            : storage is null ? network.Client
            : new LocalFirstPeerClient(
                storage.Id, local, network.Client, _node.Content, _node.Memory.PeerContentBytes, _node.Time);
        Router = new BlobRouter(
            maps.Live, client, new RouterOptions(), _node.Ids, _node.Time, NullLogger<BlobRouter>.Instance);
        _own = new ClusterBlobListing(maps.Live, local);
        _others = new ClusterBlobListing(maps.Live, peers);
    }

    /// <summary>Nothing drives the node's workers, so it only answers reads.</summary>
    private async Task<StorageNode> OpenStorageAsync(
        ServerOptions options,
        MountRegister? mounts,
        ClusterView view,
        IReplicationClient peers,
        Dictionary<PartitionId, RecordedPosition> onlyCopies,
        CancellationToken token)
    {
        var storage = new StorageNodeOptions
        {
            DurabilityMode = options.Durability,
            SegmentBytesMax = options.SegmentBytes,
            ReserveSpace = options.ReserveSpace,
            Disks = new DiskHealthOptions { CapacityIsUpperBound = options.IsDev },
        };
        var setup = new StorageNodeSetup(view, options.Node!.Value, storage, _node.Ids, _node.Time, NullLogger.Instance)
        {
            Mounts = mounts,
            Replication = peers,

            // A missing replica must not be created empty, but an older copy still has backups to offer.
            Positions = new ReplicaPositions(
                onlyCopies.Select(entry => KeyValuePair.Create(entry.Key, entry.Value with { Lsn = 0 }))),
        };
        return await StorageNode.OpenAsync(setup, OpenDisk, token);

        IDisk OpenDisk(string mountPath) =>
            Path.GetFullPath(options.IsDev ? mountPath.TrimStart('/') : mountPath, options.DataFolder) is var path
            && Directory.Exists(path)
                ? new FileDisk(path)
                : throw new DirectoryNotFoundException($"{path} is missing.");
    }

    /// <summary>An outdated map may lack the partition of the newest backup.</summary>
    private async Task FetchNewestMapAsync(ClusterMapStore maps, IReplicationClient peers, CancellationToken token)
    {
        foreach (DataNodeId node in NodesOf(maps).Where(node => node != _node.Options.Node))
        {
            ClusterMapResponse response = await peers.GetClusterMapAsync(node, maps.Live.Current.Layout.Version, token);
            if (response is { Error: PeerError.None, Json.IsEmpty: false })
            {
                await maps.OfferAsync(response.Json, node.ToString(), editedFrom: null, token);
            }
        }
    }
}
