using System.Buffers;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The receiving end of a connection. Reads frames into one pooled buffer and content directly into the caller's
/// memory. The buffer grows with the received bytes, never with an announced length. One reader at a time; other
/// threads may read the progress properties.
/// </summary>
internal sealed class FrameInput(Stream stream, int maxBodyLength, TimeProvider time) : IDisposable
{
    private const int InitialBufferBytes = 32 * 1024;

    /// <summary>
    /// The bytes that must arrive to reset <see cref="PartSince"/>. A slow link delivers them in a second, but a peer
    /// that trickles bytes cannot hold a connection forever.
    /// </summary>
    private const int ProgressBytes = 64 * 1024;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(InitialBufferBytes);
    private int _start;
    private int _end;
    private long _receivedBytes;
    private long _partSince;
    private long _partFrom;

    /// <summary>The error of the last attempt to read a frame.</summary>
    public FrameError Error { get; private set; }

    /// <summary>Since the connection was made.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>When a partly received frame or content last made progress; 0 between frames.</summary>
    public long PartSince => Volatile.Read(ref _partSince);

    /// <summary>Whether all received bytes have been consumed.</summary>
    public bool IsEmpty => _start == _end;

    /// <summary>Whether this many bytes can be read without waiting.</summary>
    public bool Holds(int bytes) => _end - _start >= bytes;

    /// <summary>Seeds the buffer with bytes already read from the stream. Valid only before the first read.</summary>
    public void Begin(ReadOnlySpan<byte> received)
    {
        received.CopyTo(_buffer.AsSpan(_end));
        _end += received.Length;
        Count(received.Length);
    }

    /// <summary>
    /// Returns the next frame if it is complete. Its body is valid until the next call of any method.
    /// </summary>
    public FrameRead TryRead(out Frame frame)
    {
        var received = new ReadOnlySequence<byte>(_buffer, _start, _end - _start);
        long before = received.Length;
        FrameRead read = FrameReader.TryRead(ref received, out frame, out FrameError error, maxBodyLength);
        Error = error;
        _start += (int)(before - received.Length);
        if (read == FrameRead.Whole)
        {
            Volatile.Write(ref _partSince, 0);
        }
        else if (_start != _end && _partSince == 0)
        {
            BeginPart();
        }

        return read;
    }

    /// <summary>Receives more; false at the end of the stream.</summary>
    public async ValueTask<bool> FillAsync(CancellationToken token)
    {
        MakeRoom();
        int count = await stream.ReadAsync(_buffer.AsMemory(_end), token).ConfigureAwait(false);
        _end += count;
        Count(count);
        return count > 0;
    }

    /// <summary>Content follows the last frame, and is about to be read.</summary>
    public void BeginContent() => BeginPart();

    /// <summary>The bytes that follow the last frame; false when the stream ends before.</summary>
    public async ValueTask<bool> ReadContentAsync(Memory<byte> destination, CancellationToken token)
    {
        int here = Math.Min(destination.Length, _end - _start);
        _buffer.AsSpan(_start, here).CopyTo(destination.Span);
        _start += here;
        destination = destination[here..];
        BeginPart();
        while (!destination.IsEmpty)
        {
            int count = await stream.ReadAsync(destination, token).ConfigureAwait(false);
            if (count == 0)
            {
                return false;
            }

            Count(count);
            destination = destination[count..];
        }

        Volatile.Write(ref _partSince, 0);
        return true;
    }

    /// <summary>Skips unwanted content after the last frame.</summary>
    public async ValueTask<bool> SkipAsync(int length, CancellationToken token)
    {
        BeginPart();
        while (length > 0)
        {
            if (_start == _end && !await FillAsync(token).ConfigureAwait(false))
            {
                return false;
            }

            int here = Math.Min(length, _end - _start);
            _start += here;
            length -= here;
        }

        Volatile.Write(ref _partSince, 0);
        return true;
    }

    /// <summary>Call only after reading has ended.</summary>
    public void Dispose()
    {
        byte[] buffer = _buffer;
        _buffer = [];
        _start = _end = 0;
        if (buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void BeginPart()
    {
        _partFrom = _receivedBytes;
        Volatile.Write(ref _partSince, time.GetTimestamp());
    }

    private void Count(int bytes)
    {
        Volatile.Write(ref _receivedBytes, _receivedBytes + bytes);
        if (_partSince != 0 && _receivedBytes - _partFrom >= ProgressBytes)
        {
            BeginPart();
        }
    }

    private void MakeRoom()
    {
        if (_start == _end)
        {
            _start = _end = 0;
            Shrink();
        }
        else if (_end == _buffer.Length && _start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _start = 0;
        }
        else if (_end == _buffer.Length)
        {
            Invariant.Check(_buffer.Length <= 2 * (FrameHeader.EncodedLength + maxBodyLength));
            Replace(_buffer.Length * 2);
        }
    }

    private void Shrink()
    {
        if (_buffer.Length > InitialBufferBytes)
        {
            Replace(InitialBufferBytes);
        }
    }

    private void Replace(int length)
    {
        byte[] other = ArrayPool<byte>.Shared.Rent(length);
        _buffer.AsSpan(_start, _end - _start).CopyTo(other);
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = other;
        _end -= _start;
        _start = 0;
    }
}
