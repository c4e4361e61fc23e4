namespace Ambry.Protocol;

/// <summary>Asks one replica to delete a blob.</summary>
/// <param name="DeletedAt">The router's timestamp; the same on every replica.</param>
public sealed record DeleteBlobRequest(BlobId Id, DateTimeOffset DeletedAt)
{
    /// <summary>The time of a delete whose content needs no retention, however long the configured one is.</summary>
    public static DateTimeOffset LongAgo => DateTimeOffset.UnixEpoch;
}
