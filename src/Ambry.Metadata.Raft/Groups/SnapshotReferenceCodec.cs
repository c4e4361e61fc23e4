using Ambry.Log;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Encodes a snapshot reference; docs/formats.md, "Metadata: Raft".</summary>
internal static class SnapshotReferenceCodec
{
    private const byte Version = 1;

    public static byte[] Encode(SnapshotReference reference)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Number((ulong)reference.Shard);
        writer.Number((ulong)reference.Index);
        writer.Number((ulong)reference.Term);
        MemberSet.Write(writer, [reference.Source]);
        MemberSet.Write(writer, reference.Members);
        return writer.Finish();
    }

    /// <exception cref="CorruptRecordException">The bytes are not a reference.</exception>
    public static SnapshotReference Decode(ReadOnlySpan<byte> source)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        int shard = (int)reader.NumberUpTo(int.MaxValue);
        long index = reader.NumberUpTo(long.MaxValue);
        long term = reader.NumberUpTo(long.MaxValue);
        var from = MemberSet.Read(ref reader);
        var members = MemberSet.Read(ref reader);
        return reader.AtEnd && from.Count == 1
            ? new SnapshotReference(shard, index, term, from[0], members)
            : throw new CorruptRecordException("The leader's message is not a snapshot reference.");
    }
}
