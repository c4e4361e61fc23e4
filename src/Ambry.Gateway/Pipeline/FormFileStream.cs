namespace Ambry.Gateway.Pipeline;

/// <summary>
/// The file of a form. A read returns 0 only once the form is known to be complete and to have no second file. Forward
/// only, asynchronous only, one reader at a time.
/// </summary>
/// <param name="checkEnd">Runs once before the end is reported; its exceptions reach the reader.</param>
internal sealed class FormFileStream(Stream part, Func<CancellationToken, ValueTask> checkEnd) : Stream
{
    private bool _isAtEnd;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_isAtEnd || buffer.IsEmpty)
        {
            return 0;
        }

        var read = await FormReader.ReadAsync(part, buffer, cancellationToken);
        if (read == 0)
        {
            await checkEnd(cancellationToken);
            _isAtEnd = true;
        }

        return read;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
