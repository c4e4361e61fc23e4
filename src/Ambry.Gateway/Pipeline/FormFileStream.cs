using Ambry.Protocol;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// The file of a form. A read returns 0 only once the form is known to be complete and to have no second file. Forward
/// only, asynchronous only, one reader at a time.
/// </summary>
/// <param name="checkEnd">Runs once before the end is reported; its exceptions reach the reader.</param>
internal sealed class FormFileStream(Stream part, Func<CancellationToken, ValueTask> checkEnd) : ForwardStream
{
    private bool _isAtEnd;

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
}
