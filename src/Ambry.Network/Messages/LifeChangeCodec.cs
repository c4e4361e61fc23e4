using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Deletes and undeletes with life versions. Layout: docs/formats.md, "Network frame". Pure.</summary>
internal static class LifeChangeCodec
{
    public static EncodedFrame Encode(LifeChangeRequest request)
    {
        var writer = new FrameWriter(38);
        writer.Write(request.Id);
        writer.Write(request.ChangedAt);
        writer.Write(request.LifeVersionMin);
        return writer.End(request.IsConditional
            ? request.IsUndelete ? MessageType.UndeleteIf : MessageType.DeleteIf
            : request.IsUndelete ? MessageType.UndeleteLife : MessageType.DeleteLife);
    }

    public static LifeChangeRequest? TryReadRequest(ReadOnlySpan<byte> body, MessageType type)
    {
        bool isUndelete = type is MessageType.UndeleteLife or MessageType.UndeleteIf;
        var reader = new FieldReader(body);
        var request = new LifeChangeRequest(reader.ReadId(), isUndelete, reader.ReadTime(), reader.ReadUInt16())
        {
            IsConditional = type is MessageType.DeleteIf or MessageType.UndeleteIf,
        };
        return reader.IsComplete ? request : null;
    }

    public static EncodedFrame Encode(LifeChangeResponse response)
    {
        if (response.LifeVersion is not { } life)
        {
            return BlobCodec.EncodeOutcome(response.Error);
        }

        var writer = new FrameWriter(3);
        writer.Write((byte)response.Error);
        writer.Write(life);
        return writer.End(MessageType.LifeAnswer);
    }

    public static LifeChangeResponse? TryReadAnswer(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var response = new LifeChangeResponse(reader.ReadError(), reader.ReadUInt16());
        return reader.IsComplete ? response : null;
    }
}
