using Ambry.Protocol;

namespace Ambry.Import.Sources;

/// <summary>
/// The body of a response with a known length. After a broken or silent connection it continues with a request for the
/// rest. It owns its responses. One reader.
/// </summary>
/// <param name="reopen">Requests the bytes after those that were read.</param>
internal sealed class ResumingStream(
    HttpResponseMessage first,
    long length,
    Func<long, CancellationToken, Task<HttpResponseMessage>> reopen,
    S3Calls calls) : ForwardStream
{
    /// <summary>Connections in a row that bring no byte.</summary>
    private const int StallsMax = 5;

    private HttpResponseMessage _response = first;
    private Stream? _body;
    private long _read;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // A response without a length may be longer than the object, as when a proxy unpacks it.
        if (_read == length && !buffer.IsEmpty && await TryReadAsync(buffer, cancellationToken) > 0)
        {
            throw SourceException.Damaged($"the source sends more than its {length} bytes");
        }

        buffer = buffer[..(int)Math.Min(buffer.Length, length - _read)];
        for (int stalls = 0; !buffer.IsEmpty; stalls++)
        {
            if (await TryReadAsync(buffer, cancellationToken) is > 0 and var count)
            {
                _read += count;
                return count;
            }

            _response.Dispose();
            _body = null;
            _response = stalls < StallsMax
                ? await reopen(_read, cancellationToken)
                : throw SourceException.Refused($"the source breaks off its content at byte {_read}");
        }

        return 0;
    }

    protected override void Dispose(bool disposing)
    {
        _response.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Returns 0 if the connection failed or ended early.</summary>
    private async ValueTask<int> TryReadAsync(Memory<byte> buffer, CancellationToken token)
    {
        using var silence = new CancellationTokenSource(calls.SilenceMax, calls.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, silence.Token);
        try
        {
            _body ??= await _response.Content.ReadAsStreamAsync(stop.Token);
            return await _body.ReadAsync(buffer, stop.Token);
        }
        catch (Exception fault) when (S3Calls.IsTransient(fault) || fault is OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            return 0;
        }
    }
}
