namespace Ambry.S3.Payload;

/// <summary>Reads a body without framing and enforces its declared length, if any.</summary>
internal sealed class PlainBodyReader(Stream inner, long? lengthBytes) : BodyReader
{
    private long _readBytes;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        _readBytes += read;
        if (lengthBytes is not null && (_readBytes > lengthBytes || (read == 0 && _readBytes != lengthBytes)))
        {
            throw BodyErrors.TooShortOrLong(lengthBytes.Value, _readBytes);
        }

        return read;
    }
}
