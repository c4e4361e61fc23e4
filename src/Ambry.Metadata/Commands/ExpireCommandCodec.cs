using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The body of the command that applies a lifecycle rule.</summary>
internal static class ExpireCommandCodec
{
    /// <summary>Null for an unknown kind of expiry.</summary>
    public static ExpireCommand? Read(ref RecordReader reader, CommandKind _)
    {
        var command = new ExpireCommand(
            BucketCodec.ReadId(ref reader),
            reader.Key(),
            new Expiry(
                (ExpiryKind)reader.Byte(),
                new VersionRef(reader.OptionalNumber()),
                reader.Id(),
                FieldCodec.ReadPairs(ref reader),
                reader.Number(),
                reader.Byte()),
            FieldCodec.ReadMode(ref reader),
            new MarkerSeed(reader.Id(), reader.Time(), reader.Text()));
        return Enum.IsDefined(command.Expiry.Kind) ? command : null;
    }

    public static void Write(RecordWriter writer, ExpireCommand command)
    {
        var (bucket, key, expiry, mode, marker) = command;
        ObjectCommandCodec.WriteName(writer, bucket, key);
        writer.Byte((byte)expiry.Kind);
        writer.OptionalNumber(expiry.Version.Number);
        writer.Id(expiry.ReferenceId);
        FieldCodec.WritePairs(writer, expiry.Tags);
        writer.Number(expiry.NewestListed);
        writer.Byte(expiry.NewerMin);
        FieldCodec.WriteMode(writer, mode);
        writer.Id(marker.ReferenceId);
        writer.Time(marker.Now);
        writer.Text(marker.Owner);
    }
}
