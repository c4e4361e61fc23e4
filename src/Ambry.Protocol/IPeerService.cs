namespace Ambry.Protocol;

/// <summary>
/// A node's server side of <see cref="IPeerClient"/> and <see cref="IReplicationClient"/>. A transport hands it
/// requests it has checked for form and limits. Thread safe.
/// </summary>
public interface IPeerService
{
    ValueTask<PeerError> PutAsync(PutBlobRequest request, CancellationToken token);

    /// <summary>The caller disposes the response.</summary>
    ValueTask<GetBlobResponse> GetAsync(GetBlobRequest request, CancellationToken token);

    /// <summary>
    /// Opens a blob as a file region, for zero-copy sending. The caller disposes the content. Returns null if the node
    /// or blob does not support that; use <see cref="GetAsync"/> then.
    /// </summary>
    ValueTask<PeerContent?> TryOpenContentAsync(GetBlobRequest request, CancellationToken token);

    ValueTask<PeerError> DeleteAsync(DeleteBlobRequest request, CancellationToken token);

    ValueTask<PeerError> UpdateTtlAsync(UpdateTtlRequest request, CancellationToken token);

    ValueTask<PeerError> UndeleteAsync(UndeleteBlobRequest request, CancellationToken token);

    /// <summary>By default the node ignores life versions.</summary>
    async ValueTask<LifeChangeResponse> ChangeLifeAsync(LifeChangeRequest request, CancellationToken token) =>
        new(request.IsUndelete
            ? await UndeleteAsync(new UndeleteBlobRequest(request.Id, request.ChangedAt), token)
            : await DeleteAsync(new DeleteBlobRequest(request.Id, request.ChangedAt), token));

    /// <summary>By default the node keeps no list, and its peers name every partition in their pulls.</summary>
    ChangedPartitionsResponse GetChangedPartitions(ChangedPartitionsRequest request) => new(PeerError.BadRequest);

    ValueTask<ReplicaMetadataResponse> GetReplicaMetadataAsync(
        ReplicaMetadataRequest request, CancellationToken token);

    /// <summary>The caller disposes the response.</summary>
    ValueTask<FetchBlobsResponse> FetchBlobsAsync(FetchBlobsRequest request, CancellationToken token);

    ValueTask<ClusterMapResponse> GetClusterMapAsync(long knownVersion, CancellationToken token);
}
