using System.Buffers;
using System.IO.Pipelines;
using Ambry.Objects;
using Microsoft.AspNetCore.Connections;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Sends a reader's content to one client. The server copies each slice, so the reader's memory can be reclaimed while
/// a slow client receives it. The slice size adapts to the client's rate, because the server buffers two slices. Not
/// thread safe.
/// </summary>
public sealed class ContentSender(PipeWriter output, TimeProvider time)
{
    /// <summary>Small enough to copy quickly, large enough to be worth a system call.</summary>
    private const int SliceBytesMax = 256 * 1024;

    private const int SliceBytesMin = 16 * 1024;

    /// <summary>A client that takes longer for a slice gets smaller slices.</summary>
    private static readonly TimeSpan SlowFrom = TimeSpan.FromMilliseconds(50);

    private int _sliceBytes = 64 * 1024;

    /// <summary>The bytes sent or buffered for sending.</summary>
    public long SentBytes { get; private set; }

    /// <param name="first">The reader's first block, read before the response started.</param>
    /// <param name="length">The response's declared length.</param>
    /// <exception cref="IOException">The remaining content cannot be read.</exception>
    /// <exception cref="ConnectionAbortedException">The client disconnected.</exception>
    public async Task SendAsync(
        ObjectReader reader, ReadOnlyMemory<byte> first, long length, CancellationToken token)
    {
        var block = first;
        while (SentBytes < length)
        {
            var written = block.IsEmpty ? await reader.DecryptIntoAsync(output, _sliceBytes, token) : 0;
            if (written == 0)
            {
                block = block.IsEmpty ? await reader.ReadAsync(_sliceBytes, token) : block;
                if (block.IsEmpty || block.Length > length - SentBytes)
                {
                    throw new InvalidDataException(
                        $"The content does not fit its length: {length - SentBytes} of {length} bytes are due.");
                }

                written = Math.Min(block.Length, _sliceBytes);
                output.Write(block.Span[..written]);
                block = reader.TryOffer(written) ? default : block[written..];
            }

            // Returns only when the client's window has room again.
            var asked = time.GetTimestamp();
            var flushed = await output.FlushAsync(token);
            if (flushed.IsCompleted || flushed.IsCanceled)
            {
                throw new ConnectionAbortedException("The client went away.");
            }

            FollowRate(time.GetElapsedTime(asked));
            SentBytes += written;
        }
    }

    private void FollowRate(TimeSpan taken) => _sliceBytes = taken < SlowFrom
        ? Math.Min(_sliceBytes * 2, SliceBytesMax)
        : Math.Max(_sliceBytes / 4, SliceBytesMin);
}
