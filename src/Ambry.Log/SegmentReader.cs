using System.Buffers;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Reads a segment forward through one pooled window. One user at a time; memory is valid until the next read.
/// </summary>
internal sealed class SegmentReader(IDiskFile file, int blockBytes) : IDisposable
{
    private byte[] _window = ArrayPool<byte>.Shared.Rent(blockBytes);
    private long _start;
    private int _count;
    private long _aheadFrom;

    /// <summary>Reads the bytes at an offset. Returns fewer at the end of the file.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int length, CancellationToken token)
    {
        if (offset < _start || offset + length > _start + _count)
        {
            await ReadAheadAsync(offset, length, token);
        }

        int from = (int)(offset - _start);
        return _window.AsMemory(from, Math.Min(length, _count - from));
    }

    /// <summary>Drops the buffer, so that the next read goes to the disk.</summary>
    public void Forget() => _count = 0;

    public void Dispose()
    {
        byte[] window = Interlocked.Exchange(ref _window, []);
        if (window.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(window);
        }
    }

    /// <summary>A bad sector in the read-ahead range must not fail the read of the bytes before it.</summary>
    private async ValueTask ReadAheadAsync(long offset, int length, CancellationToken token)
    {
        if (length < blockBytes && offset >= _aheadFrom)
        {
            try
            {
                await FillAsync(offset, blockBytes, token);
                return;
            }
            catch (DiskException bad) when (bad.Fault == DiskFault.Device)
            {
                _aheadFrom = offset + blockBytes;
            }
        }

        await FillAsync(offset, length, token);
    }

    private async ValueTask FillAsync(long offset, int wanted, CancellationToken token)
    {
        int kept = offset >= _start && offset < _start + _count ? (int)(_start + _count - offset) : 0;
        byte[] old = _window;
        byte[] target = wanted > old.Length ? ArrayPool<byte>.Shared.Rent(wanted) : old;
        old.AsSpan(_count - kept, kept).CopyTo(target);
        if (target != old)
        {
            _window = target;
            ArrayPool<byte>.Shared.Return(old);
        }

        (_start, _count) = (offset, kept);
        while (_count < wanted)
        {
            int read = await file.ReadAsync(_start + _count, target.AsMemory(_count, wanted - _count), token);
            if (read == 0)
            {
                return;
            }

            _count += read;
        }
    }
}
