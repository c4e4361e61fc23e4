namespace Ambry.Metadata;

/// <summary>A mapping that can be backed up while it serves. Thread safe.</summary>
public interface IMetadataBackup
{
    /// <summary>
    /// Writes all shards to a stream, each as it was at one moment; a restore reads it. Held while
    /// it
    /// is read, a shard costs disk space for what changes meanwhile.
    /// </summary>
    /// <param name="name">What the operator calls the mapping; null says nothing.</param>
    /// <exception cref="IOException">A shard cannot be read, or the stream failed: what was written is no
    /// backup.</exception>
    ValueTask<BackupSummary> BackupAsync(Stream target, string? name, CancellationToken token);
}
