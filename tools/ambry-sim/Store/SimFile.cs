using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Simulator.Store;

/// <summary>
/// A file of a <see cref="SimFolder"/>. It lets go of everything when its process ends, also if it is closed: LiteDB
/// keeps its streams in variables of the only thread, and the finalizer of an open engine writes from another one.
/// </summary>
internal sealed class SimFile : IDiskFile
{
    private (SimFolder Folder, IDiskFile File)? _open;

    public SimFile(SimFolder folder, IDiskFile file, CancellationToken ending)
    {
        _open = (folder, file);
        ending.UnsafeRegister(static self => ((SimFile)self!)._open = null, this);
    }

    public long LengthBytes => Open.File.LengthBytes;

    public bool OverwritesInPlace => true;

    public int InPlaceBytesMin => 0;

    private (SimFolder Folder, IDiskFile File) Open => _open ?? throw new IOException("The process has ended.");

    public SafeFileHandle? HoldHandle() => null;

    public void LetHandleGo()
    {
        // It has no handle.
    }

    public bool TryReadCached(long offset, Memory<byte> destination, out int count) =>
        Open.File.TryReadCached(offset, destination, out count);

    public bool MayBeCached(long offset, int length) => false;

    public void DropCached() => Open.File.DropCached();

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
    {
        await Open.Folder.WaitAsync(isWrite: false, takesTime: Open.Folder.MissesCache());
        return await Open.File.ReadAsync(offset, destination, token);
    }

    public async ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
    {
        await Open.Folder.WaitAsync(isWrite: true, takesTime: false);
        await Open.File.WriteAsync(offset, parts, token);
    }

    public async ValueTask SyncAsync(CancellationToken token)
    {
        await Open.Folder.WaitAsync(isWrite: true, takesTime: true);
        await Open.File.SyncAsync(token);
    }

    public ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
        this.WriteAndSyncAsync(offset, parts, token);

    public void Preallocate(long bytes) => Open.File.Preallocate(bytes);

    public void Truncate(long bytes) => Open.File.Truncate(bytes);

    public void Dispose() => _open?.File.Dispose();
}
