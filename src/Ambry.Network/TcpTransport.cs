using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Framed TCP between processes. Stateless.</summary>
public sealed class TcpTransport : IPeerTransport
{
    public IPeerConnections Connect(TcpPeerClientOptions options, NetworkServices services) =>
        new TcpPeerClient(options, services);

    public IPeerListener CreateListener(
        PeerListenerOptions options, IPeerService? blobs, IMetadataService? metadata, NetworkServices services) =>
        new PeerListener(options, blobs, metadata, services);
}
