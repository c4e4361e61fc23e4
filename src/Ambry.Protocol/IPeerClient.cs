namespace Ambry.Protocol;

/// <summary>
/// The transport from the Router and Replication to data nodes. TCP in production, direct in one process, simulated in
/// tests. Thread safe. Expected outcomes are values; an exception is a defect or cancellation.
/// </summary>
public interface IPeerClient
{
    /// <summary>
    /// Stores a blob. <see cref="PeerError.None"/> means durable by the replica's durability mode, or already there
    /// with the same bytes. The request's memory must stay unchanged until the call completes.
    /// </summary>
    ValueTask<PeerError> PutAsync(DataNodeId node, PutBlobRequest request, CancellationToken token);

    /// <summary>Reads properties, user metadata and a range of content. The caller disposes the response.</summary>
    ValueTask<GetBlobResponse> GetAsync(DataNodeId node, GetBlobRequest request, CancellationToken token);

    /// <summary>Deletes a blob. Deleting a deleted blob returns <see cref="PeerError.Deleted"/>.</summary>
    ValueTask<PeerError> DeleteAsync(DataNodeId node, DeleteBlobRequest request, CancellationToken token);

    /// <summary>
    /// Extends a blob's TTL. Returns <see cref="PeerError.AlreadyUpdated"/> if it is already that long.
    /// </summary>
    ValueTask<PeerError> UpdateTtlAsync(DataNodeId node, UpdateTtlRequest request, CancellationToken token);

    /// <summary>Undeletes a blob. Returns <see cref="PeerError.NotDeleted"/> if it is not deleted.</summary>
    ValueTask<PeerError> UndeleteAsync(DataNodeId node, UndeleteBlobRequest request, CancellationToken token);

    /// <summary>Deletes or undeletes a blob, with life versions if the transport and the node support them.</summary>
    ValueTask<LifeChangeResponse> ChangeLifeAsync(DataNodeId node, LifeChangeRequest request, CancellationToken token);
}
