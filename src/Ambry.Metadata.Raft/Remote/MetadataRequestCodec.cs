using Ambry.Metadata.Codec;
using Ambry.Metadata.Raft.Placement;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Encodes requests to members; docs/formats.md, "Metadata: requests between nodes". Pure.</summary>
internal static class MetadataRequestCodec
{
    public const int MaxWaitMilliseconds = 60_000;

    /// <summary>There are at most as many shards as hash slots.</summary>
    public const int MaxShard = State.SlotMap.Slots - 1;

    private const byte Version = 1;

    /// <exception cref="ArgumentException">A field is out of its bounds.</exception>
    public static byte[] Encode(MetadataRequest request)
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
            case LogRequest log:
                writer.Count(log.Shard, MaxShard);
                writer.Number(log.From);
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
                writer.Bytes(snapshot.Body.Span, PeerLimits.MaxMetadataBytes - 16);
                break;
            case PromotionRequest promote:
                writer.Count(promote.Shard, MaxShard);
                writer.Number(promote.Term);
                writer.Number(promote.CaughtUpTo);
                writer.Number(promote.AsOf);
                NodeCodec.WriteMany(writer, promote.Members);
                break;
            default:
                PlacementCodec.Write(writer, (PlacementRequest)request);
                break;
        }

        return writer.Finish();
    }

    /// <summary>Returns null unless the bytes are exactly one valid request.</summary>
    public static MetadataRequest? TryDecode(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        reader.Version(Version);
        var kind = (MetadataRequestKind)reader.Byte();
        MetadataRequest? request = kind switch
        {
            MetadataRequestKind.Ping => new PingRequest(),
            MetadataRequestKind.Status => new StatusRequest(),
            MetadataRequestKind.Level => new LevelRequest(),
            MetadataRequestKind.Log => new LogRequest(reader.Count(MaxShard), reader.NumberUpTo(long.MaxValue)),
            MetadataRequestKind.Submit => new SubmitRequest(
                reader.Count(MaxShard), reader.Bool(), View.Read(ref reader, source, RecordLimits.CommandBytes)),
            MetadataRequestKind.Read => ReadRead(ref reader),
            MetadataRequestKind.Watch or MetadataRequestKind.WatchThrough =>
                new WatchRequest(kind, reader.Number(), reader.Count(MaxWaitMilliseconds)),
            MetadataRequestKind.AddMember or MetadataRequestKind.RemoveMember =>
                new MemberRequest(kind, reader.Count(MaxShard), NodeCodec.Read(ref reader)),
            MetadataRequestKind.GiveLeadership =>
                new GiveLeadershipRequest(reader.Count(MaxShard), NodeCodec.ReadOptional(ref reader)),
            MetadataRequestKind.Snapshot =>
                new SnapshotRequest(View.Read(ref reader, source, PeerLimits.MaxMetadataBytes)),
            MetadataRequestKind.Promote => new PromotionRequest(
                reader.Count(MaxShard),
                reader.NumberUpTo(long.MaxValue),
                reader.NumberUpTo(long.MaxValue),
                reader.NumberUpTo(long.MaxValue),
                NodeCodec.ReadMany(ref reader)),
            _ => PlacementCodec.Read(ref reader, kind),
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
