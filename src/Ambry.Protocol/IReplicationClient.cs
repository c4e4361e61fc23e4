namespace Ambry.Protocol;

/// <summary>
/// The transport for replication and cluster map requests. TCP in production, direct in one process, simulated in
/// tests. Thread safe. Expected outcomes are values; an exception is a defect or cancellation.
/// </summary>
public interface IReplicationClient
{
    /// <summary>Returns the partitions that have changed on a peer. By default the peer does not know.</summary>
    ValueTask<ChangedPartitionsResponse> GetChangedPartitionsAsync(
        DataNodeId node, ChangedPartitionsRequest request, CancellationToken token) =>
        new(new ChangedPartitionsResponse(PeerError.BadRequest));

    /// <summary>Returns a peer's records after the given positions.</summary>
    ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        DataNodeId node, ReplicaMetadataRequest request, CancellationToken token);

    /// <summary>Blobs with their content. The caller disposes the response.</summary>
    ValueTask<FetchBlobsResponse> FetchBlobsAsync(
        DataNodeId node, FetchBlobsRequest request, CancellationToken token);

    /// <summary>
    /// Reads the fragment that <see cref="GetBlobRequest.Fragment"/> names. The caller disposes the response. By
    /// default the transport carries no fragments.
    /// </summary>
    ValueTask<GetBlobResponse> GetFragmentAsync(DataNodeId node, GetBlobRequest request, CancellationToken token) =>
        new(new GetBlobResponse(PeerError.BadRequest));

    /// <summary>The node's cluster map when it is newer than <paramref name="knownVersion"/>.</summary>
    ValueTask<ClusterMapResponse> GetClusterMapAsync(DataNodeId node, long knownVersion, CancellationToken token);
}

/// <param name="Version">The version of the responding node's map.</param>
/// <param name="Json">The map in its JSON form; empty when it is not newer than the known version.</param>
public sealed record ClusterMapResponse(PeerError Error, long Version, ReadOnlyMemory<byte> Json);
