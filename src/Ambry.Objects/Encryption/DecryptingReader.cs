using System.Buffers;
using Ambry.Router;

namespace Ambry.Objects.Encryption;

/// <summary>
/// Decrypts a range. A block is returned only after all its frames are authenticated. The stored blocks stay
/// reclaimable, so a slow client holds one frame of plaintext. Owns <paramref name="stored"/>. Not thread safe.
/// </summary>
internal sealed class DecryptingReader(IBlobReader stored, EncryptedRange range, byte[] dataKey) : ObjectReader
{
    private readonly byte[] _tag = new byte[ContentCipher.TagBytes];
    private int _part = range.First.Part;
    private long _frame = range.First.Frame;
    private int _skipBytes = range.First.OffsetInFrame;
    private long _leftBytes = range.Length;
    private ContentCipher? _cipher;

    // The current stored block and its consumed prefix.
    private ReadOnlyMemory<byte> _input;
    private int _inputAt;
    private byte[]? _buffer;
    private ReadOnlyMemory<byte> _returned;
    private ReadOnlyMemory<byte> _rest;

    private int NextFrameBytes => EncryptedRange.BytesOf(range.Parts[_part], _frame);

    public override ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token) =>
        ReadAsync(ContentCipher.FrameBytes, token);

    /// <param name="wantedBytes">The block size to aim for; at least one frame is decrypted.</param>
    /// <exception cref="InvalidDataException">The content was changed.</exception>
    public override async ValueTask<ReadOnlyMemory<byte>> ReadAsync(int wantedBytes, CancellationToken token)
    {
        (_returned, _rest) = (_rest, default);
        if (!_returned.IsEmpty || _leftBytes == 0)
        {
            return _returned;
        }

        ReturnBuffer();
        _buffer = ArrayPool<byte>.Shared.Rent(Math.Max(wantedBytes, ContentCipher.FrameBytes));
        int filled = 0;
        while (filled - _skipBytes < _leftBytes && filled + NextFrameBytes <= _buffer.Length)
        {
            Memory<byte> plain = _buffer.AsMemory(filled, NextFrameBytes);
            await DecryptFrameAsync(plain, token);
            filled += plain.Length;
        }

        OfferInput();
        _returned = _buffer.AsMemory(_skipBytes, (int)Math.Min(_leftBytes, filled - _skipBytes));
        _leftBytes -= _returned.Length;
        _skipBytes = 0;
        return _returned;
    }

    public override async ValueTask<int> DecryptIntoAsync(
        IBufferWriter<byte> output, int bytesMax, CancellationToken token)
    {
        if (!_rest.IsEmpty || _skipBytes > 0 || _leftBytes == 0)
        {
            return 0;
        }

        // No wait follows, so an aborted connection cannot reuse the output's memory during one.
        await RequireInputAsync(token);
        int written = 0;
        while (_leftBytes > 0 && NextFrameBytes is > 0 and int bytes
            && bytes <= Math.Min(_leftBytes, bytesMax - written) && bytes + _tag.Length <= _input.Length - _inputAt)
        {
            ReadOnlySpan<byte> frame = _input.Span.Slice(_inputAt, bytes + _tag.Length);
            Decrypt(frame[..bytes], frame[bytes..], output.GetSpan(bytes)[..bytes]);
            output.Advance(bytes);
            _inputAt += frame.Length;
            _leftBytes -= bytes;
            written += bytes;
        }

        if (written > 0)
        {
            OfferInput();
        }

        return written;
    }

    public override bool TryOffer(int consumedBytes)
    {
        _rest = _returned[consumedBytes..];
        if (_rest.IsEmpty)
        {
            ReturnBuffer();
        }

        return true;
    }

    public override ValueTask DisposeAsync()
    {
        ReturnBuffer();
        _cipher?.Dispose();
        return stored.DisposeAsync();
    }

    private async ValueTask DecryptFrameAsync(Memory<byte> plain, CancellationToken token)
    {
        await RequireInputAsync(token);
        ReadOnlyMemory<byte> cipher = plain;
        if (_input.Length - _inputAt >= plain.Length + _tag.Length)
        {
            cipher = _input.Slice(_inputAt, plain.Length);
            _inputAt += plain.Length;
        }
        else
        {
            // The frame spans stored blocks: gather it and decrypt it in place.
            await CopyInputAsync(plain, token);
        }

        await CopyInputAsync(_tag, token);
        Decrypt(cipher.Span, _tag, plain.Span);
    }

    private void Decrypt(ReadOnlySpan<byte> cipher, ReadOnlySpan<byte> tag, Span<byte> plain)
    {
        bool isLast = _frame == ContentCipher.FramesOf(range.Parts[_part].SizeBytes) - 1;
        _cipher ??= new ContentCipher(dataKey, range.Parts[_part].Salt);
        _cipher.Decrypt(_frame++, isLast, cipher, tag, plain);
        if (isLast)
        {
            _cipher.Dispose();
            (_cipher, _part, _frame) = (null, _part + 1, 0);
        }
    }

    private async ValueTask CopyInputAsync(Memory<byte> target, CancellationToken token)
    {
        while (!target.IsEmpty)
        {
            await RequireInputAsync(token);
            int count = Math.Min(target.Length, _input.Length - _inputAt);
            _input.Slice(_inputAt, count).CopyTo(target);
            _inputAt += count;
            target = target[count..];
        }
    }

    private async ValueTask RequireInputAsync(CancellationToken token)
    {
        if (_inputAt < _input.Length)
        {
            return;
        }

        if (_inputAt > 0)
        {
            stored.TryOffer(_inputAt);
        }

        (_input, _inputAt) = (await stored.ReadAsync(token), 0);
        if (_input.IsEmpty)
        {
            throw new InvalidDataException("Encrypted content is truncated.");
        }
    }

    private void OfferInput()
    {
        if (stored.TryOffer(_inputAt))
        {
            (_input, _inputAt) = (default, 0);
        }
    }

    private void ReturnBuffer()
    {
        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }
}
