using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Feed;

/// <summary>The bodies of the feed's commands; docs/formats.md, "Metadata: node log entry". Pure.</summary>
internal static class FeedCommandCodec
{
    /// <summary>The inner kind comes first, where <see cref="CommandCodec.EndsUpload"/> finds it.</summary>
    public static void Write(RecordWriter writer, InContextCommand command)
    {
        writer.Byte((byte)command.Inner.Kind);
        Write(writer, command.Context);
        CommandTable.Write(writer, command.Inner);
    }

    /// <summary>Refuses other inner commands, so that none escapes a check that looks at the outer kind.</summary>
    public static InContextCommand? ReadInContext(ref RecordReader reader, CommandKind kind)
    {
        var innerKind = (CommandKind)reader.Byte();
        var context = ReadContext(ref reader);
        return !Undo.TrashCodec.IsRetain(innerKind) && innerKind != kind
            && CommandTable.Read(ref reader, innerKind) is { } inner && !reader.Failed
            && RecordedCommands.CauseOf(inner) is not null
                ? new InContextCommand(context, inner)
                : null;
    }

    public static void Write(RecordWriter writer, EnableFeedCommand command)
    {
        writer.Number(command.Seed);
        writer.Time(command.Now);
    }

    public static EnableFeedCommand ReadEnable(ref RecordReader reader, CommandKind _) =>
        new(reader.Number(), reader.Time());

    public static void Write(RecordWriter writer, TrimFeedCommand command)
    {
        writer.Time(command.Before);
        writer.Number(command.BytesMax);
    }

    public static TrimFeedCommand ReadTrim(ref RecordReader reader, CommandKind _) =>
        new(reader.Time(), reader.NumberUpTo(long.MaxValue));

    public static void Write(RecordWriter writer, SetReaderCommand command)
    {
        FeedCodec.Write(writer, command.Reader);
        writer.Byte((byte)command.Change);
    }

    public static SetReaderCommand? ReadSetReader(ref RecordReader reader, CommandKind _)
    {
        var command = new SetReaderCommand(FeedCodec.ReadReader(ref reader), (ReaderChange)reader.Byte());
        return Enum.IsDefined(command.Change) ? command : null;
    }

    public static void Write(RecordWriter writer, RecordBlobCommand command)
    {
        writer.Byte((byte)command.Record);
        Write(writer, command.Context);
        writer.Bytes(command.Id.Span, ObjectKey.MaxBytes);
        writer.Number(command.SizeBytes);
    }

    public static RecordBlobCommand? ReadRecordBlob(ref RecordReader reader, CommandKind _)
    {
        var command = new RecordBlobCommand(
            (RecordKind)reader.Byte(),
            ReadContext(ref reader),
            new ObjectKey(reader.Bytes(ObjectKey.MaxBytes).ToArray()),
            reader.NumberUpTo(long.MaxValue));
        return command.Record is RecordKind.Blob or RecordKind.Gap ? command : null;
    }

    public static void Write(RecordWriter writer, SetReplicationCommand command)
    {
        ObjectCommandCodec.WriteName(writer, command.Bucket, command.Key);
        writer.OptionalNumber(command.Version.Number);
        writer.Id(command.Present);
        command.Copy.Write(writer);
    }

    public static SetReplicationCommand ReadSetReplication(ref RecordReader reader, CommandKind _) => new(
        BucketCodec.ReadId(ref reader),
        reader.Key(),
        new VersionRef(reader.OptionalNumber()),
        reader.Id(),
        RemoteCopy.Read(ref reader));

    private static void Write(RecordWriter writer, ChangeContext context)
    {
        FeedRecordCodec.Write(writer, context.Origin);
        writer.Time(context.Time);
        writer.Text(context.BucketName);
        writer.Bool(context.IsVersioned);
    }

    private static ChangeContext ReadContext(ref RecordReader reader) =>
        new(FeedRecordCodec.ReadOrigin(ref reader), reader.Time(), reader.Text(), reader.Bool());
}
