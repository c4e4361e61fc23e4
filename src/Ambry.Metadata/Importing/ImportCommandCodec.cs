using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Importing;

/// <summary>The bodies of the import commands.</summary>
internal static class ImportCommandCodec
{
    public static void Write(RecordWriter writer, ImportVersionCommand import)
    {
        ObjectCommandCodec.WriteName(writer, import.Bucket, import.Key);
        writer.Id(import.Fallback);
        VersionCodec.Write(writer, import.Version);
        writer.Id(import.Replaces);
    }

    public static void Write(RecordWriter writer, ReviseImportedCommand revise)
    {
        ObjectCommandCodec.WriteName(writer, revise.Bucket, revise.Key);
        writer.Id(revise.Fallback);
        writer.OptionalNumber(revise.Version.Number);
        writer.Id(revise.Present);
        writer.Time(revise.Now);
        writer.Bool(revise.Tags is not null);
        if (revise.Tags is { } tags)
        {
            FieldCodec.WritePairs(writer, tags);
        }
    }

    public static void Write(RecordWriter writer, MarkKeyCommand mark)
    {
        ObjectCommandCodec.WriteName(writer, mark.Bucket, mark.Key);
        writer.Id(mark.Fallback);
        writer.Count((int)mark.Mark, (int)KeyMark.Changed);
    }

    public static void Write(RecordWriter writer, EndFallbackCommand end)
    {
        writer.Number((long)end.Bucket.Value);
        writer.Id(end.Fallback);
    }

    public static void Write(RecordWriter writer, ReplaceContentCommand replace)
    {
        ObjectCommandCodec.WriteName(writer, replace.Bucket, replace.Key);
        writer.OptionalNumber(replace.Version.Number);
        foreach (ContentPlace place in (ContentPlace[])[replace.Wrong, replace.Right])
        {
            writer.Blob(place.Blob);
            writer.Id(place.ReferenceId);
            FieldCodec.WriteFields(writer, place.Fields);
        }
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        var bucket = BucketCodec.ReadId(ref reader);
        return kind switch
        {
            CommandKind.ImportVersion =>
                new ImportVersionCommand(bucket, reader.Key(), reader.Id(), VersionCodec.Read(ref reader), reader.Id()),
            CommandKind.ReviseImported => new ReviseImportedCommand(
                bucket,
                reader.Key(),
                reader.Id(),
                new VersionRef(reader.OptionalNumber()),
                reader.Id(),
                reader.Time(),
                reader.Bool() ? FieldCodec.ReadPairs(ref reader) : null),
            CommandKind.MarkKey =>
                new MarkKeyCommand(bucket, reader.Key(), reader.Id(), (KeyMark)reader.Count((int)KeyMark.Changed)),
            CommandKind.ReplaceContent => new ReplaceContentCommand(
                bucket, reader.Key(), new(reader.OptionalNumber()), ReadPlace(ref reader), ReadPlace(ref reader)),
            _ => new EndFallbackCommand(bucket, reader.Id()),
        };
    }

    private static ContentPlace ReadPlace(ref RecordReader reader) =>
        new(reader.Blob(), reader.Id(), FieldCodec.ReadFields(ref reader));
}
