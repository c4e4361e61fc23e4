namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The header of a backup.</summary>
/// <param name="Name">The operator's name for the metadata store; null when unknown.</param>
/// <param name="StoreId">Null when unknown.</param>
/// <param name="HasReferences">Whether references follow the shards.</param>
internal sealed record BackupHeader(
    DateTimeOffset CreatedAt, int ShardCount, string? Name, Guid? StoreId, bool HasReferences = true)
{
    /// <summary>The command level of the metadata store.</summary>
    public int Level { get; init; } = Commands.CommandLevel.First;
}
