namespace Ambry.Metadata;

/// <summary>The totals of a backup.</summary>
/// <param name="Items">The state keys of all shards: objects, parts, references and settings.</param>
/// <param name="Bytes">The size of the backup.</param>
public readonly record struct BackupSummary(int Shards, long Items, long Bytes)
{
    /// <summary>The result of <see cref="IMetadataBackup.DigestAsync"/> for each shard as it was backed up.</summary>
    public IReadOnlyList<ulong> ShardDigests { get; init; } = [];
}
