namespace Ambry.Metadata;

/// <summary>A metadata store that supports online backup. Thread safe.</summary>
public interface IMetadataBackup
{
    /// <summary>
    /// Writes a snapshot of each shard to a stream, for a later restore. While a snapshot is read, changes to its shard
    /// take extra disk space.
    /// </summary>
    /// <param name="name">The operator's name for the metadata store, or null.</param>
    /// <exception cref="IOException">A shard or the stream failed. The output is not a valid backup.</exception>
    ValueTask<BackupSummary> BackupAsync(Stream target, string? name, CancellationToken token);

    /// <summary>
    /// Reads a whole shard and returns a digest of its content, without the records of background work. Equal digests
    /// mean that another backup would add nothing.
    /// </summary>
    /// <exception cref="IOException">The shard failed.</exception>
    ValueTask<ulong> DigestAsync(int shard, CancellationToken token);
}
