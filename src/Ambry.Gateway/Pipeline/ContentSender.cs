using System.Buffers;
using System.IO.Pipelines;
using Ambry.Objects;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Sends a reader's content as the body of one response. The socket takes what it can straight from the reader's
/// memory. While the client is awaited, the server holds a copied slice, so that the reader's memory can be reclaimed.
/// The slice size adapts to the client's rate, because the server buffers up to two slices. Not thread safe.
/// </summary>
public sealed class ContentSender(HttpContext http, TimeProvider time)
{
    /// <summary>Small enough to copy quickly, large enough to be worth a system call.</summary>
    private const int SliceBytesMax = 256 * 1024;

    private const int SliceBytesMin = 16 * 1024;

    /// <summary>Copying this much costs less than a second system call for the head of the response.</summary>
    private const int FirstSliceBytes = 64 * 1024;

    /// <summary>A download that never has to wait gives its thread to other requests after this many bytes.</summary>
    private const int TurnBytes = 1024 * 1024;

    /// <summary>
    /// A client that takes longer for a slice gets smaller slices. A client that takes less for a whole turn is fast.
    /// </summary>
    private static readonly TimeSpan SlowFrom = TimeSpan.FromMilliseconds(50);

    private readonly PipeWriter _output = http.Response.BodyWriter;
    private int _sliceBytes = FirstSliceBytes;
    private long _turnFrom;

    /// <summary>The bytes sent or buffered for sending.</summary>
    public long SentBytes { get; private set; }

    /// <param name="first">The reader's first block, read before the response started.</param>
    /// <param name="length">The response's declared length.</param>
    /// <exception cref="IOException">The remaining content cannot be read.</exception>
    /// <exception cref="ConnectionAbortedException">The client disconnected.</exception>
    public async Task SendAsync(
        ObjectReader reader, ReadOnlyMemory<byte> first, long length, CancellationToken token)
    {
        // Once the response has started, the server takes the bytes without buffering them twice.
        await http.Response.StartAsync(token);
        var direct = length > FirstSliceBytes ? DirectOutputs.Of(http) : null;
        direct?.SetPace(isFast: false);
        var (block, turnBegan) = (first, time.GetTimestamp());
        while (SentBytes < length)
        {
            var written = block.IsEmpty && direct is null
                ? await reader.DecryptIntoAsync(_output, _sliceBytes, token)
                : 0;
            if (written == 0)
            {
                if (block.IsEmpty)
                {
                    block = await reader.ReadAsync(_sliceBytes, token);
                }

                written = Write(block.Span, length, direct);
                block = reader.TryOffer(written) ? default : block[written..];
            }

            SentBytes += written;
            await FlushAsync(direct, token);
            if (SentBytes - _turnFrom > TurnBytes && SentBytes < length)
            {
                direct?.SetPace(isFast: time.GetElapsedTime(turnBegan) < SlowFrom);
                await Task.Yield();
                (_turnFrom, turnBegan) = (SentBytes, time.GetTimestamp());
            }
        }
    }

    /// <summary>Sends or buffers the start of a block and returns its length.</summary>
    private int Write(ReadOnlySpan<byte> block, long length, IDirectOutput? direct)
    {
        if (block.IsEmpty || block.Length > length - SentBytes)
        {
            throw new InvalidDataException(
                $"The content does not fit its length: {length - SentBytes} of {length} bytes are due.");
        }

        // A full socket gets a small slice, whose flush waits until there is room again.
        var sent = direct?.TrySend(_output, block) ?? 0;
        var copied = Math.Min(block.Length - sent, direct is null ? _sliceBytes : SliceBytesMin);
        if (copied > 0)
        {
            // Even an empty write takes a buffer, which the connection would keep until its next response.
            _output.Write(block.Slice(sent, copied));
        }

        return sent + copied;
    }

    /// <summary>Returns only when the client's window has room again.</summary>
    private async ValueTask FlushAsync(IDirectOutput? direct, CancellationToken token)
    {
        var asked = time.GetTimestamp();
        var flushed = await _output.FlushAsync(token);
        if (flushed.IsCompleted || flushed.IsCanceled)
        {
            throw new ConnectionAbortedException("The client went away.");
        }

        if (time.GetElapsedTime(asked) < SlowFrom)
        {
            _sliceBytes = Math.Min(_sliceBytes * 2, SliceBytesMax);
        }
        else
        {
            _sliceBytes = Math.Max(_sliceBytes / 4, SliceBytesMin);
            direct?.SetPace(isFast: false);
        }
    }
}
