using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Control;

/// <summary>A read-only file. Thread safe.</summary>
internal sealed class ReadOnlyFile(SafeFileHandle file) : IDiskFile
{
    public long LengthBytes => RandomAccess.GetLength(file);

    // Reads synchronously, since the command waits for the result anyway.
    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        return ValueTask.FromResult(RandomAccess.Read(file, destination.Span, offset));
    }

    public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token) =>
        throw ReadOnlyDisk.Refuse();

    public ValueTask SyncAsync(CancellationToken token) => throw ReadOnlyDisk.Refuse();

    public bool OverwritesInPlace => true;

    public int InPlaceBytesMin => 0;

    public SafeFileHandle? HoldHandle() => null;

    public void LetHandleGo()
    {
    }

    public bool TryReadCached(long offset, Memory<byte> destination, out int count)
    {
        count = 0;
        return false;
    }

    public bool MayBeCached(long offset, int length) => true;

    public void DropCached()
    {
    }

    public ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
        this.WriteAndSyncAsync(offset, parts, token);

    public void Preallocate(long bytes) => throw ReadOnlyDisk.Refuse();

    public void Truncate(long bytes) => throw ReadOnlyDisk.Refuse();

    public void Dispose() => file.Dispose();
}
