using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// Passes on content of unknown length, and checks its length so far after every MiB and at its end. Forward only,
/// asynchronous only, one reader at a time. It does not own the inner stream.
/// </summary>
/// <param name="check">A refusal reaches the reader as a <see cref="ContentRefusedException"/>.</param>
internal sealed class QuotaStream(Stream inner, Func<long, CancellationToken, ValueTask<ObjectError>> check)
    : ForwardStream
{
    private const long StepBytes = 1024 * 1024;

    private long _readBytes;
    private long _checkedBytes;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await inner.ReadAsync(buffer, cancellationToken);
        _readBytes += read;
        if (_readBytes - _checkedBytes >= (read == 0 ? 1 : StepBytes))
        {
            _checkedBytes = _readBytes;
            if (await check(_readBytes, cancellationToken) is not ObjectError.None and var error)
            {
                throw new ContentRefusedException(error);
            }
        }

        return read;
    }
}

/// <summary>Ends a put from inside its content; the router then deletes the chunks that it has written.</summary>
internal sealed class ContentRefusedException(ObjectError error) : Exception($"The content was refused: {error}.")
{
    public ObjectError Error { get; } = error;
}
