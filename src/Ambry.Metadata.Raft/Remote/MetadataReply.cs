using Ambry.Metadata.Codec;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>The status of a request at a member; the values travel on the wire and never change.</summary>
internal enum ReplyStatus : byte
{
    Done = 0,

    /// <summary>Another member leads the shard, or none does; nothing was done.</summary>
    NotLeader = 1,

    /// <summary>The request is malformed or names an unknown shard; nothing was done.</summary>
    BadRequest = 2,

    /// <summary>The member is overloaded; nothing was done.</summary>
    Busy = 3,

    /// <summary>The request failed with an unknown outcome.</summary>
    Failed = 4,
}

/// <summary>The response of a member. Immutable.</summary>
/// <param name="Leader">For NotLeader, the member's leader hint.</param>
/// <param name="Payload">For Done, the result, whose format depends on the request kind.</param>
internal sealed record MetadataReply(ReplyStatus Status, DataNodeId? Leader, ReadOnlyMemory<byte> Payload)
{
    private const byte Version = 1;

    public static MetadataReply Of(ReplyStatus status) => new(status, null, default);

    public static MetadataReply NotLeader(DataNodeId? leader) => new(ReplyStatus.NotLeader, leader, default);

    public static MetadataReply Done(RecordWriter payload) => new(ReplyStatus.Done, null, payload.Finish());

    public byte[] Encode()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte((byte)Status);
        NodeCodec.WriteOptional(writer, Leader);
        writer.Bytes(Payload.Span, PeerLimits.MaxMetadataBytes);
        return writer.Finish();
    }

    /// <summary>Returns null for a malformed reply. The payload is a view of the source.</summary>
    public static MetadataReply? TryDecode(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        reader.Version(Version);
        byte status = reader.Byte();
        var leader = NodeCodec.ReadOptional(ref reader);
        var payload = View.Read(ref reader, source, PeerLimits.MaxMetadataBytes);
        return reader.AtEnd && status <= (byte)ReplyStatus.Failed
            ? new MetadataReply((ReplyStatus)status, leader, payload)
            : null;
    }
}
