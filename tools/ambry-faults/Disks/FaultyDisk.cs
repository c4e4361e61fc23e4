using Ambry.Disks;

namespace Ambry.Faults.Disks;

/// <summary>
/// A real disk that a switch makes slow, full or unreadable. A full disk still overwrites allocated space, as ext4 and
/// XFS do. Thread safe; owns the disk.
/// </summary>
internal sealed class FaultyDisk(IFolderDisk disk, DiskSwitch state) : IDisk, IDisposable
{
    public string Name => disk.Name;

    public long FreeBytes => state.IsFull ? 0 : disk.FreeBytes;

    public long TotalBytes => disk.TotalBytes;

    public int HungCalls => disk.HungCalls;

    public TimeSpan? Stall => disk.Stall;

    public TimeSpan ReadBacklog => disk.ReadBacklog;

    public bool IsMounted => disk.IsMounted;

    public string ReadDeviceState() => disk.ReadDeviceState();

    public void RequireFree(long bytes) => this.ThrowIfLessFree(bytes);

    public bool FileExists(string path) => disk.FileExists(path);

    public void CreateDirectory(string path)
    {
        if (!Directory.Exists(Path.Combine(disk.Name, path)))
        {
            ThrowIfFull(path);
        }

        disk.CreateDirectory(path);
    }

    public IReadOnlyList<string> ListFiles(string directory)
    {
        ThrowIfUnreadable(directory);
        return disk.ListFiles(directory);
    }

    public IReadOnlyList<string> ListDirectories(string directory)
    {
        ThrowIfUnreadable(directory);
        return disk.ListDirectories(directory);
    }

    public IDiskFile Open(string path, bool create) => new FaultyFile(disk.Open(path, create), path, this);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public async ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        await DelayAsync(token);
        await disk.SyncDirectoryAsync(directory, token);
    }

    public ValueTask CallAsync(Action<IDisk> calls) => disk.CallAsync(_ => calls(this));

    public IDisposable? TryLock(string path) => disk.TryLock(path);

    public void Dispose() => disk.Dispose();

    internal bool IsUnreadable => state.IsUnreadable;

    internal bool IsSlow => state.Delay != TimeSpan.Zero;

    internal ValueTask DelayAsync(CancellationToken token) =>
        state.Delay == TimeSpan.Zero ? default : new ValueTask(Task.Delay(state.Delay, TimeProvider.System, token));

    internal void ThrowIfFull(string path)
    {
        if (state.IsFull)
        {
            throw new DiskFullException($"{path}: the fault injector left no space on this disk.", null);
        }
    }

    internal void ThrowIfUnreadable(string path)
    {
        if (state.IsUnreadable)
        {
            throw new DiskException(
                DiskFault.Device, $"{path}: the fault injector lets no read of this disk succeed.", null);
        }
    }
}
