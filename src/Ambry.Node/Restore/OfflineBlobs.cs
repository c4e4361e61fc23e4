using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Node.Cluster;
using Ambry.Node.Local;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Node.Restore;

/// <summary>
/// Reads blobs for a process that is stopped and has no metadata store: from its own disks, and from the data nodes
/// that run. It listens nowhere, and neither replicates nor compacts. Dispose releases the folders.
/// </summary>
internal sealed class OfflineBlobs : IBlobListing, IAsyncDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly NodeContext _node;
    private ClusterBlobListing _own = null!;
    private ClusterBlobListing _others = null!;

    public OfflineBlobs(ServerOptions options, Machine machine) =>
        _node = new(options, machine, NullLoggerFactory.Instance, _services.GetRequiredService<IMeterFactory>());

    public LocalNodes Local { get; private set; } = null!;

    public IBlobRouter Router { get; private set; } = null!;

    /// <summary>Why disks or replicas of this node do not serve, or lack records.</summary>
    public IReadOnlyList<string> Faults =>
        [.. Local.All.SelectMany(node => node.Gaps), .. Local.Set?.Warnings ?? []];

    public IReadOnlyList<PartitionId> Partitions => _own.Partitions;

    /// <summary>The data nodes of the cluster map.</summary>
    public IEnumerable<DataNodeId> Nodes => NodesOf(Local.Maps);

    /// <inheritdoc cref="LocalNodes.LockToReadAsync"/>
    public async Task LockAsync() => Local = await LocalNodes.LockToReadAsync(_node);

    /// <summary>Call it after <see cref="LockAsync"/>.</summary>
    /// <exception cref="StartupException">The cluster map, a disk or a credential is unusable.</exception>
    public async Task OpenAsync(CancellationToken token)
    {
        await Local.ConnectAsync(token);
        ServerOptions options = Local.Process.Options;
        if (options.Plan == NodePlan.OneDisk && NodesOf(Local.Maps).Any(node => node != DevLayout.Node))
        {
            throw new StartupException(
                $"{options.DataFolder} belongs to a process that starts with --config: restore it with --config too.");
        }

        await FetchNewestMapAsync(Local.Maps, Local.Pulls, token);
        await Local.OpenAsync(onMetadata: () => Task.CompletedTask, token);
        LiveClusterMap maps = Local.Maps.Live;
        Router = new BlobRouter(
            maps, Local.Blobs, new RouterOptions(), _node.Ids, _node.Time, NullLogger<BlobRouter>.Instance);
        _own = new ClusterBlobListing(maps, new InProcessPeerClient(Local.StorageNodes));
        _others = new ClusterBlobListing(maps, Local.Pulls);
    }

    public IReadOnlyList<DataNodeId> ReplicasOf(PartitionId partition) => _own.ReplicasOf(partition);

    public int ReplicasNeededFor(PartitionId partition) => _own.ReplicasNeededFor(partition);

    /// <summary>Whether no other node can have the partition, so that starting one would not help.</summary>
    public bool IsOnlyHere(PartitionId partition) =>
        !Local.Process.Options.Plan.HasPeers
        || ReplicasOf(partition).All(node => node == Local.Process.Options.Node);

    public ValueTask<BlobListPage> ReadAsync(BlobListPosition after, int maxRecords, CancellationToken token) =>
        (after.Node == Local.Process.Options.Node ? _own : _others).ReadAsync(after, maxRecords, token);

    public async ValueTask DisposeAsync()
    {
        await _node.Lifetime.DisposeAsync();
        await _services.DisposeAsync();
    }

    private static IEnumerable<DataNodeId> NodesOf(ClusterMapStore maps) =>
        maps.Live.Current.Layout.HardwareLayout.Datacenters
            .SelectMany(datacenter => datacenter.DataNodes)
            .Select(node => new DataNodeId(node.Hostname, node.Port));

    /// <summary>An outdated map may lack the partition of the newest backup.</summary>
    private async Task FetchNewestMapAsync(ClusterMapStore maps, IReplicationClient peers, CancellationToken token)
    {
        foreach (DataNodeId node in NodesOf(maps).Where(node => node != Local.Process.Options.Node))
        {
            ClusterMapResponse response = await peers.GetClusterMapAsync(node, maps.Live.Current.Layout.Version, token);
            if (response is { Error: PeerError.None, Json.IsEmpty: false })
            {
                await maps.OfferAsync(response.Json, node.ToString(), editedFrom: null, token);
            }
        }
    }
}
