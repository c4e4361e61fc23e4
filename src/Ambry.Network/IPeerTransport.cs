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
