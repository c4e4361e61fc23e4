namespace Ambry.Protocol;

/// <summary>Asks one replica to delete or undelete a blob, and to return the blob's life version.</summary>
/// <param name="ChangedAt">The router's timestamp; the same on every replica.</param>
/// <param name="LifeVersionMin">A replica that has missed undeletes raises the blob to this life version.</param>
public sealed record LifeChangeRequest(BlobId Id, bool IsUndelete, DateTimeOffset ChangedAt, ushort LifeVersionMin = 0)
{
    /// <summary>
    /// Whether a replica leaves the blob alone if the change would take it beyond <see cref="LifeVersionMin"/>. It then
    /// responds <see cref="PeerError.NotDeleted"/> to a delete, and <see cref="PeerError.Deleted"/> to an undelete.
    /// </summary>
    public bool IsConditional { get; init; }

    /// <summary>Whether a store has left the blob alone because the request <see cref="IsConditional"/>.</summary>
    public bool IsDeferredBy(PeerError error) =>
        IsConditional && error == (IsUndelete ? PeerError.Deleted : PeerError.NotDeleted);

    /// <summary>Sends the request in the form that every release takes, which has no life version.</summary>
    public async ValueTask<LifeChangeResponse> SendPlainAsync(
        IPeerClient peers, DataNodeId node, CancellationToken token) => new(IsUndelete
        ? await peers.UndeleteAsync(node, new UndeleteBlobRequest(Id, ChangedAt), token)
        : await peers.DeleteAsync(node, new DeleteBlobRequest(Id, ChangedAt), token));
}

/// <param name="LifeVersion">The blob's life version after the request; null if it is unknown.</param>
public sealed record LifeChangeResponse(PeerError Error, ushort? LifeVersion = null);
