using System.Buffers;
using Ambry.Protocol;

namespace Ambry.Objects.Encryption;

/// <summary>
/// Encrypts a stream frame by frame. Holds at most one pooled frame, until the caller has read it; an abandoned
/// stream leaves it to the garbage collector. Does not own the source. Asynchronous only, one reader.
/// </summary>
internal sealed class EncryptingStream(Stream source, ContentCipher cipher) : ForwardStream
{
    private readonly byte[] _tag = new byte[ContentCipher.TagBytes];

    // One byte of look-ahead shows whether a full frame is the last.
    private readonly byte[] _ahead = new byte[1];
    private byte[]? _buffer;
    private ReadOnlyMemory<byte> _unsent;
    private ReadOnlyMemory<byte> _unsentTag;
    private long _frame;
    private bool _hasEnded;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int written = 0;
        if (_unsentTag.IsEmpty && !_hasEnded)
        {
            // A frame that fits is encrypted in the caller's buffer, which saves a copy.
            if (buffer.Length >= ContentCipher.FrameBytes)
            {
                written = await EncryptNextAsync(buffer, cancellationToken);
            }
            else
            {
                _buffer ??= ArrayPool<byte>.Shared.Rent(ContentCipher.FrameBytes);
                _unsent = _buffer.AsMemory(0, await EncryptNextAsync(_buffer, cancellationToken));
            }
        }

        written += Move(ref _unsent, buffer[written..]);
        written += Move(ref _unsentTag, buffer[written..]);
        if (_unsent.IsEmpty && _buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }

        return written;
    }

    private static int Move(ref ReadOnlyMemory<byte> from, Memory<byte> to)
    {
        int count = Math.Min(from.Length, to.Length);
        from[..count].CopyTo(to);
        from = from[count..];
        return count;
    }

    private async ValueTask<int> EncryptNextAsync(Memory<byte> frame, CancellationToken token)
    {
        int length = 0;
        if (_frame > 0)
        {
            frame.Span[length++] = _ahead[0];
        }

        Memory<byte> rest = frame[length..ContentCipher.FrameBytes];
        length += await source.ReadAtLeastAsync(rest, rest.Length, throwOnEndOfStream: false, token);
        _hasEnded = length < ContentCipher.FrameBytes || await source.ReadAsync(_ahead, token) == 0;
        cipher.Encrypt(_frame++, _hasEnded, frame.Span[..length], frame.Span[..length], _tag);
        _unsentTag = _tag;
        if (_hasEnded)
        {
            cipher.Dispose();
        }

        return length;
    }
}
