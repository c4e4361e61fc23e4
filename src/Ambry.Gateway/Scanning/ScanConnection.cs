using System.Buffers;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// One exchange with a scanner, which owns the connection. It reads the answer while it sends, because a scanner may
/// answer early or return the content. A fault of the scanner becomes a verdict. One caller at a time.
/// </summary>
internal sealed class ScanConnection : IAsyncDisposable
{
    private const int FrameBytes = 64 * 1024;

    private readonly Stream _stream;
    private readonly IScanProtocol _protocol;
    private readonly TimeSpan _timeout;
    private readonly CancellationTokenSource _stop;
    private readonly Task<ScanVerdict> _verdict;
    private bool _isOpened;
    private volatile bool _isAllSent;

    public ScanConnection(Stream stream, IScanProtocol protocol, TimeSpan timeout, TimeProvider time)
    {
        (_stream, _protocol, _timeout) = (stream, protocol, timeout);
        _stop = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        _verdict = ReadVerdictAsync();
    }

    /// <summary>Sends content. Returns null, or the verdict if the exchange has ended early.</summary>
    public async ValueTask<ScanVerdict?> SendAsync(ReadOnlyMemory<byte> content, CancellationToken token)
    {
        while (!content.IsEmpty)
        {
            int count = Math.Min(content.Length, FrameBytes - IScanProtocol.FramingBytesMax);
            if (!await TrySendFrameAsync(content[..count], token))
            {
                return await _verdict.WaitAsync(token);
            }

            // The time until the client sends more is not the scanner's.
            _stop.CancelAfter(Timeout.InfiniteTimeSpan);
            content = content[count..];
        }

        return null;
    }

    public async Task<ScanVerdict> FinishAsync(CancellationToken token)
    {
        _isAllSent = true;
        await TrySendFrameAsync(ReadOnlyMemory<byte>.Empty, token);
        return await _verdict.WaitAsync(token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _verdict.WaitAsync(CancellationToken.None);
        await _stream.DisposeAsync();
        _protocol.Dispose();
        _stop.Dispose();
    }

    /// <summary>Starts the timeout and leaves it running.</summary>
    private async ValueTask<bool> TrySendFrameAsync(ReadOnlyMemory<byte> content, CancellationToken token)
    {
        byte[] frame = ArrayPool<byte>.Shared.Rent(content.Length + IScanProtocol.FramingBytesMax);
        await using var aborting = token.UnsafeRegister(stop => ((CancellationTokenSource)stop!).Cancel(), _stop);
        _stop.CancelAfter(_timeout);
        try
        {
            if (!_isOpened)
            {
                _isOpened = true;
                await _stream.WriteAsync(_protocol.Opening, _stop.Token);
            }

            await _stream.WriteAsync(frame.AsMemory(0, _protocol.Frame(content.Span, frame)), _stop.Token);
            return true;
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            // The answer has the reason: clamd, for one, names its size limit and closes the connection.
            token.ThrowIfCancellationRequested();
            return false;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(frame);
        }
    }

    private async Task<ScanVerdict> ReadVerdictAsync()
    {
        try
        {
            ScanVerdict verdict = await _protocol.ReadVerdictAsync(new ScanAnswer(_stream, _stop.Token));
            return verdict.Outcome == ScanOutcome.Clean && !_isAllSent ? ScanVerdict.Unread : verdict;
        }
        catch (IOException fault)
        {
            return new(ScanOutcome.Unavailable, fault.Message);
        }
        catch (OperationCanceledException)
        {
            return new(ScanOutcome.Unavailable, $"no answer within {_timeout.TotalSeconds} s");
        }
        finally
        {
            // A scanner that has answered may stop reading.
            await _stop.CancelAsync();
        }
    }
}
