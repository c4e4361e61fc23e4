using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Testing;

/// <summary>Forwards every call to a disk, and lets a subclass delay the asynchronous ones.</summary>
public abstract class DelayedDisk(IDisk disk) : IDisk
{
    public string Name => disk.Name;

    public long FreeBytes => disk.FreeBytes;

    public long TotalBytes => disk.TotalBytes;

    public int HungCalls => disk.HungCalls;

    public TimeSpan? Stall => disk.Stall;

    public TimeSpan ReadBacklog => disk.ReadBacklog;

    public bool IsMounted => disk.IsMounted;

    public string ReadDeviceState() => disk.ReadDeviceState();

    public void RequireFree(long bytes) => disk.RequireFree(bytes);

    public ValueTask CallAsync(Action<IDisk> calls) => disk.CallAsync(_ => calls(this));

    public bool FileExists(string path) => disk.FileExists(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string directory) => disk.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => disk.ListDirectories(directory);

    public IDiskFile Open(string path, bool create) => new File(this, disk.Open(path, create));

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public async ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        await WaitAsync();
        await disk.SyncDirectoryAsync(directory, token);
        await WaitAsync();
    }

    public IDisposable? TryLock(string path) => disk.TryLock(path);

    /// <summary>Runs before and after each call.</summary>
    protected abstract ValueTask WaitAsync();

    protected virtual ValueTask BeforeReadAsync() => WaitAsync();

    protected virtual ValueTask AfterWriteAsync() => WaitAsync();

    private sealed class File(DelayedDisk owner, IDiskFile file) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public async ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
        {
            await owner.BeforeReadAsync();
            return await file.ReadAsync(offset, destination, token);
        }

        public async ValueTask WriteAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
        {
            await owner.WaitAsync();
            await file.WriteAsync(offset, parts, token);
            await owner.AfterWriteAsync();
        }

        public async ValueTask SyncAsync(CancellationToken token)
        {
            await owner.WaitAsync();
            await file.SyncAsync(token);
            await owner.WaitAsync();
        }

        public bool OverwritesInPlace => file.OverwritesInPlace;

        public int InPlaceBytesMin => file.InPlaceBytesMin;

        // A transfer by the kernel, or a read from the cache, would bypass the delay.
        public SafeFileHandle? HoldHandle() => null;

        public void LetHandleGo()
        {
        }

        public bool TryReadCached(long offset, Memory<byte> destination, out int count)
        {
            count = 0;
            return false;
        }

        public bool MayBeCached(long offset, int length) => file.MayBeCached(offset, length);

        public void DropCached() => file.DropCached();

        public ValueTask AppendAndSyncAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
            this.WriteAndSyncAsync(offset, parts, token);

        public void Preallocate(long bytes) => file.Preallocate(bytes);

        public void Truncate(long bytes) => file.Truncate(bytes);

        public void Dispose() => file.Dispose();
    }
}
