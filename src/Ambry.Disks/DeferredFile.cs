using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks;

/// <summary>
/// An existing file that is opened at its first use, because opening reads the device. It must keep its name until
/// then. Thread safe; <c>_gate</c> orders the end of an opening and the disposal.
/// </summary>
public sealed class DeferredFile(IDisk disk, string path) : IDiskFile
{
    private readonly Lock _gate = new();
    private volatile IDiskFile? _file;
    private bool _isDisposed;

    public long LengthBytes => Open().LengthBytes;

    public bool OverwritesInPlace => Open().OverwritesInPlace;

    public int InPlaceBytesMin => Open().InPlaceBytesMin;

    public SafeFileHandle? HoldHandle() => Open().HoldHandle();

    public void LetHandleGo() => Open().LetHandleGo();

    public bool TryReadCached(long offset, Memory<byte> destination, out int count)
    {
        count = 0;
        return _file is { } file && file.TryReadCached(offset, destination, out count);
    }

    public bool MayBeCached(long offset, int length) => _file?.MayBeCached(offset, length) == true;

    public void DropCached() => Open().DropCached();

    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token) =>
        _file is { } file ? file.ReadAsync(offset, destination, token) : OpenAndReadAsync(offset, destination, token);

    public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token) =>
        Open().WriteAsync(offset, parts, token);

    public ValueTask SyncAsync(CancellationToken token) => Open().SyncAsync(token);

    public ValueTask AppendAndSyncAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
        Open().AppendAndSyncAsync(offset, parts, bounds, token);

    public void Preallocate(long bytes) => Open().Preallocate(bytes);

    public void Truncate(long bytes) => Open().Truncate(bytes);

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _file?.Dispose();
    }

    private async ValueTask<int> OpenAndReadAsync(long offset, Memory<byte> destination, CancellationToken token)
    {
        await disk.CallAsync(_ => Open());
        return await Open().ReadAsync(offset, destination, token);
    }

    private IDiskFile Open()
    {
        if (_file is { } file)
        {
            return file;
        }

        IDiskFile opened = disk.Open(path, create: false);
        lock (_gate)
        {
            if (_file is null && !_isDisposed)
            {
                return _file = opened;
            }
        }

        opened.Dispose();
        return _file ?? throw new ObjectDisposedException(path);
    }
}
