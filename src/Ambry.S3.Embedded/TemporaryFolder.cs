using System.Security.Cryptography;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Local;

namespace Ambry.S3.Embedded;

/// <summary>A folder that only its owner can enter, in memory where possible. Dispose deletes it.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    private const string Prefix = "ambry-embedded-";
    private const string SharedMemory = "/dev/shm";

    /// <summary>Leaves room for objects and for other servers. Docker gives a container only 64 MB.</summary>
    private const long FreeMemoryBytesMin = 2L << 30;

    /// <summary>Far longer than a server takes between creating its folder and locking it.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);

    private static int _hasSwept;

    public TemporaryFolder()
    {
        if (Interlocked.Exchange(ref _hasSwept, 1) == 0)
        {
            DeleteAbandoned(SharedMemory);
            DeleteAbandoned(Path.GetTempPath());
        }

        FullName = TryCreateInMemory() ?? Directory.CreateTempSubdirectory(Prefix).FullName;
    }

    public string FullName { get; }

    /// <summary>Deletes the folders of killed processes, which would hold memory until the next boot.</summary>
    public static void DeleteAbandoned(string parent)
    {
        // Only on Linux does the lock show whether a server is still running.
        if (!OperatingSystem.IsLinux() || !Directory.Exists(parent))
        {
            return;
        }

        DateTime before = TimeProvider.System.GetUtcNow().UtcDateTime - AbandonedAfter;
        var noLinks = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (DirectoryInfo folder in new DirectoryInfo(parent).EnumerateDirectories($"{Prefix}*", noLinks))
        {
            if (folder.LastWriteTimeUtc < before)
            {
                TryDeleteUnlocked(folder.FullName);
            }
        }
    }

    public void Dispose()
    {
        if (Directory.Exists(FullName))
        {
            Directory.Delete(FullName, recursive: true);
        }
    }

    private static bool TryDeleteUnlocked(string folder)
    {
        try
        {
            if (new FileInfo(Path.Combine(folder, LocalNodes.LockFile)) is not { Exists: true, LinkTarget: null })
            {
                return false;
            }

            using var disk = new FileDisk(folder);
            using IDisposable? held = disk.TryLock(LocalNodes.LockFile);
            if (held is not null)
            {
                Directory.Delete(folder, recursive: true);
            }

            return held is not null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The folder belongs to another user, or another process is deleting it.
            return false;
        }
    }

    private static string? TryCreateInMemory()
    {
        try
        {
            // Files in memory count towards a container's limit.
            if (!OperatingSystem.IsLinux()
                || MemoryBudget.OfProcess.HeapBytes < FreeMemoryBytesMin
                || VolumeSpace.Of(SharedMemory).FreeBytes < FreeMemoryBytesMin)
            {
                return null;
            }

            return Directory.CreateDirectory(
                $"{SharedMemory}/{Prefix}{RandomNumberGenerator.GetHexString(24, lowercase: true)}",
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
