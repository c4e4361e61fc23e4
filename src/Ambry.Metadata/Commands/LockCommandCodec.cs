using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the commands that are checked against a version's lock.</summary>
internal static class LockCommandCodec
{
    public static void Write(RecordWriter writer, SetLockCommand set)
    {
        ObjectCommandCodec.WriteName(writer, set.Bucket, set.Key);
        writer.OptionalNumber(set.Version.Number);
        writer.Id(set.Present);
        set.Change.Write(writer);
        Write(writer, set.Check);
    }

    public static void Write(RecordWriter writer, DeleteVersionCommand delete)
    {
        ObjectCommandCodec.Write(writer, delete);
        Write(writer, delete.Check!.Value);
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        var bucket = BucketCodec.ReadId(ref reader);
        var key = reader.Key();
        var version = new VersionRef(reader.OptionalNumber());
        return kind == CommandKind.SetLock
            ? new SetLockCommand(bucket, key, version, reader.Id(), ObjectLock.Read(ref reader), ReadCheck(ref reader))
            : new DeleteVersionCommand(
                bucket, key, version, FieldCodec.ReadCondition(ref reader), ReadCheck(ref reader));
    }

    private static void Write(RecordWriter writer, LockCheck check)
    {
        writer.Time(check.Now);
        writer.Bool(check.BypassesGovernance);
    }

    private static LockCheck ReadCheck(ref RecordReader reader) => new(reader.Time(), reader.Bool());
}
