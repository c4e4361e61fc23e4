using System.Buffers;
using System.Threading.Channels;

namespace Ambry.Node.Peers;

/// <summary>
/// One end of a connection within the process. One reader and one writer at a time. Any thread may dispose it, which
/// ends both directions at both ends.
/// </summary>
internal sealed class MemoryConnection : Stream
{
    private const int PieceBytesMax = 64 * 1024;
    private const int PiecesMax = 16;

    private readonly Channel<ArraySegment<byte>> _incoming;
    private readonly Channel<ArraySegment<byte>> _outgoing;
    private ArraySegment<byte> _unread;

    private MemoryConnection(Channel<ArraySegment<byte>> incoming, Channel<ArraySegment<byte>> outgoing) =>
        (_incoming, _outgoing) = (incoming, outgoing);

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public static (Stream Near, Stream Far) CreatePair()
    {
        var there = Channel.CreateBounded<ArraySegment<byte>>(PiecesMax);
        var back = Channel.CreateBounded<ArraySegment<byte>>(PiecesMax);
        return (new MemoryConnection(back, there), new MemoryConnection(there, back));
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unread.Count == 0 && !_incoming.Reader.TryRead(out _unread))
        {
            if (!await _incoming.Reader.WaitToReadAsync(cancellationToken))
            {
                return 0;
            }
        }

        int count = Math.Min(buffer.Length, _unread.Count);
        _unread.AsSpan(0, count).CopyTo(buffer.Span);
        _unread = _unread[count..];
        if (_unread.Count == 0)
        {
            ArrayPool<byte>.Shared.Return(_unread.Array!);
        }

        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                int count = Math.Min(buffer.Length, PieceBytesMax);
                byte[] piece = ArrayPool<byte>.Shared.Rent(count);
                buffer[..count].CopyTo(piece);
                buffer = buffer[count..];
                await _outgoing.Writer.WriteAsync(new ArraySegment<byte>(piece, 0, count), cancellationToken);
            }
        }
        catch (ChannelClosedException closed)
        {
            throw new IOException("The connection is closed.", closed);
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // A write is visible at once.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _incoming.Writer.TryComplete();
        _outgoing.Writer.TryComplete();
        base.Dispose(disposing);
    }
}
