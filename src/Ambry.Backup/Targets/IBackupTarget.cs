namespace Ambry.Backup.Targets;

/// <summary>
/// A place for files that are written once. Paths are relative, with '/'. Every call ends in bounded time, and every
/// fault is a <see cref="BackupException"/>. Thread safe.
/// </summary>
public interface IBackupTarget : IDisposable
{
    /// <summary>The folder or the URL, for messages.</summary>
    string Name { get; }

    /// <summary>Writes a new file atomically and durably.</summary>
    /// <param name="lockedUntil">By the target's clock; null for no lock.</param>
    Task WriteAsync(string path, ReadOnlyMemory<byte> bytes, DateTimeOffset? lockedUntil, CancellationToken token);

    /// <summary>Fills as much of <paramref name="destination"/> as the file has, and returns that count.</summary>
    Task<int> ReadAsync(string path, long offset, Memory<byte> destination, CancellationToken token);

    /// <summary>Lists all files below a folder, in ordinal order.</summary>
    Task<IReadOnlyList<TargetFile>> ListAsync(string folder, CancellationToken token);

    /// <summary>Returns false if a lock keeps the file. A missing file counts as deleted.</summary>
    Task<bool> DeleteAsync(string path, CancellationToken token);

    /// <summary>Returns the time by which the target ends its locks. A target without locks refuses.</summary>
    Task<DateTimeOffset> ReadLockClockAsync(CancellationToken token);

    /// <summary>Returns true only if the target confirms a lock that lasts at least until a time.</summary>
    Task<bool> IsLockedAsync(string path, DateTimeOffset until, CancellationToken token);

    /// <summary>Makes a file's lock last at least until a time.</summary>
    Task ExtendLockAsync(string path, DateTimeOffset until, CancellationToken token);
}

public sealed record TargetFile(string Path, long SizeBytes);

/// <summary>What the caller will do with a target.</summary>
public enum TargetUse
{
    /// <summary>Needs only read access.</summary>
    Read,

    Write,

    /// <summary>As <see cref="Write"/>, and creates a missing folder.</summary>
    Create,
}
