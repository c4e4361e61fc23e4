using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Simulator.Store;

/// <summary>The drives of a host, as one of its processes sees them. Nothing else is mounted.</summary>
internal sealed class SimFiles(IReadOnlyList<SimDrive> drives, ProcessClock clock, Random random)
    : IFileSystem
{
    /// <summary>Cancelled when the process ends.</summary>
    public required CancellationToken Ending { get; init; }

    public ProcessClock Clock => clock;

    public Random Random => random;

    /// <summary>Whether the running step may block, so that its calls must complete at once.</summary>
    public bool IsInStep { get; set; }

    public IFolderDisk Open(string folder, FileDiskOptions options)
    {
        (SimDrive drive, string below) = Find(folder) ?? throw new IOException($"{folder} is on no simulated disk.");
        if (!IsFolder(folder))
        {
            DiskOf(drive).CreateDirectory(below);

            // As a real disk does with its root. The simulated one completes at once.
            for (string path = below; path != "";)
            {
                path = path[..Math.Max(0, path.LastIndexOf('/'))];
                _ = drive.Disk.SyncDirectoryAsync(path, CancellationToken.None).AsTask();
            }
        }

        return new SimFolder(this, drive, below, options);
    }

    public bool IsFolder(string path) => Find(path) is var (drive, below)
        ? below == "" || (drive.Disk.Broken is null && drive.Disk.DirectoryExists(below))
        : path == "/";

    public bool IsFile(string path) =>
        Find(path) is var (drive, below) && drive.Disk.Broken is null && drive.Disk.FileExists(below);

    public IEnumerable<string> List(string folder) => IsFolder(folder) && Find(folder) is var (drive, below)
        ? [.. DiskOf(drive).ListDirectories(below), .. drive.Disk.ListFiles(below)]
        : throw new DirectoryNotFoundException($"{folder} is missing.");

    public byte[] Read(string path, int bytesMax) => IsFile(path) && Find(path) is var (drive, below)
        ? DiskOf(drive).Contents(below)
        : throw new FileNotFoundException($"{path} is missing.");

    public DateTime WrittenAt(string path) => DateTime.UnixEpoch;

    public VolumeSpace Measure(string folder)
    {
        long used = Find(folder) is var (drive, _) ? DiskOf(drive).UsedBytes + drive.ForeignBytes : 0;
        return new(SimDrive.CapacityBytes, SimDrive.CapacityBytes - used, used);
    }

    public bool IsMountPoint(string folder) => Find(folder) is (_, "");

    public bool IsOnRoot(string folder) => Find(folder) is null;

    public string? FindUnmounted(string folder) => null;

    public Task<T> StartBlockingAsync<T>(Func<Task<T>> calls) => Task.Run(calls);

    /// <exception cref="IOException">The process has ended, and must not touch what its successor has.</exception>
    public SimDisk DiskOf(SimDrive drive) =>
        clock.HasEnded ? throw new IOException("The process has ended.") : drive.Disk;

    private (SimDrive Drive, string Below)? Find(string path) =>
        drives.FirstOrDefault(drive => $"{path}/".StartsWith($"{drive.Path}/", StringComparison.Ordinal)) is { } found
            ? (found, path[found.Path.Length..].Trim('/'))
            : null;
}
