namespace Ambry.Disks;

/// <summary>
/// The disk abstraction: one folder tree on one disk. All durable data goes through it, so that tests can lose unsynced
/// writes, tear the last one and inject faults. Paths are relative to the root, separated by '/'. Thread safe. A device
/// fault is an <see cref="IOException"/>, or a <see cref="DiskException"/> if the error identifies the fault.
/// No member has a default here or in <see cref="IDiskFile"/>, so a decorator that forgets one does not compile.
/// </summary>
public interface IDisk
{
    /// <summary>The disk's name in logs: the root folder.</summary>
    string Name { get; }

    /// <summary>Free space in bytes; <see cref="long.MaxValue"/> when unknown.</summary>
    long FreeBytes { get; }

    /// <summary>Checks for free space without reserving it.</summary>
    /// <exception cref="DiskFullException">Less space is free.</exception>
    void RequireFree(long bytes);

    /// <summary>Size of the file system; <see cref="long.MaxValue"/> when unknown.</summary>
    long TotalBytes { get; }

    /// <summary>
    /// The number of calls that timed out and are still pending in the device. Their writes may still land.
    /// </summary>
    int HungCalls { get; }

    /// <summary>
    /// How long calls have been running while none made progress. It is zero for an idle disk and short for a busy one,
    /// however long its queues are. Null when unknown.
    /// </summary>
    TimeSpan? Stall { get; }

    /// <summary>How long the oldest read that waits for the device has been queued.</summary>
    TimeSpan ReadBacklog { get; }

    /// <summary>Whether a file system is mounted right at the root folder; false when unknown.</summary>
    bool IsMounted { get; }

    /// <summary>
    /// Returns a text that changes when the kernel learns of a fault of the device, without a command to the device.
    /// </summary>
    string ReadDeviceState();

    /// <exception cref="IOException">The name cannot be examined.</exception>
    bool FileExists(string path);

    /// <summary>
    /// Creates the folder and its parents; durable after <see cref="SyncDirectoryAsync"/> of each parent.
    /// </summary>
    void CreateDirectory(string path);

    /// <summary>
    /// Names (not paths) of the files in a folder, in ordinal order; empty when the folder is missing.
    /// </summary>
    IReadOnlyList<string> ListFiles(string directory);

    /// <summary>
    /// Names (not paths) of the folders in a folder, in ordinal order; empty when the folder is missing.
    /// </summary>
    IReadOnlyList<string> ListDirectories(string directory);

    /// <summary>
    /// Opens for reading and writing; creates the file when it is missing and <paramref name="create"/> is set.
    /// </summary>
    /// <exception cref="FileNotFoundException">Missing, and <paramref name="create"/> is false.</exception>
    IDiskFile Open(string path, bool create);

    /// <summary>
    /// Renames a file over an existing one, or a folder to a free name, atomically; durable after
    /// <see cref="SyncDirectoryAsync"/>. Close the files of a folder first.
    /// </summary>
    /// <exception cref="FileInUseException">The target is open, and this file system cannot replace it.</exception>
    void Rename(string from, string to);

    /// <summary>Deletes a file if it is there.</summary>
    void Delete(string path);

    /// <summary>Deletes an empty folder if it exists; durable after a sync of its parent.</summary>
    /// <exception cref="IOException">The folder is not empty.</exception>
    void DeleteDirectory(string path);

    /// <summary>Makes creations, renames and deletions in the folder durable.</summary>
    ValueTask SyncDirectoryAsync(string directory, CancellationToken token);

    /// <summary>Runs disk calls on a thread that may block. A simulated disk runs them inline.</summary>
    ValueTask CallAsync(Action<IDisk> calls);

    /// <summary>Takes an exclusive lock that ends with the process. Returns null if it is already held.</summary>
    IDisposable? TryLock(string path);
}
