using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The body of the commands that exchange a version.</summary>
internal static class ExchangeCommandCodec
{
    public static void Write(RecordWriter writer, ExchangeCommand exchange)
    {
        ObjectCommandCodec.WriteName(writer, exchange.Bucket, exchange.Key);
        writer.Id(exchange.Present);
        writer.Bool(exchange.Absorbs);
        writer.Bool(exchange.Version is not null);
        if (exchange.Version is { } version)
        {
            VersionCodec.Write(writer, version);
        }
    }

    public static ExchangeCommand Read(ref RecordReader reader, CommandKind kind)
    {
        var bucket = BucketCodec.ReadId(ref reader);
        var key = reader.Key();
        var present = reader.Id();
        bool absorbs = reader.Bool();
        var version = reader.Bool() ? VersionCodec.Read(ref reader) : null;
        return new ExchangeCommand(bucket, key, present, version, absorbs, kind);
    }

    public static void Write(RecordWriter writer, SupersedeCommand supersede)
    {
        ObjectCommandCodec.WriteName(writer, supersede.Bucket, supersede.Key);
        writer.Id(supersede.Present);
        VersionCodec.Write(writer, supersede.Version);
        FieldCodec.WriteMode(writer, supersede.Mode);
        writer.Bool(supersede.KeepsTags);
    }

    public static SupersedeCommand ReadSupersede(ref RecordReader reader, CommandKind _) => new(
        BucketCodec.ReadId(ref reader),
        reader.Key(),
        reader.Id(),
        VersionCodec.Read(ref reader),
        FieldCodec.ReadMode(ref reader),
        reader.Bool());
}
