#pragma warning disable RS0030 // The real disk: here and in FileDisk alone the file system may be touched.
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// An open file of a <see cref="FileDisk"/>: positional system calls on its descriptor, which may be closed between
/// them. Thread safe.
/// </summary>
internal sealed class FileDiskFile(
    FileHandle file,
    CachedReads cached,
    DirectWrites? direct,
    DiskThreads readers,
    DiskThreads writers,
    bool copiesOnWrite,
    Action<FileHandle> onClosed) : IDiskFile
{
    // Applies if the kernel lacks cache-only reads. Copying this much from the page cache takes about 30 microseconds,
    // as long as a switch to another thread.
    private const int InlineReadBytes = 256 * 1024;

    // Set by the first append that passes the page cache.
    private volatile FileTail? _tail;

    // Whether the file was read since its last append.
    private volatile bool _wasRead;

    public bool OverwritesInPlace => !copiesOnWrite || Ask(LibC.OverwritesInPlace);

    // The mount option max_inline is 2,048 by default, and less than a block at most.
    public int InPlaceBytesMin => copiesOnWrite ? 4096 : 0;

    public long LengthBytes => Ask(RandomAccess.GetLength);

    public SafeFileHandle? HoldHandle() => file.Enter();

    public void LetHandleGo() => file.Exit();

    public bool TryReadCached(long offset, Memory<byte> destination, out int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        count = 0;
        if (!_wasRead)
        {
            // Readers on several cores only read the flag's cache line.
            _wasRead = true;
        }

        if (!cached.IsOn || !MemoryMarshal.TryGetArray(destination, out ArraySegment<byte> bytes))
        {
            return false;
        }

        SafeFileHandle handle = file.Enter();
        try
        {
            count = cached.Read(handle, file.Path, offset, bytes, out bool isWhole);
            return isWhole || offset + count >= RandomAccess.GetLength(handle);
        }
        finally
        {
            file.Exit();
        }
    }

    public bool MayBeCached(long offset) => TryReadCached(offset, new byte[1], out _) || !cached.IsOn;

    /// <remarks>Cached data of any length is copied on the caller's thread. A disk thread reads the rest.</remarks>
    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (TryReadCached(offset, destination, out int count))
        {
            return ValueTask.FromResult(count);
        }

        return !cached.IsOn && destination.Length <= InlineReadBytes
            ? ValueTask.FromResult(Read(offset, destination.Span))
            : ReadDeviceAsync(offset, destination, count);
    }

    public async ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        _tail?.Forget();
        SafeFileHandle handle = file.Enter();
        try
        {
            await writers.RunToEndAsync(new DiskWrite(handle, file.Path, offset, parts));
        }
        finally
        {
            file.OnWritten();
            file.Exit();
        }
    }

    public async ValueTask SyncAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        SafeFileHandle handle = file.Enter();
        try
        {
            long writes = file.WritesSoFar;
            await writers.RunToEndAsync(new DiskSync(handle, file.Path));
            file.OnSynced(writes);
        }
        finally
        {
            file.Exit();
        }
    }

    public async ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        SafeFileHandle handle = file.Enter();
        bool isDurable = false;
        try
        {
            long writes = file.WritesSoFar;
            await writers.RunToEndAsync(CallFor(handle, offset, parts, bounds));
            file.OnSynced(writes);
            isDurable = true;
        }
        finally
        {
            if (!isDurable)
            {
                file.OnWritten();
            }

            file.Exit();
        }
    }

    public void DropCached()
    {
        if (OperatingSystem.IsLinux())
        {
            Change(LibC.DropCached);
        }
    }

    public void Preallocate(long bytes)
    {
        if (OperatingSystem.IsLinux())
        {
            Change(handle => Preallocate(handle, bytes));
        }
    }

    public void Truncate(long bytes)
    {
        _tail?.Forget();
        Change(handle => RandomAccess.SetLength(handle, bytes));
    }

    public void Dispose()
    {
        onClosed(file);
        file.Dispose();
        direct?.OnClosed(file);
    }

    private DiskCall CallFor(
        SafeFileHandle handle, long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds)
    {
        if (direct is not null && direct.CountAppend(Interlocked.Exchange(ref _wasRead, false)))
        {
            return new DiskAppend(_tail ??= new FileTail(file, direct), handle, file.Path, offset, parts, bounds);
        }

        _tail?.Forget();
        return new DiskWriteAndSync(file, handle, offset, parts, direct);
    }

    private void Preallocate(SafeFileHandle handle, long bytes)
    {
        bool isEmpty = RandomAccess.GetLength(handle) == 0;
        if (isEmpty && copiesOnWrite)
        {
            LibC.OverwriteInPlace(handle);
        }

        DiskErrors.ThrowIf(LibC.Reserve(handle, bytes), "reserve space for", file.Path);
        if (!isEmpty)
        {
            DiskErrors.ThrowIf(LibC.Unshare(handle, bytes), "unshare the blocks of", file.Path);
        }
    }

    private async ValueTask<int> ReadDeviceAsync(long offset, Memory<byte> destination, int count)
    {
        SafeFileHandle handle = file.Enter();
        try
        {
            return await readers.RunAsync(new DiskRead(handle, file.Path, offset + count, destination[count..], count));
        }
        finally
        {
            file.Exit();
        }
    }

    // Fallback for kernels without cache-only reads. Small reads may block on the device here.
    private int Read(long offset, Span<byte> destination)
    {
        SafeFileHandle handle = file.Enter();
        try
        {
            int count = 0;
            while (count < destination.Length)
            {
                int read = RandomAccess.Read(handle, destination[count..], offset + count);
                if (read == 0)
                {
                    break;
                }

                count += read;
            }

            return count;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw DiskErrors.Translate(fault, file.Path);
        }
        finally
        {
            file.Exit();
        }
    }

    private void Change(Action<SafeFileHandle> change) => Ask(handle =>
    {
        change(handle);
        return true;
    });

    private T Ask<T>(Func<SafeFileHandle, T> question)
    {
        SafeFileHandle handle = file.Enter();
        try
        {
            return question(handle);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw DiskErrors.Translate(fault, file.Path);
        }
        finally
        {
            file.Exit();
        }
    }
}
