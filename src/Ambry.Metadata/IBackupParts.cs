namespace Ambry.Metadata;

/// <summary>A target of <see cref="IMetadataBackup.BackupAsync"/> that can store each shard apart.</summary>
public interface IBackupParts
{
    /// <summary>Called after each shard. The backup is the concatenation of its parts.</summary>
    ValueTask EndPartAsync();
}
