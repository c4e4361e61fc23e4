using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Metadata.Raft;
using Ambry.Node.Cluster;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Local;

/// <summary>The one node of a process with one data folder: a store on one disk, or a node of an own map.</summary>
internal sealed class FolderNodes(NodeContext process, IFolderDisk folder, bool onlyReads)
    : LocalNodes(process, onlyReads)
{
    private LocalNode? _only;

    public override IFolderDisk Folder => folder;

    public override ISecretFolder Secrets => folder;

    public override IReadOnlyList<LocalNode> All => _only is null ? [] : [_only];

    public override MetadataNode? LastingMember => _only?.Member;

    public override string? StorageFault => _only?.Storage switch
    {
        // A store on one disk has further faults only as repeats of the first.
        { Health: { IsReady: false } health } => string.Join("; ", HasOwnMap ? health.Faults : [health.Faults[0]]),
        { Id: var id } when !IsInMap(id) => $"the cluster map has no node {id}",
        _ => null,
    };

    public override IPeerClient Blobs => _only!.Client ?? Network!.Client;

    public override IReplicationClient Pulls => (IReplicationClient?)Network?.Client
        ?? new InProcessPeerClient(id => id == Options.Node ? _only?.Storage : null);

    public override IMetadataClient? MetadataPeers => Network?.Client;

    protected override IEnumerable<DataNodeId> Names => Options.Node is { } own ? [own] : [];

    protected override string HomeFolder => Options.DataFolder;

    private bool HasOwnMap => Options.Plan.HasOwnMap;

    /// <exception cref="StartupException">The folder is in use.</exception>
    public static async Task<LocalNodes> LockAsync(NodeContext process, bool onlyReads)
    {
        // Followers read the log of a Raft member, so it keeps the page cache.
        ServerOptions options = process.Options;
        IFolderDisk disk =
            process.OpenFolder(!options.CachesUploads && options.MetadataStore.Place == MetadataPlace.Local);
        string owner = onlyReads ? "an ambry process: stop it first" : "another ambry process";
        process.Lifetime.Own(disk.TryOwn(LockFile, () => Stop(process, options.DataFolder))
            ?? throw new StartupException($"{options.DataFolder} is held by {owner}."));
        if (await disk.TryReadAllAsync(StoreFork.FileName, ClusterMapStore.JsonBytesMax, default) is { } fork)
        {
            options = StoreFork.Parse(TextFile.Decode(fork)).Apply(options);
        }

        return new FolderNodes(process.With(options), disk, onlyReads);
    }

    protected override async Task<ClusterMapStore> OpenMapsAsync(ILogger logger, CancellationToken token) => HasOwnMap
        ? await ClusterMapStore.OpenAsync(folder, Options.FirstClusterMap, Options.DataCenter, logger, token)
        : ClusterMapStore.Fixed(folder, await DevLayout.LoadAsync(folder, token), logger);

    protected override async Task OpenNodesAsync(Func<Task> onMetadata, CancellationToken token)
    {
        LocalNode only = _only = HasOwnMap
            ? new MappedNode(this, Process, folder)
            : new SingleNode(this, Process, folder);
        await only.OpenAsync(onMetadata, token);
        if (!OnlyReads)
        {
            await only.FollowAsync(token);
            Maps.Use(async (_, stop) => await only.FollowAsync(stop));
        }
    }

    private bool IsInMap(DataNodeId id) => Maps.Live.Current.Layout.HardwareLayout.Datacenters
        .Any(dc => dc.DataNodes.Any(node => node.Hostname == id.Host && node.Port == id.Port));
}
