using System.Net;
using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.Feed;

/// <summary>
/// A Raft member on real files and connections that can be stopped and started again. It retains no log for absent
/// members, so that they need snapshots. One caller at a time.
/// </summary>
internal sealed class RestartedMember(string folder, DataNodeId self, DataNodeId[] all, ILoggerFactory logs)
    : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _parts = new();
    private FileDisk? _disk;

    public MetadataNode Node { get; private set; } = null!;

    public async Task StartAsync(CancellationToken token)
    {
        var services = new NetworkServices(TimeProvider.System, NullLogger.Instance);
        var client = new TcpPeerClient(new TcpPeerClientOptions(), services);
        _parts.Push(client);
        _disk = new FileDisk(Path.Combine(folder, $"member-{self.Port}"));
        Node = await MetadataNode.OpenAsync(
            new MetadataNodeSetup
            {
                Disk = _disk,
                Folder = "mapping",
                Options = new MetadataOptions { LogSegmentBytes = 2 << 20 },
                LogOptions = new() { RetainBytes = 0 },
                Self = self,
                FirstMembers = all,
                Client = client,
                Ids = new RandomIdSource(),
                Time = TimeProvider.System,
                Logs = logs,
            },
            token);
        _parts.Push(Node);
        var listener = new PeerListener(
            new PeerListenerOptions { Listen = new(IPAddress.Loopback, self.Port) }, null, Node, services);
        _parts.Push(listener);
        listener.Start();
    }

    /// <summary>Breaks the incoming connections and closes the member, without a handover of leadership.</summary>
    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }

        _disk?.Dispose();
        _disk = null;
    }
}
