using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>Deletes a version for a lifecycle rule, if the rule still applies to it.</summary>
internal sealed record ExpireCommand(
    BucketId Bucket, ObjectKey Key, Expiry Expiry, VersioningMode Mode, MarkerSeed Marker)
    : Command(CommandKind.Expire)
{
    /// <summary>Null for an unknown kind of expiry.</summary>
    public static ExpireCommand? Read(ref RecordReader reader)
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

    public void Write(RecordWriter writer)
    {
        ObjectCommandCodec.WriteName(writer, Bucket, Key);
        writer.Byte((byte)Expiry.Kind);
        writer.OptionalNumber(Expiry.Version.Number);
        writer.Id(Expiry.ReferenceId);
        FieldCodec.WritePairs(writer, Expiry.Tags);
        writer.Number(Expiry.NewestListed);
        writer.Byte(Expiry.NewerMin);
        FieldCodec.WriteMode(writer, Mode);
        writer.Id(Marker.ReferenceId);
        writer.Time(Marker.Now);
        writer.Text(Marker.Owner);
    }
}
