namespace Ambry.Protocol;

/// <summary>
/// Offered by an <see cref="IPeerClient"/> that calls its nodes directly. The network has no such request. Thread safe.
/// </summary>
public interface IBatchDeleteClient
{
    /// <summary>
    /// Deletes blobs of one partition together. Returns, for each, whether this call has deleted it. It reports no
    /// errors: use <see cref="IPeerClient.DeleteAsync"/> for the others.
    /// </summary>
    ValueTask<bool[]> DeleteTogetherAsync(DataNodeId node, IReadOnlyList<BlobId> ids, DateTimeOffset deletedAt);
}
