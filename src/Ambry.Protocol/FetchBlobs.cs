namespace Ambry.Protocol;

/// <summary>The second phase of a pull: requests blobs of a partition, including deleted and expired ones.</summary>
/// <param name="Ids">1 to <see cref="PeerLimits.MaxBlobsPerFetch"/>, all of <paramref name="Partition"/>.</param>
public sealed record FetchBlobsRequest(DataNodeId Requester, PartitionId Partition, IReadOnlyList<BlobId> Ids)
{
    /// <summary>The fragment that the replica must hold; null for whole blobs.</summary>
    public FragmentId? Fragment { get; init; }
}

/// <summary>
/// The first requested blobs, in order: as many as fit into <see cref="PeerLimits.MaxFetchBytes"/>, and at least one.
/// The caller requests the rest again. Owns their memory. Not thread safe.
/// </summary>
/// <param name="error">An error of the whole request, in which case there are no blobs.</param>
public sealed class FetchBlobsResponse(PeerError error, IReadOnlyList<FetchedBlob> blobs, IDisposable? owner)
    : IDisposable
{
    private IDisposable? _owner = owner;

    public PeerError Error { get; } = error;

    /// <summary>Valid until <see cref="Dispose"/>.</summary>
    public IReadOnlyList<FetchedBlob> Blobs { get; } = blobs;

    public void Dispose()
    {
        _owner?.Dispose();
        _owner = null;
    }
}

/// <summary>One blob as a replica stores it. Both sender and receiver verify its content.</summary>
/// <param name="Error">None, or why there is no content: NotFound, Deleted, Expired, Corrupt.</param>
/// <param name="Properties">Includes the current expiry. Null when there is no content.</param>
public readonly record struct FetchedBlob(
    BlobId Id,
    PeerError Error,
    BlobProperties? Properties,
    ReadOnlyMemory<byte> UserMetadata,
    ReadOnlyMemory<byte> Content);
