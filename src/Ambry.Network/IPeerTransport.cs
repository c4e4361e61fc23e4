using System.Net;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Carries the requests between the processes of a store: TCP, or a simulated network. Thread safe.</summary>
public interface IPeerTransport
{
    IPeerConnections Connect(TcpPeerClientOptions options, NetworkServices services);

    /// <param name="blobs">Null for a node without disks.</param>
    /// <param name="metadata">Null for a node that is not a metadata replica.</param>
    IPeerListener CreateListener(
        PeerListenerOptions options, IPeerService? blobs, IMetadataService? metadata, NetworkServices services);
}

/// <summary>A process's calls to its peers. Thread safe. Disposal completes pending calls with Unreachable.</summary>
public interface IPeerConnections : IPeerClient, IReplicationClient, IMetadataClient, IAsyncDisposable
{
    /// <summary>Asks for the status report of a node's process.</summary>
    ValueTask<PeerReport> GetReportAsync(DataNodeId node, bool hasDetails, CancellationToken token);

    /// <summary>Sends a request in JSON to a node's process.</summary>
    ValueTask<PeerReport> AuditAsync(DataNodeId node, byte[] json, CancellationToken token);
}

/// <summary>Serves one node's peers. Thread safe. Disposal closes everything at once.</summary>
public interface IPeerListener : IAsyncDisposable
{
    /// <summary>The addresses of unauthenticated connections; empty if authentication is required.</summary>
    IReadOnlyCollection<IPAddress> UnprovenPeers { get; }

    /// <exception cref="System.Net.Sockets.SocketException">The address is in use.</exception>
    void Start();

    /// <summary>Takes no further requests, finishes the running ones within a limit, and closes.</summary>
    Task DrainAsync(CancellationToken token);
}
