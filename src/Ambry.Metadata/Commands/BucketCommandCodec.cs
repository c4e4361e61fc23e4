using System.Diagnostics;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the bucket commands.</summary>
internal static class BucketCommandCodec
{
    public static void Write(RecordWriter writer, CreateBucketCommand create)
    {
        BucketCodec.WriteName(writer, create.Name);
        writer.Text(create.Owner);
        writer.Text(create.Region);
        ArgumentOutOfRangeException.ThrowIfZero(create.ShardCount, nameof(create));
        writer.Count(create.ShardCount, BucketCodec.MaxShardCount);
        writer.Time(create.Now);
        if (create is { Kind: CommandKind.CreateBucketWithSettings, Settings: { } settings })
        {
            BucketCodec.WriteSettings(writer, settings);
        }
    }

    public static void Write(RecordWriter writer, SetBucketSettingCommand set)
    {
        writer.Number((long)set.Bucket.Value);
        BucketCodec.WriteName(writer, set.Name);
        writer.Text(set.Setting);
        writer.Bool(set.Value is not null);
        if (set.Value is { } value)
        {
            writer.Bytes(value.Span, BucketSettings.MaxValueBytes);
        }
    }

    public static Command Read(ref RecordReader reader, CommandKind kind) => kind switch
    {
        CommandKind.CreateBucket or CommandKind.CreateBucketWithSettings => ReadCreate(ref reader, kind),
        CommandKind.SetBucketSetting => new SetBucketSettingCommand(
            BucketCodec.ReadId(ref reader), BucketCodec.ReadName(ref reader), reader.Text(), ReadValue(ref reader)),
        _ => throw new UnreachableException(),
    };

    private static CreateBucketCommand ReadCreate(ref RecordReader reader, CommandKind kind)
    {
        string name = BucketCodec.ReadName(ref reader);
        string owner = reader.Text();
        string region = reader.Text();
        int shardCount = BucketCodec.ReadShardCount(ref reader);
        var now = reader.Time();
        var settings = kind == CommandKind.CreateBucket ? null : BucketCodec.ReadSettings(ref reader);
        if (settings is { IsEmpty: true })
        {
            // A command has one encoding: without settings it must use the other kind.
            reader.Fail();
        }

        return new CreateBucketCommand(name, owner, region, shardCount, now, settings);
    }

    private static ReadOnlyMemory<byte>? ReadValue(ref RecordReader reader) =>
        reader.Bool() ? reader.Bytes(BucketSettings.MaxValueBytes).ToArray() : (ReadOnlyMemory<byte>?)null;
}
