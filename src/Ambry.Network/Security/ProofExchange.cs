using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Mutual challenge-response authentication with a shared secret, which is never sent. Both ends send a nonce. The
/// dialler proves first, then the listener with the same secret, so an unauthenticated dialler gets no material for
/// guessing it. Stateless; wire format: docs/formats.md, "Proof of belonging".
/// </summary>
internal static class ProofExchange
{
    private const uint CorrelationId = 1;

    /// <summary>The dialler's side.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak the protocol.</exception>
    public static async ValueTask<ProofOutcome> OfferAsync(
        Stream stream, ClusterSecret secret, DataNodeId target, CancellationToken token)
    {
        var hello = new Hello(ProofCodec.NewNonce(), target);
        ReceivedFrame answer = await AskAsync(stream, ProofCodec.EncodeHello(hello), token).ConfigureAwait(false);
        if (answer.Type != MessageType.HelloAnswer)
        {
            return ProofOutcome.NotAsked;
        }

        byte[] proof = new byte[ClusterSecret.ProofLength];
        secret.Prove(ProofCodec.Transcript(isDialler: true, hello, answer.Body), proof);
        byte[] expected = ProofCodec.Transcript(isDialler: false, hello, answer.Body);
        answer = await AskAsync(stream, ProofCodec.Encode(MessageType.Proof, proof), token).ConfigureAwait(false);
        return answer.Type != MessageType.ProofAnswer ? ProofOutcome.Refused
            : secret.IsProof(expected, answer.Body) ? ProofOutcome.Proven
            : ProofOutcome.Impostor;
    }

    /// <summary>The listener's side, from the hello on.</summary>
    /// <param name="self">This node's name; null if it has none that a dialler could target.</param>
    /// <returns>The peer's secret, or the reason for the refusal. The peer has received the outcome.</returns>
    /// <exception cref="IOException">As with <see cref="OfferAsync"/>.</exception>
    public static async ValueTask<(ClusterSecret? Secret, string Refusal)> AnswerAsync(
        Stream stream, PeerSecrets secrets, DataNodeId? self, ReceivedFrame first, CancellationToken token)
    {
        if (ProofCodec.TryReadHello(first.Body) is not { } hello)
        {
            return await RefuseAsync(stream, first, "its hello is none", token).ConfigureAwait(false);
        }

        if (self is { } name && !IsSame(name, hello.Target))
        {
            return await RefuseAsync(stream, first, $"it means {hello.Target}, which is not this node's name", token)
                .ConfigureAwait(false);
        }

        byte[] nonce = ProofCodec.NewNonce();
        await FrameExchange.WriteAsync(
            stream, ProofCodec.Encode(MessageType.HelloAnswer, nonce), first.CorrelationId, token)
            .ConfigureAwait(false);
        ReceivedFrame given = await FrameExchange.ReadAsync(stream, ProofCodec.MaxBody, token).ConfigureAwait(false);
        if (given.Type != MessageType.Proof
            || secrets.Find(ProofCodec.Transcript(isDialler: true, hello, nonce), given.Body) is not { } secret)
        {
            return await RefuseAsync(stream, given, "it does not have the cluster's secret", token)
                .ConfigureAwait(false);
        }

        byte[] proof = new byte[ClusterSecret.ProofLength];
        secret.Prove(ProofCodec.Transcript(isDialler: false, hello, nonce), proof);
        await FrameExchange.WriteAsync(
            stream, ProofCodec.Encode(MessageType.ProofAnswer, proof), given.CorrelationId, token)
            .ConfigureAwait(false);
        return (secret, "");
    }

    private static async ValueTask<ReceivedFrame> AskAsync(Stream stream, EncodedFrame frame, CancellationToken token)
    {
        await FrameExchange.WriteAsync(stream, frame, CorrelationId, token).ConfigureAwait(false);
        ReceivedFrame answer = await FrameExchange.ReadAsync(stream, ProofCodec.MaxBody, token).ConfigureAwait(false);
        return answer.CorrelationId == CorrelationId
            && (answer.Type.MayAnswer(frame.Type) && IsFixed(answer))
            ? answer
            : throw new ProtocolException($"{answer.Type} answers no {frame.Type.NameOf()}.");
    }

    private static bool IsFixed(ReceivedFrame answer) => answer.Body.Length == answer.Type switch
    {
        MessageType.HelloAnswer => ProofCodec.NonceLength,
        MessageType.ProofAnswer => ClusterSecret.ProofLength,
        _ => 1,
    };

    private static async ValueTask<(ClusterSecret? Secret, string Refusal)> RefuseAsync(
        Stream stream, ReceivedFrame refused, string why, CancellationToken token)
    {
        EncodedFrame answer = BlobCodec.EncodeOutcome(PeerError.BadRequest);
        await FrameExchange.WriteAsync(stream, answer, refused.CorrelationId, token).ConfigureAwait(false);
        return (null, why);
    }

    private static bool IsSame(DataNodeId one, DataNodeId other) =>
        one.Port == other.Port && string.Equals(one.Host, other.Host, StringComparison.OrdinalIgnoreCase);
}

/// <summary>The result of a dialler's authentication attempt.</summary>
internal enum ProofOutcome
{
    /// <summary>Both have the secret.</summary>
    Proven,

    /// <summary>The node does not support proofs, has no secret, or is not the intended target.</summary>
    NotAsked,

    /// <summary>The node has other secrets.</summary>
    Refused,

    /// <summary>The node accepted the proof but gave no valid one itself.</summary>
    Impostor,
}
