using Ambry.Protocol;

namespace Ambry.Handles;

/// <summary>
/// Enforces a request body's declared length and size limit; a violation throws from the read. Asynchronous, forward
/// only, one reader; does not buffer.
/// </summary>
internal sealed class UploadBody(Stream body, long? announcedBytes, long? bytesMax) : ForwardStream
{
    private long _position;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await body.ReadAsync(buffer, cancellationToken);
        _position += read;
        if (_position > bytesMax)
        {
            throw new HandleException(HandleFault.TooLarge, $"At most {bytesMax} bytes may be uploaded.");
        }

        bool isAtEnd = read == 0 && !buffer.IsEmpty;
        if (_position > announcedBytes || (isAtEnd && _position < announcedBytes))
        {
            throw new HandleException(
                HandleFault.BadRequest, $"The content is not of {announcedBytes} bytes, as was announced.");
        }

        return read;
    }
}
