namespace Ambry.Protocol;

/// <summary>Asks one replica to extend a blob's TTL.</summary>
/// <param name="ExpiresAt">Later than the current expiry; null makes it permanent.</param>
/// <param name="UpdatedAt">The router's timestamp; the same on every replica.</param>
public sealed record UpdateTtlRequest(BlobId Id, DateTimeOffset? ExpiresAt, DateTimeOffset UpdatedAt);
