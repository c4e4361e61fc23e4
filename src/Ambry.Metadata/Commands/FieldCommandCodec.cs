using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The body of the command that changes a version's field.</summary>
internal static class FieldCommandCodec
{
    public static void Write(RecordWriter writer, SetFieldCommand set)
    {
        ObjectCommandCodec.WriteName(writer, set.Bucket, set.Key);
        writer.OptionalNumber(set.Version.Number);
        writer.Id(set.Present);
        writer.Count(set.Field.Number, byte.MaxValue);
        writer.Bytes(set.Field.Value.Span, RecordLimits.FieldBytes);
    }

    public static SetFieldCommand Read(ref RecordReader reader, CommandKind _) => new(
        BucketCodec.ReadId(ref reader),
        reader.Key(),
        new VersionRef(reader.OptionalNumber()),
        reader.Id(),
        new VersionField(reader.Count(byte.MaxValue), reader.Bytes(RecordLimits.FieldBytes).ToArray()));
}
