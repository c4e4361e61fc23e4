using System.Buffers;
using System.IO.Pipelines;
using Ambry.Objects;
using Microsoft.AspNetCore.Connections;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Sends what a reader gives to one client. The server copies what it is handed, so each slice is lent while the client
/// takes it: others may have the memory of a slow one. Slices follow its pace, for the server keeps two of them. Not
/// thread safe.
/// </summary>
public sealed class ContentSender(PipeWriter output, TimeProvider time)
{
    /// <summary>What is copied in no time, and is worth a system call.</summary>
    private const int SliceBytesMax = 256 * 1024;

    private const int SliceBytesMin = 16 * 1024;

    /// <summary>Who takes longer for a slice gets smaller ones.</summary>
    private static readonly TimeSpan SlowFrom = TimeSpan.FromMilliseconds(50);

    private int _sliceBytes = 64 * 1024;

    /// <summary>What the client was sent, or is about to be.</summary>
    public long SentBytes { get; private set; }

    /// <param name="first">The first block of the reader, which was read before the answer began.</param>
    /// <param name="length">What the answer promised.</param>
    /// <exception cref="IOException">The rest cannot be had.</exception>
    /// <exception cref="ConnectionAbortedException">The client went away.</exception>
    public async Task SendAsync(
        ObjectReader reader, ReadOnlyMemory<byte> first, long length, CancellationToken token)
    {
        var block = first;
        while (SentBytes < length)
        {
            if (block.IsEmpty || block.Length > length - SentBytes)
            {
                throw new InvalidDataException(
                    $"The content does not fit its length: {length - SentBytes} of {length} bytes are due.");
            }

            var slice = block[..Math.Min(block.Length, _sliceBytes)];
            output.Write(slice.Span);
            var isLent = reader.TryLend(slice.Length);

            // Returns only when the client's window has room again.
            var asked = time.GetTimestamp();
            var flushed = await output.FlushAsync(token);
            if (flushed.IsCompleted || flushed.IsCanceled)
            {
                throw new ConnectionAbortedException("The client went away.");
            }

            FollowRate(time.GetElapsedTime(asked));
            SentBytes += slice.Length;
            block = isLent || slice.Length == block.Length ? default : block[slice.Length..];
            if (block.IsEmpty && SentBytes < length)
            {
                block = await reader.ReadAsync(token);
            }
        }
    }

    private void FollowRate(TimeSpan taken) => _sliceBytes = taken < SlowFrom
        ? Math.Min(_sliceBytes * 2, SliceBytesMax)
        : Math.Max(_sliceBytes / 4, SliceBytesMin);
}
