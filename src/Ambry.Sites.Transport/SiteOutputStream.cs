using System.Buffers;
using System.IO.Pipelines;

namespace Ambry.Sites.Transport;

/// <summary>
/// The body of a response to another site. Small writes, such as the heads of frames, share packets with later ones;
/// the end of the request sends the rest. One writer at a time.
/// </summary>
internal sealed class SiteOutputStream(PipeWriter body, TimeProvider time) : Stream
{
    private const int HeldBytesMax = 64 * 1024;

    /// <summary>The peer takes silence for a failure, so a slow source does not wait for a full buffer.</summary>
    private static readonly TimeSpan HoldLimit = TimeSpan.FromMilliseconds(100);

    private int _heldBytes;
    private long _heldSince;

    public override bool CanWrite => true;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Whether it is too late for an error response.</summary>
    public bool HasWritten { get; private set; }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        HasWritten = true;
        if (_heldBytes == 0)
        {
            _heldSince = time.GetTimestamp();
        }

        if (buffer.Length >= HeldBytesMax - _heldBytes || time.GetElapsedTime(_heldSince) >= HoldLimit)
        {
            return SendAsync(buffer, cancellationToken);
        }

        body.Write(buffer.Span);
        _heldBytes += buffer.Length;
        return default;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        SendAsync(default, cancellationToken).AsTask();

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private async ValueTask SendAsync(ReadOnlyMemory<byte> last, CancellationToken token)
    {
        (HasWritten, _heldBytes) = (true, 0);
        if ((await body.WriteAsync(last, token)).IsCompleted)
        {
            throw new IOException("the caller has closed the connection");
        }
    }
}
