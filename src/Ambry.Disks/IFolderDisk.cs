namespace Ambry.Disks;

/// <summary>A folder that <see cref="IFileSystem.Open"/> has opened. Thread safe. Dispose it after its files.</summary>
public interface IFolderDisk : IDisk, ISecretFolder, IDisposable
{
    /// <inheritdoc cref="IDisk.Name"/>
    new string Name { get; }

    /// <summary>
    /// Whether a small read may wait for the device on the caller's thread. The first read finds out whether the file
    /// system can read from the page cache alone.
    /// </summary>
    bool ReadsMayBlock { get; }

    /// <summary>A timestamp that changes whenever the device completes a read.</summary>
    long ReadAt { get; }

    /// <summary>Null unless the folder is on a btrfs mirror.</summary>
    MirrorUpkeep? Upkeep { get; }

    /// <summary>Locks the whole folder until the result is disposed. Returns null if another process has it.</summary>
    /// <param name="onLost">Called on any thread when another process has taken the folder. Changes then fail.</param>
    IDisposable? TryOwn(string path, Action onLost);
}
