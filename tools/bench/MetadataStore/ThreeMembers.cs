using Ambry.Bench.Cluster;
using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// Three Raft members and a client in this process, over real connections. They share its processors and disk.
/// </summary>
internal sealed class ThreeMembers : IMetadataHost
{
    private const int Count = 3;

    private readonly Stack<IAsyncDisposable> _parts = new();
    private readonly List<FileDisk> _disks = [];
    private readonly RandomIdSource _ids = new();
    private ClusterMetadataStore? _store;

    private ThreeMembers()
    {
    }

    public IMetadataStore Store => _store!;

    public ClusterMetadataStore Cluster => _store!;

    public List<MetadataNode> Members { get; } = [];

    public static async ValueTask<IMetadataHost> OpenHostAsync(
        string folder, int shards, TimeProvider time, CancellationToken token) =>
        await StartAsync(
            folder, [.. Enumerable.Repeat(new MetadataOptions { ShardCount = shards }, Count)], time, token);

    /// <param name="options">One for each node. Those after the third wait to be added.</param>
    public static async ValueTask<ThreeMembers> StartAsync(
        string folder, MetadataOptions[] options, TimeProvider time, CancellationToken token)
    {
        var host = new ThreeMembers();
        try
        {
            await host.OpenAsync(folder, options, time, token);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        _disks.ForEach(disk => disk.Dispose());
    }

    private async Task OpenAsync(string folder, MetadataOptions[] options, TimeProvider time, CancellationToken token)
    {
        DataNodeId[] nodes =
            [.. options.Select(_ => new DataNodeId("127.0.0.1", LocalCluster.FreePort()))];
        var services = new NetworkServices(time, NullLogger.Instance);
        foreach (var node in nodes)
        {
            var disk = new FileDisk(Path.Combine(folder, $"member-{node.Port}"));
            _disks.Add(disk);
            var client = Own(new TcpPeerClient(new TcpPeerClientOptions(), services));
            var member = Own(await MetadataNode.OpenAsync(
                new MetadataNodeSetup
                {
                    Disk = disk,
                    Folder = "mapping",
                    Options = options[Members.Count],
                    Store = () => _store,
                    Self = node,
                    FirstMembers = Members.Count < Count ? nodes[..Count] : [],
                    Client = client,
                    Ids = _ids,
                    Time = time,
                    Logs = NullLoggerFactory.Instance,
                },
                token));
            var listener = Own(new PeerListener(
                new PeerListenerOptions { Listen = new(System.Net.IPAddress.Loopback, node.Port) },
                null,
                member,
                services));
            listener.Start();
            Members.Add(member);
        }

        _store = Own(await ClusterMetadataStore.OpenAsync(
            new ClusterMetadataSetup
            {
                Seeds = nodes,
                Client = Own(new TcpPeerClient(new TcpPeerClientOptions(), services)),
                Ids = _ids,
                Time = time,
                Logs = NullLoggerFactory.Instance,
            },
            token));
    }

    private T Own<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }
}
