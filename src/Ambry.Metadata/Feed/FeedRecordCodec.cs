using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>One record of the feed; docs/formats.md, "Metadata: change feed". Pure.</summary>
internal static class FeedRecordCodec
{
    /// <summary>Above eight texts of the greatest length.</summary>
    public const int BytesMax = 256 * 1024;

    private const int IsNull = 1;
    private const int IsDeleteMarker = 2;
    private const int Replaced = 4;
    private const int IsVersioned = 8;

    public static byte[] Encode(FeedRecord record)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)record.Kind);
        Write(writer, record.Origin);
        writer.Time(record.Time);
        writer.Number((long)record.Bucket.Value);
        writer.Text(record.BucketName);
        writer.Bytes(record.Key.Span, ObjectKey.MaxBytes);
        writer.Number(record.Number);
        writer.Id(record.ReferenceId);
        writer.OptionalText(record.SourceId);
        writer.Number(record.SizeBytes);
        writer.Text(record.ETag);
        writer.Byte((byte)record.Part);
        writer.Byte((byte)((record.IsNull ? IsNull : 0) | (record.IsDeleteMarker ? IsDeleteMarker : 0)
            | (record.Replaced ? Replaced : 0) | (record.IsVersioned ? IsVersioned : 0)));
        return writer.Finish();
    }

    public static FeedRecord Decode(ReadOnlySpan<byte> stored, int shard, FeedPosition position)
    {
        var reader = new RecordReader(stored);
        int flags = stored.IsEmpty ? 0 : stored[^1];
        var record = new FeedRecord((RecordKind)reader.Byte(), ReadOrigin(ref reader), reader.Time())
        {
            Shard = shard,
            Position = position,
            Bucket = new BucketId((uint)reader.NumberUpTo(uint.MaxValue)),
            BucketName = reader.Text(),
            Key = new ObjectKey(reader.Bytes(ObjectKey.MaxBytes).ToArray()),
            Number = reader.Number(),
            ReferenceId = reader.Id(),
            SourceId = reader.OptionalText(),
            SizeBytes = reader.NumberUpTo(long.MaxValue),
            ETag = reader.Text(),
            Part = (VersionPart)reader.Byte(),
            IsNull = (flags & IsNull) != 0,
            IsDeleteMarker = (flags & IsDeleteMarker) != 0,
            Replaced = (flags & Replaced) != 0,
            IsVersioned = (flags & IsVersioned) != 0,
        };
        reader.Skip(1);
        return reader.AtEnd ? record : throw StoredValues.Corrupt("record of the feed");
    }

    public static void Write(RecordWriter writer, ChangeOrigin origin)
    {
        writer.Byte((byte)origin.Cause);
        writer.Text(origin.Principal);
        writer.Text(origin.AccessKey);
        writer.Text(origin.Address);
        writer.Text(origin.RequestId);

        // One text holds all three, so that replicas of every release store the same bytes.
        string client = origin.UserAgent is "" ? origin.HostId : $"{origin.HostId} {origin.UserAgent}";
        writer.Text(origin.Metadata is "" ? client : $"{client}\n{origin.Metadata}");
    }

    public static ChangeOrigin ReadOrigin(ref RecordReader reader)
    {
        var origin = new ChangeOrigin(
            (ChangeCause)reader.Byte(), reader.Text(), reader.Text(), reader.Text(), reader.Text(), reader.Text());
        var (client, metadata) = Cut(origin.HostId, '\n');
        var (host, agent) = Cut(client, ' ');
        return host == origin.HostId ? origin : origin with { HostId = host, UserAgent = agent, Metadata = metadata };
    }

    private static (string First, string Second) Cut(string text, char separator) =>
        text.IndexOf(separator, StringComparison.Ordinal) is >= 0 and var at && at < text.Length - 1
            ? (text[..at], text[(at + 1)..])
            : (text, "");
}
