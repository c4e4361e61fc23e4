using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Streams and hashes the bytes of a stored object. Forward only, asynchronous only, one reader at a time; owns the
/// reader.
/// </summary>
internal sealed class ObjectReaderStream(ObjectReader reader, long lengthBytes, ObjectHashes? hashes) : ForwardStream
{
    private ReadOnlyMemory<byte> _block;
    private long _position;

    public override long Length => lengthBytes;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    /// <summary>
    /// Lets others reclaim the block that the reader fetched when it opened. Call it before waiting for memory:
    /// hundreds of copies that each keep a block while they wait would stall each other.
    /// </summary>
    public async ValueTask OfferFirstBlockAsync(CancellationToken token) =>
        _ = await ReadAsync(Memory<byte>.Empty, token);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_block.IsEmpty && _position < lengthBytes)
        {
            _block = await reader.ReadAsync(cancellationToken);
            if (_block.IsEmpty)
            {
                throw new InvalidDataException($"A stored object ends at {_position} of {lengthBytes} bytes.");
            }
        }

        var count = Math.Min(buffer.Length, _block.Length);
        _block[..count].CopyTo(buffer);
        hashes?.Append(_block.Span[..count]);
        _position += count;

        // The caller may wait for memory next, so offer the rest of the block for reclaiming.
        _block = !_block.IsEmpty && reader.TryOffer(count) ? default : _block[count..];
        return count;
    }

    public override ValueTask DisposeAsync() => reader.DisposeAsync();
}
