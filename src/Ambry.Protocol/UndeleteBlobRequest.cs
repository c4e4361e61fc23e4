namespace Ambry.Protocol;

/// <summary>Asks one replica to undelete a blob.</summary>
/// <param name="UndeletedAt">The router's timestamp; the same on every replica.</param>
public sealed record UndeleteBlobRequest(BlobId Id, DateTimeOffset UndeletedAt);
