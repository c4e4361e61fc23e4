using System.Collections.Immutable;
using System.Text;
using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>A bucket as stored in the system shard.</summary>
/// <param name="IsDeleting">A deletion is in progress: look-ups miss the bucket, but its name is not free yet.</param>
internal sealed record StoredBucket(BucketRecord Record, bool IsDeleting)
{
    /// <summary>Returns the cached form, or this instance if it has no documents.</summary>
    public StoredBucket WithoutDocuments()
    {
        var record = BucketSettings.WithoutDocuments(Record);
        return ReferenceEquals(record, Record) ? this : this with { Record = record };
    }
}

/// <summary>Bucket records; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class BucketCodec
{
    public const int MaxShardCount = 1024;

    /// <summary>Bucket names are also state keys. S3 allows 63 bytes, formerly 255.</summary>
    public const int MaxNameBytes = 255;

    // Version 1 is reserved: data older than format 1 has it.
    private const byte Version = 2;

    /// <summary>Writes a bucket record without its settings.</summary>
    public static void Write(RecordWriter writer, BucketRecord bucket)
    {
        ArgumentOutOfRangeException.ThrowIfZero(bucket.ShardCount, nameof(bucket));
        writer.Number((long)bucket.Id.Value);
        WriteName(writer, bucket.Name);
        writer.Time(bucket.CreatedAt);
        writer.Text(bucket.Creator);
        writer.Text(bucket.Region);
        writer.Count(bucket.ShardCount, MaxShardCount);
    }

    public static BucketRecord Read(ref RecordReader reader)
    {
        var id = ReadId(ref reader);
        string name = ReadName(ref reader);
        var created = reader.Time();
        string owner = reader.Text();
        string region = reader.Text();
        return new BucketRecord(id, name, created, owner, region, ReadShardCount(ref reader));
    }

    /// <summary>Writes a bucket record with its settings.</summary>
    public static void WriteFull(RecordWriter writer, BucketRecord bucket)
    {
        Write(writer, bucket);
        WriteSettings(writer, bucket);
    }

    public static BucketRecord ReadFull(ref RecordReader reader)
    {
        var bucket = Read(ref reader);
        return bucket with { Settings = ReadSettings(ref reader) };
    }

    public static BucketId ReadId(ref RecordReader reader) => new((uint)reader.NumberUpTo(uint.MaxValue));

    public static void WriteName(RecordWriter writer, string name)
    {
        int bytes = Encoding.UTF8.GetByteCount(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, MaxNameBytes, nameof(name));
        writer.Text(name);
    }

    public static string ReadName(ref RecordReader reader)
    {
        string name = reader.Text();
        if (Encoding.UTF8.GetByteCount(name) > MaxNameBytes)
        {
            reader.Fail();
        }

        return name;
    }

    public static int ReadShardCount(ref RecordReader reader)
    {
        int shardCount = reader.Count(MaxShardCount);
        if (shardCount == 0)
        {
            reader.Fail();
        }

        return shardCount;
    }

    public static byte[] Encode(StoredBucket bucket)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, bucket.Record);
        writer.Bool(bucket.IsDeleting);
        WriteSettings(writer, bucket.Record);
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out StoredBucket bucket)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        var record = Read(ref reader);
        bool isDeleting = reader.Bool();
        record = record with { Settings = ReadSettings(ref reader) };
        bucket = new StoredBucket(record, isDeleting);
        return reader.AtEnd;
    }

    private static void WriteSettings(RecordWriter writer, BucketRecord bucket)
    {
        // A cached record lacks its long settings, so the reader would lose them.
        Invariant.Check(bucket.Documents.IsEmpty);
        WriteSettings(writer, bucket.Settings);
    }

    public static void WriteSettings(
        RecordWriter writer, ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> settings)
    {
        writer.Count(settings.Count, BucketSettings.MaxCount);
        foreach (var (name, value) in settings)
        {
            writer.Text(name);
            writer.Bytes(value.Span, BucketSettings.MaxValueBytes);
        }
    }

    public static ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> ReadSettings(ref RecordReader reader)
    {
        var settings = BucketSettings.None.ToBuilder();
        int count = reader.Count(BucketSettings.MaxCount);
        string last = "";
        while (settings.Count < count && !reader.Failed)
        {
            string name = reader.Text();
            if (string.CompareOrdinal(name, last) <= 0)
            {
                reader.Fail();
                break;
            }

            last = name;
            settings[name] = reader.Bytes(BucketSettings.MaxValueBytes).ToArray();
        }

        return settings.ToImmutable();
    }
}
