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
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    private void MakeRoom(int length)
    {
        if (_bytes.Length - _length >= Math.Max(1, length))
        {
            return;
        }

        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(checked(_length + length), 2 * _bytes.Length));
        _bytes.AsSpan(0, _length).CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = larger;
    }
}
