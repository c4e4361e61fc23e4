using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Bench.Engine;

/// <summary>
/// Counts what a hard disk without a cache would do. Opening a file is a seek, and so is a read or write that does not
/// continue the one before. Seeks take their time one after another. Thread safe.
/// </summary>
internal sealed class SeekingDisk(IDisk disk) : IDisk
{
    private readonly Lock _head = new();
    private (string Path, long Offset) _position;
    private long _reads;

    public TimeSpan SeekTime { get; init; }

    /// <summary>Builds a synthetic store quickly: nothing is synced or preallocated, and zeros become holes.</summary>
    public bool IsSparse { get; init; }

    public long Seeks { get; private set; }

    public long Reads => Interlocked.Read(ref _reads);

    public string Name => disk.Name;

    public long FreeBytes => disk.FreeBytes;

    public long TotalBytes => disk.TotalBytes;

    public int HungCalls => disk.HungCalls;

    public TimeSpan? Stall => disk.Stall;

    public TimeSpan ReadBacklog => disk.ReadBacklog;

    public bool IsMounted => disk.IsMounted;

    public void RequireFree(long bytes) => disk.RequireFree(bytes);

    public string ReadDeviceState() => disk.ReadDeviceState();

    public bool FileExists(string path) => disk.FileExists(path);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public IReadOnlyList<string> ListFiles(string directory) => disk.ListFiles(directory);

    public IReadOnlyList<string> ListDirectories(string directory) => disk.ListDirectories(directory);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public IDisposable? TryLock(string path) => disk.TryLock(path);

    public ValueTask CallAsync(Action<IDisk> calls) => disk.CallAsync(_ => calls(this));

    public ValueTask SyncDirectoryAsync(string directory, CancellationToken token) =>
        IsSparse ? ValueTask.CompletedTask : disk.SyncDirectoryAsync(directory, token);

    public IDiskFile Open(string path, bool create)
    {
        Move(path, -1, 0);
        return new File(this, disk.Open(path, create), path);
    }

    private void Move(string path, long offset, long length)
    {
        lock (_head)
        {
            if (_position != (path, offset))
            {
                Seeks++;
                if (SeekTime > TimeSpan.Zero)
                {
                    Thread.Sleep(SeekTime);
                }
            }

            _position = (path, offset + length);
        }
    }

    private sealed class File(SeekingDisk owner, IDiskFile file, string path) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public bool OverwritesInPlace => file.OverwritesInPlace;

        public int InPlaceBytesMin => file.InPlaceBytesMin;

        public SafeFileHandle? HoldHandle() => file.HoldHandle();

        public void LetHandleGo() => file.LetHandleGo();

        public bool TryReadCached(long offset, Memory<byte> destination, out int count)
        {
            count = 0;
            return false;
        }

        public bool MayBeCached(long offset, int length) => false;

        public void DropCached() => file.DropCached();

        public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
        {
            Interlocked.Increment(ref owner._reads);
            owner.Move(path, offset, destination.Length);
            return file.ReadAsync(offset, destination, token);
        }

        public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
        {
            owner.Move(path, offset, parts.Sum(part => (long)part.Length));
            if (!owner.IsSparse)
            {
                return file.WriteAsync(offset, parts, token);
            }

            // Past the file object, which would stay open until a sync.
            SafeFileHandle handle = file.HoldHandle()!;
            try
            {
                foreach (ReadOnlyMemory<byte> part in parts)
                {
                    int hole = part.Length < 4096 || part.Span.ContainsAnyExcept((byte)0) ? 0 : part.Length - 1;
                    RandomAccess.Write(handle, part.Span[hole..], offset + hole);
                    offset += part.Length;
                }

                return ValueTask.CompletedTask;
            }
            finally
            {
                file.LetHandleGo();
            }
        }

        public ValueTask SyncAsync(CancellationToken token) =>
            owner.IsSparse ? ValueTask.CompletedTask : file.SyncAsync(token);

        public ValueTask AppendAndSyncAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
            this.WriteAndSyncAsync(offset, parts, token);

        public void Preallocate(long bytes)
        {
            if (!owner.IsSparse)
            {
                file.Preallocate(bytes);
            }
        }

        public void Truncate(long bytes) => file.Truncate(bytes);

        public void Dispose() => file.Dispose();
    }
}
