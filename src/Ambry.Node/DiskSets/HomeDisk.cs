using System.Collections.Concurrent;
using Ambry.Disks;

namespace Ambry.Node.DiskSets;

/// <summary>
/// The folder for the access log, the jobs and the history of a disk set. Each call goes to the disk that is the home
/// then, so its users must keep no file open. Thread safe.
/// </summary>
/// <param name="home">Returns null while no disk serves.</param>
internal sealed class HomeDisk(IFileSystem files, Func<string?> home) : IDisk, IDisposable
{
    private static readonly FileDiskOptions SmallDisk =
        new() { ReadThreads = 1, WriteThreads = 1, UsesBallast = false };

    private readonly ConcurrentDictionary<string, Lazy<IFolderDisk>> _disks = new();

    public string Name => home() ?? "no disk";

    public long FreeBytes => Current.FreeBytes;

    public long TotalBytes => Current.TotalBytes;

    public int HungCalls => Current.HungCalls;

    public TimeSpan? Stall => Current.Stall;

    public TimeSpan ReadBacklog => Current.ReadBacklog;

    public bool IsMounted => Current.IsMounted;

    public string ReadDeviceState() => Current.ReadDeviceState();

    private IFolderDisk Current
    {
        get
        {
            string folder = home() ?? throw new DiskException(DiskFault.Gone, "No disk of the set serves.", null);
            Lazy<IFolderDisk> disk = _disks.GetOrAdd(folder, path => new(() => files.Open(path, SmallDisk)));
            try
            {
                return disk.Value;
            }
            catch
            {
                // A lazy value keeps its exception, and the cause may pass.
                _disks.TryRemove(KeyValuePair.Create(folder, disk));
                throw;
            }
        }
    }

    public void RequireFree(long bytes) => Current.RequireFree(bytes);

    public bool FileExists(string path) => Current.FileExists(path);

    public void CreateDirectory(string path) => Current.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string directory) => Current.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => Current.ListDirectories(directory);

    public IDiskFile Open(string path, bool create) => Current.Open(path, create);

    public void Rename(string from, string to) => Current.Rename(from, to);

    public void Delete(string path) => Current.Delete(path);

    public void DeleteDirectory(string path) => Current.DeleteDirectory(path);

    public ValueTask SyncDirectoryAsync(string directory, CancellationToken token) =>
        Current.SyncDirectoryAsync(directory, token);

    public ValueTask CallAsync(Action<IDisk> calls) => Current.CallAsync(calls);

    public IDisposable? TryLock(string path) => Current.TryLock(path);

    public void Dispose()
    {
        foreach (Lazy<IFolderDisk> disk in _disks.Values.Where(disk => disk.IsValueCreated))
        {
            disk.Value.Dispose();
        }
    }
}
