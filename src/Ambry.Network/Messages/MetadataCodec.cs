using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Encodes the heads of metadata store requests and responses, whose payload follows as content, and the stream
/// handshake; layouts: docs/formats.md, "Network frame". Pure. Decoding returns null unless the input is exactly one
/// valid body.
/// </summary>
internal static class MetadataCodec
{
    public static EncodedFrame EncodeRequest(ReadOnlySpan<byte> content) => Encode(MessageType.MetadataStore, content);

    public static EncodedFrame EncodeAnswer(ReadOnlySpan<byte> content) => Encode(MessageType.MetadataAnswer, content);

    public static MetadataHead? TryReadHead(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var head = new MetadataHead(reader.ReadCount(PeerLimits.MaxMetadataBytes), reader.ReadUInt32());
        return reader.IsComplete ? head : null;
    }

    public static EncodedFrame EncodeOpenStream(int channel)
    {
        var writer = new FrameWriter(4);
        writer.WriteCount(channel);
        return writer.End(MessageType.OpenStream);
    }

    public static StreamHead? TryReadOpenStream(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var head = new StreamHead(reader.ReadCount(int.MaxValue));
        return reader.IsComplete ? head : null;
    }

    private static EncodedFrame Encode(MessageType type, ReadOnlySpan<byte> content)
    {
        Invariant.Check(content.Length <= PeerLimits.MaxMetadataBytes);
        var writer = new FrameWriter(8);
        writer.WriteCount(content.Length);
        writer.Write(Crc32C.Compute(content));
        return writer.End(type);
    }
}

/// <summary>The head of a metadata store request or response. The content follows the frame.</summary>
internal sealed record MetadataHead(int ContentLength, uint Checksum);

/// <summary>The stream channel that a connection requests.</summary>
internal sealed record StreamHead(int Channel);

/// <summary>A received metadata store request or response.</summary>
internal sealed record MetadataBody(ReadOnlyMemory<byte> Bytes);
