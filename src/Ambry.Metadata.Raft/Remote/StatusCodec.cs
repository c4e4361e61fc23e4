using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Encodes a member's status; docs/formats.md, "Metadata: requests between nodes". Pure.</summary>
internal static class StatusCodec
{
    private const int MaxShards = State.SlotMap.Slots;

    public static RecordWriter Write(MetadataStatus status)
    {
        var writer = new RecordWriter();
        NodeCodec.Write(writer, status.Self);
        writer.Count(status.Shards.Count, MaxShards);
        foreach (var shard in status.Shards)
        {
            Write(writer, shard);
        }

        return writer;
    }

    /// <summary>Returns null for a malformed status. Its shards are numbered from 0 in order.</summary>
    public static MetadataStatus? TryRead(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var node = NodeCodec.Read(ref reader);
        int count = reader.Count(MaxShards);
        var shards = new List<MetadataShardStatus>(Math.Min(count, 64));
        while (shards.Count < count && !reader.Failed)
        {
            shards.Add(Read(ref reader, shards.Count));
        }

        return reader.AtEnd ? new MetadataStatus(node, shards) : null;
    }

    private static void Write(RecordWriter writer, MetadataShardStatus shard)
    {
        writer.Byte((byte)shard.Role);
        writer.Number(shard.Term);
        NodeCodec.WriteOptional(writer, shard.Leader);
        writer.Number(shard.LastIndex);
        writer.Number(shard.CommittedIndex);
        writer.Number(shard.AppliedIndex);
        writer.Number(shard.FlushedIndex);
        writer.Number(shard.LogBaseIndex);
        NodeCodec.WriteMany(writer, shard.Members);
    }

    private static MetadataShardStatus Read(ref RecordReader reader, int number)
    {
        var role = (MetadataRole)reader.Byte();
        if (!Enum.IsDefined(role))
        {
            reader.Fail();
        }

        return new MetadataShardStatus(
            number,
            role,
            reader.NumberUpTo(long.MaxValue),
            NodeCodec.ReadOptional(ref reader),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            NodeCodec.ReadMany(ref reader));
    }
}
