namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>What a backup says of itself.</summary>
/// <param name="Name">What the operator calls the mapping; null when unknown.</param>
/// <param name="StoreId">Null when unknown.</param>
/// <param name="HasReferences">They are there behind the shards.</param>
internal sealed record BackupHeader(
    DateTimeOffset CreatedAt, int ShardCount, string? Name, Guid? StoreId, bool HasReferences = true)
{
    /// <summary>The metadata store may hold more than 10,000 settings.</summary>
    public bool HasManySettings { get; init; }
}
