using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Encodes response payloads by request kind; docs/formats.md, "Metadata: requests between nodes". Pure. Decoding
/// returns null unless the bytes are exactly one valid payload.
/// </summary>
internal static class ReplyCodec
{
    private const int MaxRows = 1 << 20;

    public static RecordWriter Write(CommandOutcome outcome)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)outcome.Error);
        writer.Bool(outcome.Version is not null);
        if (outcome.Version is { } version)
        {
            VersionCodec.Write(writer, version);
        }

        writer.Bool(outcome.Bucket is not null);
        if (outcome.Bucket is { } bucket)
        {
            BucketCodec.WriteFull(writer, bucket);
        }

        writer.Number(outcome.Number);
        return writer;
    }

    public static CommandOutcome? TryReadOutcome(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var error = ReadError(ref reader);
        var version = reader.Bool() ? VersionCodec.Read(ref reader) : null;
        var bucket = reader.Bool() ? BucketCodec.ReadFull(ref reader) : null;
        ulong number = reader.Number();
        return reader.AtEnd ? new CommandOutcome(error, version, bucket, number) : null;
    }

    public static RecordWriter Write(ShardPage page)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)page.Error);
        writer.Bool(page.IsTruncated);
        WriteOptional(writer, page.Next, ShardQueryCodec.MaxKeyBytes);
        writer.Count(page.Rows.Count, MaxRows);
        foreach (var row in page.Rows)
        {
            WriteRow(writer, row.Key, row.Value);
        }

        return writer;
    }

    /// <summary>Keys and values are views of the source.</summary>
    public static ShardPage? TryReadPage(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var error = ReadError(ref reader);
        bool isTruncated = reader.Bool();
        var next = ReadOptional(ref reader, source, ShardQueryCodec.MaxKeyBytes);
        int count = reader.Count(MaxRows);
        var rows = new List<ShardRow>(Math.Min(count, 1024));
        while (rows.Count < count && !reader.Failed)
        {
            rows.Add(new ShardRow(
                ReadKey(ref reader, source), ReadOptional(ref reader, source, PeerLimits.MaxMetadataBytes)));
        }

        return reader.AtEnd ? new ShardPage(error, rows, isTruncated, next) : null;
    }

    /// <summary>An oversized page is sent as incomplete, so that the caller rereads everything page by page.</summary>
    public static RecordWriter Write(SystemChangePage page)
    {
        var writer = new RecordWriter();
        writer.Bool(page.IsComplete);
        writer.Number(page.Position);
        writer.Count(page.Buckets.Count, MaxRows);
        foreach (var bucket in page.Buckets)
        {
            BucketCodec.WriteName(writer, bucket.Name);
            var stored = bucket.Bucket is { } present
                ? BucketCodec.Encode(present)
                : (ReadOnlyMemory<byte>?)null;
            WriteOptional(writer, stored, RecordLimits.CommandBytes);
            if (writer.Length > ShardQueries.AnswerBytesMax)
            {
                return Write(new SystemChangePage(page.Position, IsComplete: false, [], []));
            }
        }

        writer.Count(page.Settings.Count, MaxRows);
        foreach (var setting in page.Settings)
        {
            writer.Text(setting.Name);
            writer.Number(setting.Version);
        }

        return writer;
    }

    public static SystemChangePage? TryReadChanges(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        bool isComplete = reader.Bool();
        ulong position = reader.Number();
        var buckets = ReadBuckets(ref reader, source);
        int count = reader.Count(MaxRows);
        var settings = new List<SettingChange>(Math.Min(count, 1024));
        while (settings.Count < count && !reader.Failed)
        {
            settings.Add(new SettingChange(reader.Text(), reader.Number()));
        }

        return reader.AtEnd ? new SystemChangePage(position, isComplete, buckets, settings) : null;
    }

    public static RecordWriter WriteLevel(int level)
    {
        var writer = new RecordWriter();
        writer.Count(level, byte.MaxValue);
        return writer;
    }

    public static int? TryReadLevel(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        int level = reader.Count(byte.MaxValue);
        return reader.AtEnd ? level : null;
    }

    public static RecordWriter Write(MetadataError error)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)error);
        return writer;
    }

    public static MetadataError? TryReadError(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        var error = ReadError(ref reader);
        return reader.AtEnd ? error : null;
    }

    /// <summary>An unknown error code from a newer member is treated as an unknown outcome.</summary>
    private static MetadataError ReadError(ref RecordReader reader)
    {
        var error = (MetadataError)reader.Byte();
        return Enum.IsDefined(error) ? error : MetadataError.Unavailable;
    }

    private static List<BucketChange> ReadBuckets(ref RecordReader reader, ReadOnlyMemory<byte> source)
    {
        int count = reader.Count(MaxRows);
        var buckets = new List<BucketChange>(Math.Min(count, 1024));
        while (buckets.Count < count && !reader.Failed)
        {
            string name = BucketCodec.ReadName(ref reader);
            StoredBucket? stored = null;
            if (ReadOptional(ref reader, source, RecordLimits.CommandBytes) is { } bytes
                && (!BucketCodec.TryDecode(bytes.Span, out stored) || stored.Record.Name != name))
            {
                reader.Fail();
            }

            buckets.Add(new BucketChange(name, stored));
        }

        return buckets;
    }

    private static void WriteRow(RecordWriter writer, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        writer.Bytes(key.Span, ShardQueryCodec.MaxKeyBytes);
        WriteOptional(writer, value, PeerLimits.MaxMetadataBytes);
    }

    private static void WriteOptional(RecordWriter writer, ReadOnlyMemory<byte>? bytes, int max)
    {
        writer.Bool(bytes is not null);
        if (bytes is { } present)
        {
            writer.Bytes(present.Span, max);
        }
    }

    private static ReadOnlyMemory<byte> ReadKey(ref RecordReader reader, ReadOnlyMemory<byte> source) =>
        View.Read(ref reader, source, ShardQueryCodec.MaxKeyBytes);

    private static ReadOnlyMemory<byte>? ReadOptional(
        ref RecordReader reader, ReadOnlyMemory<byte> source, int max) =>
        reader.Bool() ? View.Read(ref reader, source, max) : (ReadOnlyMemory<byte>?)null;
}
