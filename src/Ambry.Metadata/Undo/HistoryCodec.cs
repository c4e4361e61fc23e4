using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Undo;

/// <summary>The commands that restore a key's history; docs/formats.md, "Metadata: undo". Pure.</summary>
internal static class HistoryCodec
{
    private const int AccessBytesMax = 16 * 1024;

    public static void Write(RecordWriter writer, ReturnVersionCommand command)
    {
        ObjectCommandCodec.WriteName(writer, command.Bucket, command.Key);
        writer.Number(command.Id);
        writer.Bytes(command.Access.Span, AccessBytesMax);
        writer.Id(command.Replaces);
    }

    public static void Write(RecordWriter writer, InsertOldestCommand command)
    {
        ObjectCommandCodec.WriteName(writer, command.Bucket, command.Key);
        VersionCodec.Write(writer, command.Version);
        writer.OptionalNumber(command.Below);
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        var (bucket, key) = (BucketCodec.ReadId(ref reader), reader.Key());
        return kind == CommandKind.ReturnVersion
            ? new ReturnVersionCommand(
                bucket, key, reader.Number(), reader.Bytes(AccessBytesMax).ToArray(), reader.Id())
            : new InsertOldestCommand(bucket, key, VersionCodec.Read(ref reader), reader.OptionalNumber());
    }
}
