using System.Diagnostics;
using Ambry.Metadata.Codec;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Requests to members as bytes; docs/formats.md, "Mapping: requests between nodes". Pure.</summary>
internal static class MappingRequestCodec
{
    public const int MaxWaitMilliseconds = 60_000;

    /// <summary>As many as there are slots.</summary>
    public const int MaxShard = State.SlotMap.Slots - 1;

    private const byte Version = 1;

    /// <exception cref="ArgumentException">A field is out of its bounds.</exception>
    public static byte[] Encode(MappingRequest request)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte((byte)request.Kind);
        switch (request)
        {
            case PingRequest or StatusRequest or LevelRequest:
                break;
            case SubmitRequest submit:
                writer.Count(submit.Shard, MaxShard);
                writer.Bool(submit.MayForward);
                writer.Bytes(submit.Command.Span, RecordLimits.CommandBytes);
                break;
            case ReadRequest read:
                writer.Count(read.Shard, MaxShard);
                writer.Bool(read.MayForward);
                ShardQueryCodec.Write(writer, read.Query);
                break;
            case WatchRequest watch:
                writer.Number(watch.Since);
                writer.Count(watch.WaitMilliseconds, MaxWaitMilliseconds);
                break;
            case MemberRequest member:
                writer.Count(member.Shard, MaxShard);
                NodeCodec.Write(writer, member.Member);
                break;
            case GiveLeadershipRequest give:
                writer.Count(give.Shard, MaxShard);
                NodeCodec.WriteOptional(writer, give.To);
                break;
            case SnapshotRequest snapshot:
                writer.Bytes(snapshot.Body.Span, PeerLimits.MaxMappingBytes - 16);
                break;
            case PromotionRequest promote:
                writer.Count(promote.Shard, MaxShard);
                writer.Number(promote.Term);
                writer.Number(promote.CaughtUpTo);
                writer.Number(promote.AsOf);
                NodeCodec.WriteMany(writer, promote.Members);
                break;
            default:
                throw new UnreachableException();
        }

        return writer.ToArray();
    }

    /// <summary>Null for everything that is not exactly a request.</summary>
    public static MappingRequest? TryDecode(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        reader.Version(Version);
        var kind = (MappingRequestKind)reader.Byte();
        MappingRequest? request = kind switch
        {
            MappingRequestKind.Ping => new PingRequest(),
            MappingRequestKind.Status => new StatusRequest(),
            MappingRequestKind.Level => new LevelRequest(),
            MappingRequestKind.Submit => new SubmitRequest(
                reader.Count(MaxShard), reader.Bool(), View.Read(ref reader, source, RecordLimits.CommandBytes)),
            MappingRequestKind.Read => ReadRead(ref reader),
            MappingRequestKind.Watch or MappingRequestKind.WatchThrough =>
                new WatchRequest(kind, reader.Number(), reader.Count(MaxWaitMilliseconds)),
            MappingRequestKind.AddMember or MappingRequestKind.RemoveMember =>
                new MemberRequest(kind, reader.Count(MaxShard), NodeCodec.Read(ref reader)),
            MappingRequestKind.GiveLeadership =>
                new GiveLeadershipRequest(reader.Count(MaxShard), NodeCodec.ReadOptional(ref reader)),
            MappingRequestKind.Snapshot =>
                new SnapshotRequest(View.Read(ref reader, source, PeerLimits.MaxMappingBytes)),
            MappingRequestKind.Promote => new PromotionRequest(
                reader.Count(MaxShard),
                reader.NumberUpTo(long.MaxValue),
                reader.NumberUpTo(long.MaxValue),
                reader.NumberUpTo(long.MaxValue),
                NodeCodec.ReadMany(ref reader)),
            _ => null,
        };
        return reader.AtEnd ? request : null;
    }

    private static ReadRequest? ReadRead(ref RecordReader reader)
    {
        int shard = reader.Count(MaxShard);
        bool mayForward = reader.Bool();
        return ShardQueryCodec.Read(ref reader) is { } query ? new ReadRequest(shard, mayForward, query) : null;
    }
}

/// <summary>Bytes of a record that are not copied.</summary>
internal static class View
{
    public static ReadOnlyMemory<byte> Read(ref RecordReader reader, ReadOnlyMemory<byte> source, int max)
    {
        int length = reader.Bytes(max).Length;
        return reader.Failed ? default : source.Slice(source.Length - reader.Remaining - length, length);
    }
}
