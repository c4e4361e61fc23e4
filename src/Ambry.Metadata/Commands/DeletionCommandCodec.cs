using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the commands that delete buckets.</summary>
internal static class DeletionCommandCodec
{
    public static void Write(RecordWriter writer, BeginDeletionCommand begin)
    {
        writer.Number((long)begin.Bucket.Value);
        BucketCodec.WriteName(writer, begin.Name);
        writer.Bool(begin.OnlyIfBegun);
    }

    public static void Write(RecordWriter writer, EndDeletionCommand end)
    {
        writer.Number((long)end.Bucket.Value);
        BucketCodec.WriteName(writer, end.Name);
        writer.Number(end.Attempt);
    }

    public static void Write(RecordWriter writer, CloseForDeletionCommand close)
    {
        writer.Number((long)close.Bucket.Value);
        writer.Number(close.Attempt);
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        var bucket = BucketCodec.ReadId(ref reader);
        return kind switch
        {
            CommandKind.BeginDeletion =>
                new BeginDeletionCommand(bucket, BucketCodec.ReadName(ref reader), reader.Bool()),
            CommandKind.RemoveDeleted or CommandKind.AbandonDeletion =>
                new EndDeletionCommand(kind, bucket, BucketCodec.ReadName(ref reader), reader.Number()),
            _ => new CloseForDeletionCommand(kind, bucket, reader.Number()),
        };
    }
}
