using System.Buffers;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Buffers a response document in pooled memory, which is returned on dispose. A listing is about 300 KB; allocating
/// that per request would cause frequent full garbage collections. Not thread safe.
/// </summary>
internal sealed class DocumentBuffer : IBufferWriter<byte>, IDisposable
{
    /// <summary>Fits an error document.</summary>
    private const int CapacityAtFirst = 2 * 1024;

    /// <summary>Fits a usual listing.</summary>
    private const int SharedBytesMax = 512 * 1024;

    /// <summary>
    /// The shared pool keeps a buffer of each size for every thread, for up to a minute and through full collections.
    /// Listings of long keys left 16 MiB with each thread there. This one keeps at most 6 MiB.
    /// </summary>
    private static readonly ArrayPool<byte> Large = ArrayPool<byte>.Create(4 * SharedBytesMax, maxArraysPerBucket: 2);

    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(CapacityAtFirst);
    private int _length;

    /// <summary>Valid until more is written, or disposal.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _bytes.Length - _length);
        _length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _bytes.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _bytes.AsSpan(_length);
    }

    public void Dispose()
    {
        var bytes = _bytes;
        (_bytes, _length) = ([], 0);
        if (bytes.Length > 0)
        {
            PoolOf(bytes.Length).Return(bytes);
        }
    }

    private static ArrayPool<byte> PoolOf(int length) => length > SharedBytesMax ? Large : ArrayPool<byte>.Shared;

    private void MakeRoom(int length)
    {
        if (_bytes.Length - _length >= Math.Max(1, length))
        {
            return;
        }

        var capacity = Math.Max(checked(_length + length), 2 * _bytes.Length);
        var larger = PoolOf(capacity).Rent(capacity);
        _bytes.AsSpan(0, _length).CopyTo(larger);
        PoolOf(_bytes.Length).Return(_bytes);
        _bytes = larger;
    }
}
