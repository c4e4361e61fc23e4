using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Faults.Disks;

/// <summary>A file of a <see cref="FaultyDisk"/>. As thread safe as the file is; owns it.</summary>
internal sealed class FaultyFile(IDiskFile file, string path, FaultyDisk disk) : IDiskFile
{
    /// <summary>The length of the file prefix that is known to be allocated.</summary>
    private long _reserved = file.LengthBytes;

    public long LengthBytes => file.LengthBytes;

    // A zero-copy transfer by the kernel would bypass the fault.
    public SafeFileHandle? HoldHandle() => disk.IsUnreadable ? null : file.HoldHandle();

    public void LetHandleGo() => file.LetHandleGo();

    public bool OverwritesInPlace => file.OverwritesInPlace;

    public bool MayBeCached(long offset, int length) => file.MayBeCached(offset, length);

    public void DropCached() => file.DropCached();

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
    {
        await disk.DelayAsync(token);
        disk.ThrowIfUnreadable(path);
        return await file.ReadAsync(offset, destination, token);
    }

    public async ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
    {
        await disk.DelayAsync(token);
        long end = Require(offset, parts);
        await file.WriteAsync(offset, parts, token);
        Extend(end);
    }

    public async ValueTask SyncAsync(CancellationToken token)
    {
        await disk.DelayAsync(token);
        await file.SyncAsync(token);
    }

    public async ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token)
    {
        await disk.DelayAsync(token);
        long end = Require(offset, parts);
        await file.AppendAndSyncAsync(offset, parts, bounds, token);
        Extend(end);
    }

    public int InPlaceBytesMin => file.InPlaceBytesMin;

    // A read from the cache would bypass the fault.
    public bool TryReadCached(long offset, Memory<byte> destination, out int count)
    {
        count = 0;
        return !disk.IsUnreadable && !disk.IsSlow && file.TryReadCached(offset, destination, out count);
    }

    public void Preallocate(long bytes)
    {
        if (bytes > Interlocked.Read(ref _reserved))
        {
            disk.ThrowIfFull(path);
        }

        file.Preallocate(bytes);
        Extend(bytes);
    }

    public void Truncate(long bytes)
    {
        file.Truncate(bytes);
        Interlocked.Exchange(ref _reserved, bytes);
    }

    public void Dispose() => file.Dispose();

    private long Require(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        long end = offset + parts.Sum(part => (long)part.Length);
        if (end > Interlocked.Read(ref _reserved))
        {
            disk.ThrowIfFull(path);
        }

        return end;
    }

    private void Extend(long end)
    {
        long reserved = Interlocked.Read(ref _reserved);
        while (end > reserved)
        {
            long found = Interlocked.CompareExchange(ref _reserved, end, reserved);
            reserved = found == reserved ? end : found;
        }
    }
}
