using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Bodies of requests to the mapping and their answers, whose substance follows as content, and of the hello of a
/// stream; layouts: docs/formats.md, "Network frame". Pure. Reading answers null for everything that is not exactly
/// such a body.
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

/// <summary>A request to the mapping, or its answer, before its content, which follows the frame.</summary>
internal sealed record MetadataHead(int ContentLength, uint Checksum);

/// <summary>What a connection asks to become.</summary>
internal sealed record StreamHead(int Channel);

/// <summary>A request to the mapping, or its answer, as it arrived.</summary>
internal sealed record MetadataBody(ReadOnlyMemory<byte> Bytes);
