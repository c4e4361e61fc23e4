using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Protocol;

namespace Ambry.Metadata.Sites;

/// <summary>The bodies of the commands of sites; docs/formats.md, "Metadata: node log entry". Pure.</summary>
internal static class SiteCommandCodec
{
    public static void Write(RecordWriter writer, JoinSiteCommand join)
    {
        writer.Byte(join.Site);
        writer.Count(join.Restores, int.MaxValue);
        writer.Bool(join.RolledBackTo is not null);
        if (join.RolledBackTo is { } time)
        {
            writer.Time(time);
        }
    }

    public static void Write(RecordWriter writer, MergeVersionCommand merge)
    {
        ObjectCommandCodec.WriteName(writer, merge.Bucket, merge.Key);
        SiteCodec.Write(writer, merge.Version);
        Write(writer, merge.Blob);
        Write(writer, merge.Damaged);
        writer.Time(merge.Now);
    }

    public static void Write(RecordWriter writer, MergeTombstoneCommand merge)
    {
        ObjectCommandCodec.WriteName(writer, merge.Bucket, merge.Key);
        SiteCodec.Write(writer, merge.Tombstone);
        writer.Time(merge.Now);
    }

    public static void Write(RecordWriter writer, PurgeTombstonesCommand purge) => writer.Number(purge.Through);

    public static void Write(RecordWriter writer, LimitClockCommand limit) => writer.Number(limit.Limit);

    public static Command Read(ref RecordReader reader, CommandKind kind) => kind switch
    {
        CommandKind.JoinSite =>
            new JoinSiteCommand(reader.Byte(), reader.Count(int.MaxValue), reader.Bool() ? reader.Time() : null),
        CommandKind.MergeVersion => new MergeVersionCommand(
            BucketCodec.ReadId(ref reader),
            reader.Key(),
            SiteCodec.ReadVersion(ref reader),
            reader.Bool() ? reader.Blob() : null,
            reader.Bool() ? reader.Blob() : null,
            reader.Time()),
        CommandKind.MergeTombstone => new MergeTombstoneCommand(
            BucketCodec.ReadId(ref reader), reader.Key(), SiteCodec.ReadTombstone(ref reader), reader.Time()),
        CommandKind.LimitClock => new LimitClockCommand(reader.Number()),
        _ => new PurgeTombstonesCommand((ulong)reader.NumberUpTo(long.MaxValue)),
    };

    private static void Write(RecordWriter writer, BlobId? blob)
    {
        writer.Bool(blob is not null);
        if (blob is { } id)
        {
            writer.Blob(id);
        }
    }
}
