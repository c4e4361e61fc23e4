using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Server;

/// <summary>
/// A decorator that reports call results to the disk's health. As thread safe as the disk; owns nothing.
/// </summary>
internal sealed class ObservedDisk(IDisk disk, DiskHealth health) : IDisk
{
    public string Name => disk.Name;

    public long FreeBytes => disk.FreeBytes;

    public long TotalBytes => disk.TotalBytes;

    public int HungCalls => disk.HungCalls;

    public TimeSpan? Stall => disk.Stall;

    public TimeSpan ReadBacklog => disk.ReadBacklog;

    public bool IsMounted => disk.IsMounted;

    public string ReadDeviceState() => disk.ReadDeviceState();

    public void RequireFree(long bytes)
    {
        try
        {
            disk.RequireFree(bytes);
        }
        catch (IOException fault)
        {
            health.OnFault(fault, isWrite: true, bytes);
            throw;
        }
    }

    /// <remarks>A fault is only logged, because repeated calls for one bad inode must not fail the disk.</remarks>
    public bool FileExists(string path)
    {
        try
        {
            return disk.FileExists(path);
        }
        catch (IOException fault)
        {
            health.OnNotExamined(path, fault);
            throw;
        }
    }

    public void CreateDirectory(string path) => Change(() => disk.CreateDirectory(path));

    public IReadOnlyList<string> ListFiles(string directory) => Read(() => disk.ListFiles(directory));

    public IReadOnlyList<string> ListDirectories(string directory) => Read(() => disk.ListDirectories(directory));

    public IDiskFile Open(string path, bool create) => new File(Read(() => disk.Open(path, create)), health);

    public void Rename(string from, string to) => Change(() => disk.Rename(from, to));

    public void Delete(string path) => Change(() => disk.Delete(path));

    public void DeleteDirectory(string path) => Change(() => disk.DeleteDirectory(path));

    public async ValueTask SyncDirectoryAsync(string directory, CancellationToken token)
    {
        try
        {
            await disk.SyncDirectoryAsync(directory, token);
            health.OnWritten();
        }
        catch (IOException fault)
        {
            health.OnFault(fault, isWrite: true, 0);
            throw;
        }
    }

    public ValueTask CallAsync(Action<IDisk> calls) => disk.CallAsync(_ => calls(this));

    public IDisposable? TryLock(string path) => Read(() => disk.TryLock(path));

    // Does not report success, because folder operations still work on a disk that can no longer store data.
    private void Change(Action call)
    {
        try
        {
            call();
        }
        catch (IOException fault)
        {
            health.OnFault(fault, isWrite: true, 0);
            throw;
        }
    }

    private T Read<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (IOException fault)
        {
            health.OnFault(fault, isWrite: false, 0);
            throw;
        }
    }

    private sealed class File(IDiskFile file, DiskHealth health) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public bool OverwritesInPlace => file.OverwritesInPlace;

        public int InPlaceBytesMin => file.InPlaceBytesMin;

        public SafeFileHandle? HoldHandle() => file.HoldHandle();

        public void LetHandleGo() => file.LetHandleGo();

        public bool TryReadCached(long offset, Memory<byte> destination, out int count) =>
            file.TryReadCached(offset, destination, out count);

        public bool MayBeCached(long offset, int length) => file.MayBeCached(offset, length);

        public void DropCached() => file.DropCached();

        // Avoids an async state machine for cache hits, which are nearly all reads. They do not indicate device health.
        public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            try
            {
                return file.TryReadCached(offset, destination, out int count)
                    ? ValueTask.FromResult(count)
                    : AskDeviceAsync(offset + count, destination[count..], count, token);
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: false, 0);
                throw;
            }
        }

        public async ValueTask WriteAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
        {
            try
            {
                health.OnUse();

                // Success is not reported: a write reaches only the page cache. A sync tests the device.
                await file.WriteAsync(offset, parts, token);
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: true, parts.Sum(part => (long)part.Length));
                throw;
            }
        }

        public async ValueTask SyncAsync(CancellationToken token)
        {
            try
            {
                await file.SyncAsync(token);
                health.OnWritten();
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: true, 0);
                throw;
            }
        }

        public async ValueTask AppendAndSyncAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token)
        {
            try
            {
                health.OnUse();
                await file.AppendAndSyncAsync(offset, parts, bounds, token);
                health.OnWritten();
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: true, parts.Sum(part => (long)part.Length));
                throw;
            }
        }

        public void Preallocate(long bytes) => Change(() => file.Preallocate(bytes), bytes);

        public void Truncate(long bytes) => Change(() => file.Truncate(bytes), 0);

        public void Dispose() => file.Dispose();

        private async ValueTask<int> AskDeviceAsync(
            long offset, Memory<byte> destination, int countBefore, CancellationToken token)
        {
            try
            {
                health.OnUse();
                int count = await file.ReadAsync(offset, destination, token);
                health.OnRead();
                return countBefore + count;
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: false, 0);
                throw;
            }
        }

        private void Change(Action call, long bytes)
        {
            try
            {
                call();
            }
            catch (IOException fault)
            {
                health.OnFault(fault, isWrite: true, bytes);
                throw;
            }
        }
    }
}
