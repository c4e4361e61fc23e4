using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the reference and garbage queue commands.</summary>
internal static class ReferenceCommandCodec
{
    public static void Write(RecordWriter writer, AddReferenceCommand add)
    {
        writer.Blob(add.Blob);
        ObjectCommandCodec.WriteName(writer, add.OwningBucket, add.OwningObjectKey);
        writer.Id(add.Source);
        writer.Id(add.NewReference);
        writer.Number(add.Number);
    }

    public static void Write(RecordWriter writer, ReleaseReferenceCommand release)
    {
        writer.Blob(release.Blob);
        writer.Id(release.ReferenceId);
    }

    public static void Write(RecordWriter writer, AcknowledgeGarbageCommand acknowledge)
    {
        writer.Count(acknowledge.Sequences.Count, RecordLimits.Sequences);
        foreach (ulong sequence in acknowledge.Sequences)
        {
            writer.Number(sequence);
        }
    }

    public static Command Read(ref RecordReader reader, CommandKind kind) => kind switch
    {
        CommandKind.AddVersionReference => new AddReferenceCommand(
            reader.Blob(),
            BucketCodec.ReadId(ref reader),
            reader.Key(),
            reader.Id(),
            reader.Id(),
            reader.Number()),
        CommandKind.ReleaseReference => new ReleaseReferenceCommand(reader.Blob(), reader.Id()),
        _ => new AcknowledgeGarbageCommand(ReadSequences(ref reader)),
    };

    private static List<ulong> ReadSequences(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Sequences);
        var sequences = new List<ulong>(Math.Min(count, 64));
        while (sequences.Count < count && !reader.Failed)
        {
            sequences.Add(reader.Number());
        }

        return sequences;
    }
}
