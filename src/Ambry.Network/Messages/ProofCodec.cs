using System.Security.Cryptography;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Encodes the frames of the shared-secret handshake; layouts: docs/formats.md, "Proof of belonging". Pure. Decoding
/// returns null unless the input is exactly one valid body.
/// </summary>
internal static class ProofCodec
{
    public const int NonceLength = 32;

    /// <summary>No frame of a proof has a longer body.</summary>
    public const int MaxBody = NonceLength + 3 + byte.MaxValue;

    public static byte[] NewNonce() => RandomNumberGenerator.GetBytes(NonceLength);

    public static EncodedFrame EncodeHello(Hello hello)
    {
        var writer = new FrameWriter(MaxBody);
        writer.Write(hello.Nonce);
        writer.Write(hello.Target);
        return writer.End(MessageType.Hello);
    }

    public static Hello? TryReadHello(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        byte[] nonce = reader.ReadBytes(NonceLength).ToArray();
        DataNodeId target = reader.ReadNode();
        return reader.IsComplete ? new Hello(nonce, target) : null;
    }

    /// <param name="fixedField">The listener's nonce, or a proof.</param>
    public static EncodedFrame Encode(MessageType type, ReadOnlySpan<byte> fixedField)
    {
        var writer = new FrameWriter(fixedField.Length);
        writer.Write(fixedField);
        return writer.End(type);
    }

    /// <summary>
    /// The message that a proof covers: the prover's side, against reflection; both nonces, against replay; and the
    /// dialler's target, against relaying to another node.
    /// </summary>
    public static byte[] Transcript(bool isDialler, Hello hello, ReadOnlySpan<byte> listenerNonce) =>
    [
        .. isDialler ? "ambry dialler  "u8 : "ambry listener "u8,
        .. hello.Nonce,
        .. listenerNonce,
        .. System.Text.Encoding.ASCII.GetBytes(hello.Target.ToString()),
    ];
}

/// <summary>The dialler's first message.</summary>
/// <param name="Target">The intended node, as named in the cluster map.</param>
internal sealed record Hello(byte[] Nonce, DataNodeId Target);
