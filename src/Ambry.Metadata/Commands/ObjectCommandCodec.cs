using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the object commands.</summary>
internal static class ObjectCommandCodec
{
    public static void Write(RecordWriter writer, DeleteVersionCommand delete)
    {
        WriteName(writer, delete.Bucket, delete.Key);
        writer.OptionalNumber(delete.Version.Number);
        FieldCodec.WriteCondition(writer, delete.Condition);
    }

    public static void Write(RecordWriter writer, SetTagsCommand set)
    {
        WriteName(writer, set.Bucket, set.Key);
        writer.Bool(set.Version is not null);
        if (set.Version is { } version)
        {
            writer.OptionalNumber(version.Number);
        }

        FieldCodec.WritePairs(writer, set.Tags);
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        var bucket = BucketCodec.ReadId(ref reader);
        var key = reader.Key();
        return kind switch
        {
            CommandKind.CommitVersion => ReadCommit(ref reader, bucket, key),
            CommandKind.DeleteCurrent => new DeleteObjectCommand(
                bucket,
                key,
                FieldCodec.ReadCondition(ref reader),
                FieldCodec.ReadMode(ref reader),
                reader.Bool() ? new MarkerSeed(reader.Id(), reader.Time(), reader.Text()) : null),
            CommandKind.DeleteVersion => new DeleteVersionCommand(
                bucket, key, new VersionRef(reader.OptionalNumber()), FieldCodec.ReadCondition(ref reader)),
            _ => new SetTagsCommand(
                bucket,
                key,
                reader.Bool() ? new VersionRef(reader.OptionalNumber()) : null,
                FieldCodec.ReadPairs(ref reader)),
        };
    }

    public static void WriteName(RecordWriter writer, BucketId bucket, ObjectKey key)
    {
        writer.Number((long)bucket.Value);
        writer.Key(key);
    }

    public static void Write(RecordWriter writer, CommitObjectCommand commit)
    {
        WriteName(writer, commit.Bucket, commit.Key);
        FieldCodec.WriteCondition(writer, commit.Condition);
        FieldCodec.WriteMode(writer, commit.Mode);
        VersionCodec.Write(writer, commit.Version);
    }

    public static void Write(RecordWriter writer, DeleteObjectCommand delete)
    {
        WriteName(writer, delete.Bucket, delete.Key);
        FieldCodec.WriteCondition(writer, delete.Condition);
        FieldCodec.WriteMode(writer, delete.Mode);
        writer.Bool(delete.Marker is not null);
        if (delete.Marker is { } marker)
        {
            writer.Id(marker.ReferenceId);
            writer.Time(marker.Now);
            writer.Text(marker.Owner);
        }
    }

    private static CommitObjectCommand ReadCommit(ref RecordReader reader, BucketId bucket, ObjectKey key)
    {
        var condition = FieldCodec.ReadCondition(ref reader);
        var mode = FieldCodec.ReadMode(ref reader);
        return new CommitObjectCommand(bucket, key, VersionCodec.Read(ref reader), condition, mode);
    }
}
