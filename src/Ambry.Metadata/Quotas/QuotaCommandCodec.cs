using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Quotas;

/// <summary>The bodies of the quota commands.</summary>
internal static class QuotaCommandCodec
{
    public static void Write(RecordWriter writer, AssignOwnersCommand assign)
    {
        writer.Count(assign.Assignments.Count, AssignOwnersCommand.CountMax);
        foreach (var (bucket, former, owner) in assign.Assignments)
        {
            writer.Number((long)bucket.Value);
            writer.OptionalText(former);
            BucketCodec.WriteName(writer, owner);
        }
    }

    public static void Write(RecordWriter writer, FreezeShareCommand freeze)
    {
        Write(writer, freeze.Scope);
        QuotaCodec.Write(writer, freeze.Round);
    }

    public static void Write(RecordWriter writer, GrantShareCommand grant)
    {
        Write(writer, grant.Scope);
        writer.Number(grant.Round);
        QuotaCodec.Write(writer, grant.Share);
    }

    public static QuotaCommand Read(ref RecordReader reader, CommandKind kind) => kind switch
    {
        CommandKind.CountUsage => new CountUsageCommand(),
        CommandKind.AssignOwners => ReadAssignments(ref reader),
        CommandKind.FreezeShare => new FreezeShareCommand(ReadScope(ref reader), QuotaCodec.ReadRound(ref reader)),
        _ => new GrantShareCommand(ReadScope(ref reader), reader.Number(), QuotaCodec.ReadUsage(ref reader)),
    };

    private static AssignOwnersCommand ReadAssignments(ref RecordReader reader)
    {
        var assignments = new OwnerAssignment[reader.Count(AssignOwnersCommand.CountMax)];
        for (int i = 0; i < assignments.Length; i++)
        {
            assignments[i] = new(
                BucketCodec.ReadId(ref reader), reader.OptionalText(), BucketCodec.ReadName(ref reader));
        }

        return new AssignOwnersCommand(assignments);
    }

    private static void Write(RecordWriter writer, QuotaScope scope)
    {
        writer.Bool(scope.Owner is not null);
        if (scope.Owner is { } owner)
        {
            BucketCodec.WriteName(writer, owner);
        }
        else
        {
            writer.Number((long)scope.Bucket.Value);
        }
    }

    private static QuotaScope ReadScope(ref RecordReader reader) =>
        reader.Bool() ? QuotaScope.Of(BucketCodec.ReadName(ref reader)) : QuotaScope.Of(BucketCodec.ReadId(ref reader));
}
