using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>The handshake, one frame each way, that upgrades a connection to a stream. Stateless.</summary>
internal static class StreamHandshake
{
    private const uint CorrelationId = 1;

    /// <summary>Asks the peer to upgrade a fresh connection to a stream. Never reads past the response.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak the protocol.</exception>
    public static async ValueTask<PeerError> SendAsync(Stream stream, int channel, CancellationToken token)
    {
        EncodedFrame hello = MetadataCodec.EncodeOpenStream(channel);
        await FrameExchange.WriteAsync(stream, hello, CorrelationId, token).ConfigureAwait(false);
        ReceivedFrame answer = await FrameExchange.ReadAsync(stream, maxBody: 1, token).ConfigureAwait(false);
        return answer is { Type: MessageType.Outcome, CorrelationId: CorrelationId }
            && BlobCodec.TryReadOutcome(answer.Body) is { } outcome
            ? outcome
            : throw new ProtocolException("The answer to the hello of a stream is not one.");
    }
}
