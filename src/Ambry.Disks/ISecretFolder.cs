namespace Ambry.Disks;

/// <summary>Keeps small files that only their owner may read: in one folder, or with a copy on several disks.</summary>
public interface ISecretFolder
{
    /// <summary>The folder, for messages.</summary>
    string Name { get; }

    /// <inheritdoc cref="DiskExtensions.TryReadAllAsync"/>
    ValueTask<byte[]?> TryReadSecretAsync(string path, int maxBytes, CancellationToken token);

    /// <summary>Replaces a file atomically and durably.</summary>
    ValueTask WriteSecretAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken token);
}
