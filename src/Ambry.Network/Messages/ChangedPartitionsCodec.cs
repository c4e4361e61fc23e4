using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Encodes the request for changed partitions and its answer; layouts: docs/formats.md, "Network frame". Pure. Decoding
/// returns null unless the input is exactly one valid body.
/// </summary>
internal static class ChangedPartitionsCodec
{
    public static EncodedFrame Encode(ChangedPartitionsRequest request)
    {
        var writer = new FrameWriter(300);
        writer.Write(request.Requester);
        Write(ref writer, request.Since);
        return writer.End(MessageType.ChangedPartitions);
    }

    public static ChangedPartitionsRequest? TryReadRequest(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        DataNodeId requester = reader.ReadNode();
        ChangeMark since = ReadMark(ref reader);
        return reader.IsComplete ? new ChangedPartitionsRequest(requester, since) : null;
    }

    public static EncodedFrame Encode(ChangedPartitionsResponse response)
    {
        IReadOnlyList<PartitionId> listed = response.Partitions ?? [];
        var writer = new FrameWriter(64 + (listed.Count * sizeof(uint)));
        Write(ref writer, response.Mark);
        writer.Write(response.Partitions is null ? (byte)1 : (byte)0);
        writer.WriteCount(listed.Count);
        foreach (PartitionId partition in listed)
        {
            writer.Write(partition.Value);
        }

        return writer.End(MessageType.ChangedPartitionsAnswer);
    }

    public static ChangedPartitionsResponse? TryReadAnswer(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        ChangeMark mark = ReadMark(ref reader);
        byte all = reader.ReadByte();
        int count = reader.ReadCount(all == 0 ? PeerLimits.MaxChangedPartitions : 0);
        reader.Require(all <= 1 && reader.Remaining == count * sizeof(uint));
        if (reader.IsFailed)
        {
            return null;
        }

        var listed = new PartitionId[count];
        foreach (ref PartitionId partition in listed.AsSpan())
        {
            partition = new PartitionId(reader.ReadUInt32());
        }

        return new ChangedPartitionsResponse(PeerError.None, mark, all == 0 ? listed : null);
    }

    private static void Write(ref FrameWriter writer, ChangeMark mark) =>
        writer.Write(new FindToken(mark.Epoch, mark.Count));

    private static ChangeMark ReadMark(ref FieldReader reader)
    {
        FindToken token = reader.ReadToken();
        return new ChangeMark(token.Incarnation, token.Lsn);
    }
}
