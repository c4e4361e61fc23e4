namespace Ambry.Disks;

/// <summary>
/// The folders and mounts of one machine, by their full paths. Only <see cref="Open"/> creates anything. Every call
/// blocks while its disk hangs. Thread safe.
/// </summary>
public interface IFileSystem
{
    /// <summary>Creates the folder when it is missing.</summary>
    IFolderDisk Open(string folder, FileDiskOptions options);

    /// <summary>Also false if the disk fails.</summary>
    bool IsFolder(string path);

    /// <inheritdoc cref="IsFolder"/>
    bool IsFile(string path);

    /// <summary>The names of the files and folders in a folder, in any order.</summary>
    /// <exception cref="IOException">The folder is missing, or its disk fails.</exception>
    IEnumerable<string> List(string folder);

    /// <summary>Reads a small file, which need not be writable.</summary>
    /// <exception cref="IOException">The file is missing or larger, or its disk fails.</exception>
    byte[] Read(string path, int bytesMax);

    DateTime WrittenAt(string path);

    /// <inheritdoc cref="VolumeSpace.Of"/>
    VolumeSpace Measure(string folder);

    bool IsMountPoint(string folder);

    /// <summary>Whether a folder lies on the root file system.</summary>
    bool IsOnRoot(string folder);

    /// <inheritdoc cref="FileSystems.FindUnmounted"/>
    string? FindUnmounted(string folder);

    /// <summary>Begins calls that may hang on a thread of their own, so that they hold up nothing else.</summary>
    Task<T> StartBlockingAsync<T>(Func<Task<T>> calls);
}
