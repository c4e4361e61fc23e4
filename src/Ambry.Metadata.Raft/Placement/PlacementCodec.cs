using System.Diagnostics;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Raft.Remote;
using static Ambry.Metadata.Raft.Remote.MetadataRequestCodec;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>Encodes placement's requests and replies; docs/formats.md, "Metadata: placement". Pure.</summary>
internal static class PlacementCodec
{
    public static void Write(RecordWriter writer, PlacementRequest request)
    {
        switch (request)
        {
            case RemoveIfRequest remove:
                writer.Count(remove.Shard, MaxShard);
                NodeCodec.Write(writer, remove.Member);
                NodeCodec.WriteMany(writer, remove.Expected);
                break;
            case ConfirmMembersRequest or SizeRequest:
                writer.Count(request.Shard, MaxShard);
                break;
            case IntroduceRequest introduce:
                NodeCodec.WriteMany(writer, introduce.Members);
                break;
            case FreezeRequest freeze:
                writer.Id(freeze.Restore);
                writer.Bool(freeze.IsOn);
                break;
            default:
                throw new UnreachableException();
        }
    }

    public static PlacementRequest? Read(ref RecordReader reader, MetadataRequestKind kind) => kind switch
    {
        MetadataRequestKind.RemoveIf =>
            new RemoveIfRequest(reader.Count(MaxShard), NodeCodec.Read(ref reader), NodeCodec.ReadMany(ref reader)),
        MetadataRequestKind.ConfirmMembers => new ConfirmMembersRequest(reader.Count(MaxShard)),
        MetadataRequestKind.Size => new SizeRequest(reader.Count(MaxShard)),
        MetadataRequestKind.Introduce => new IntroduceRequest(NodeCodec.ReadMany(ref reader)),
        MetadataRequestKind.Freeze => new FreezeRequest(reader.Id(), reader.Bool()),
        _ => null,
    };

    public static RecordWriter Write(CommittedMembers members)
    {
        var writer = new RecordWriter();
        writer.Number(members.AsOf);
        NodeCodec.WriteMany(writer, members.Nodes);
        return writer;
    }

    public static CommittedMembers? TryReadMembers(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var members = new CommittedMembers(reader.NumberUpTo(long.MaxValue), NodeCodec.ReadMany(ref reader));
        return reader.AtEnd ? members : null;
    }

    public static RecordWriter WriteSize(long storedBytes, long freeBytes)
    {
        var writer = new RecordWriter();
        writer.Number(storedBytes);
        writer.Number(freeBytes);
        return writer;
    }

    public static (long StoredBytes, long FreeBytes)? TryReadSize(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var size = (reader.NumberUpTo(long.MaxValue), reader.NumberUpTo(long.MaxValue));
        return reader.AtEnd ? size : null;
    }
}
