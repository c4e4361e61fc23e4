using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Quotas;

/// <summary>The records of quotas; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class QuotaCodec
{
    private const byte Version = 1;

    public static byte[] Encode(UsageAccount account)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, account.Used);
        Write(writer, account.Released);
        writer.OptionalText(account.Owner);
        Write(writer, account.Share);
        Write(writer, account.Round);
        Write(writer, account.UsedAtFreeze);
        writer.Bool(account.IsFrozen);
        return writer.Finish();
    }

    public static UsageAccount Account(ReadOnlyMemory<byte>? stored)
    {
        if (stored is not { } bytes)
        {
            return UsageAccount.Empty;
        }

        var reader = new RecordReader(bytes.Span);
        reader.Version(Version);
        var account = new UsageAccount
        {
            Used = ReadUsage(ref reader),
            Released = ReadUsage(ref reader),
            Owner = reader.OptionalText(),
            Share = ReadUsage(ref reader),
            Round = ReadRound(ref reader),
            UsedAtFreeze = ReadUsage(ref reader),
            IsFrozen = reader.Bool(),
        };
        return reader.AtEnd ? account : throw StoredValues.Corrupt("usage account");
    }

    public static byte[] Encode(CountProgress progress) =>
        [Version, progress.NeedsOwners ? (byte)1 : (byte)0, .. progress.Cursor.Span];

    public static CountProgress? Progress(ReadOnlyMemory<byte>? stored) => stored is not { } bytes ? null
        : bytes.Span is [Version, 0 or 1, _, ..] ? new CountProgress(bytes[2..], bytes.Span[1] == 1)
        : throw StoredValues.Corrupt("count of usage");

    public static void Write(RecordWriter writer, Usage usage)
    {
        writer.Number((ulong)usage.Bytes);
        writer.Number((ulong)usage.Objects);
    }

    public static Usage ReadUsage(ref RecordReader reader) => new((long)reader.Number(), (long)reader.Number());

    public static void Write(RecordWriter writer, QuotaRound round)
    {
        writer.Number(round.Number);
        Write(writer, round.Limit);
        writer.Count(round.Shard, SlotMap.Slots);
        Write(writer, round.Need);
    }

    public static QuotaRound ReadRound(ref RecordReader reader) =>
        new(reader.Number(), ReadUsage(ref reader), reader.Count(SlotMap.Slots), ReadUsage(ref reader));

    /// <summary>The growth of one command, as the number of its outcome. A command adds at most one object.</summary>
    public static ulong PackNeed(Usage need) => ((ulong)need.Bytes << 1) | (ulong)need.Objects;

    public static Usage UnpackNeed(ulong number) => new((long)(number >> 1), (long)(number & 1));
}
