using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Exchanges single frames on a connection that has no other user yet. Never reads past a frame. Stateless.
/// </summary>
internal static class FrameExchange
{
    /// <summary>Takes ownership of the frame.</summary>
    public static async ValueTask WriteAsync(
        Stream stream, EncodedFrame frame, uint correlationId, CancellationToken token)
    {
        try
        {
            frame.Seal(correlationId);
            await stream.WriteAsync(frame.Bytes, token).ConfigureAwait(false);
        }
        finally
        {
            frame.Release();
        }
    }

    /// <exception cref="IOException">The connection ended, or the frame is invalid or too long.</exception>
    public static async ValueTask<ReceivedFrame> ReadAsync(Stream stream, int maxBody, CancellationToken token)
    {
        byte[] head = new byte[FrameHeader.EncodedLength];
        await stream.ReadExactlyAsync(head, token).ConfigureAwait(false);
        FrameError error = FrameHeader.TryRead(head, out FrameHeader header);
        return error == FrameError.None
            ? await ReadBodyAsync(stream, header, maxBody, token).ConfigureAwait(false)
            : throw new ProtocolException($"A frame was expected: {error}.");
    }

    /// <exception cref="IOException">As with <see cref="ReadAsync"/>.</exception>
    public static async ValueTask<ReceivedFrame> ReadBodyAsync(
        Stream stream, FrameHeader header, int maxBody, CancellationToken token)
    {
        if (header.BodyLength > maxBody)
        {
            throw new ProtocolException("A frame is longer than any that may come here.");
        }

        byte[] body = new byte[header.BodyLength];
        await stream.ReadExactlyAsync(body, token).ConfigureAwait(false);
        return Crc32C.Compute(body) == header.BodyChecksum
            ? new ReceivedFrame((MessageType)header.Type, header.CorrelationId, body)
            : throw new ProtocolException("A frame was damaged on its way.");
    }
}

/// <summary>A frame with memory of its own.</summary>
internal sealed record ReceivedFrame(MessageType Type, uint CorrelationId, byte[] Body);
