using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>A process's calls to its peers. Thread safe. Disposal completes pending calls with Unreachable.</summary>
public interface IPeerConnections : IPeerClient, IReplicationClient, IMetadataClient, IAsyncDisposable
{
    /// <summary>Asks for the status report of a node's process.</summary>
    ValueTask<PeerReport> GetReportAsync(DataNodeId node, bool hasDetails, CancellationToken token);

    /// <summary>Sends a request in JSON to a node's process.</summary>
    ValueTask<PeerReport> AuditAsync(DataNodeId node, byte[] json, CancellationToken token);
}
