using System.Diagnostics;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Encodes shard queries; docs/formats.md, "Metadata: requests between nodes". Pure.</summary>
internal static class ShardQueryCodec
{
    /// <summary>A state key has up to 1,200 bytes.</summary>
    public const int MaxKeyBytes = 4096;

    private const int MaxLimit = 1 << 20;
    private const byte Get = 1;
    private const byte Scan = 2;
    private const byte Names = 3;
    private const byte Version = 4;
    private const byte BlobUses = 5;
    private const byte Feed = 6;
    private const byte Search = 7;

    public static void Write(RecordWriter writer, ShardQuery query)
    {
        switch (query)
        {
            case GetQuery get:
                writer.Byte(Get);
                WriteBucket(writer, get.Bucket);
                writer.Bytes(get.Key.Span, MaxKeyBytes);
                break;
            case ScanQuery scan:
                writer.Byte(Scan);
                WriteBucket(writer, scan.Bucket);
                writer.Bytes(scan.From.Span, MaxKeyBytes);
                writer.Bytes(scan.To.Span, MaxKeyBytes);
                writer.Count(scan.Limit, MaxLimit);
                break;
            case KeysQuery names:
                writer.Byte(Names);
                writer.Number((long)names.Owner.Value);
                writer.Byte(names.Table);
                writer.Bytes(names.From.Span, MaxKeyBytes);
                writer.Bytes(names.To.Span, MaxKeyBytes);
                writer.Count(names.PrefixBytes, ObjectKey.MaxBytes);
                writer.Bytes(names.Delimiter.Span, MaxKeyBytes);
                writer.Bool(names.WithVersions);
                writer.Count(names.Limit, MaxLimit);
                break;
            case VersionQuery version:
                writer.Byte(Version);
                writer.Number((long)version.Owner.Value);
                writer.Key(version.Key);
                writer.OptionalNumber(version.Version);
                break;
            case BlobUseQuery uses:
                writer.Byte(BlobUses);
                writer.Number((long)uses.Owner.Value);
                writer.Key(uses.Key);
                writer.Bool(uses.Blob is not null);
                if (uses.Blob is { } blob)
                {
                    writer.Blob(blob);
                }

                writer.Bytes(uses.From.Span, MaxKeyBytes);
                break;
            case SearchQuery search:
                writer.Byte(Search);
                SearchQueryCodec.Write(writer, search);
                break;
            case FeedQuery feed:
                writer.Byte(Feed);
                writer.Number(feed.After);
                writer.Count(feed.WaitMilliseconds, MetadataRequestCodec.MaxWaitMilliseconds);
                break;
            default:
                throw new UnreachableException();
        }
    }

    /// <summary>Returns null or fails the reader if the query is malformed.</summary>
    public static ShardQuery? Read(ref RecordReader reader)
    {
        switch (reader.Byte())
        {
            case Get:
                return new GetQuery(ReadBucket(ref reader), ReadKey(ref reader));
            case Scan:
                return new ScanQuery(
                    ReadBucket(ref reader), ReadKey(ref reader), ReadKey(ref reader), ReadLimit(ref reader));
            case Names:
                return ReadKeys(ref reader);
            case Version:
                return ReadVersion(ref reader);
            case BlobUses:
                return ReadUses(ref reader);
            case Search:
                return SearchQueryCodec.Read(ref reader);
            case Feed:
                return new FeedQuery(
                    (ulong)reader.NumberUpTo(long.MaxValue), reader.Count(MetadataRequestCodec.MaxWaitMilliseconds));
            default:
                reader.Fail();
                return null;
        }
    }

    private static KeysQuery ReadKeys(ref RecordReader reader)
    {
        var owner = BucketCodec.ReadId(ref reader);
        byte table = reader.Byte();
        return new KeysQuery(
            table,
            owner,
            ReadKey(ref reader),
            ReadKey(ref reader),
            reader.Count(ObjectKey.MaxBytes),
            ReadKey(ref reader),
            reader.Bool(),
            ReadLimit(ref reader));
    }

    private static VersionQuery ReadVersion(ref RecordReader reader)
    {
        var owner = BucketCodec.ReadId(ref reader);
        var key = reader.Key();
        return new VersionQuery(owner, key, reader.OptionalNumber());
    }

    private static BlobUseQuery ReadUses(ref RecordReader reader)
    {
        var owner = BucketCodec.ReadId(ref reader);
        var key = reader.Key();
        BlobId? blob = reader.Bool() ? reader.Blob() : null;
        return new BlobUseQuery(owner, key, blob, ReadKey(ref reader));
    }

    /// <summary>Requires at least one row: a scan with empty pages would never end.</summary>
    private static int ReadLimit(ref RecordReader reader)
    {
        int limit = reader.Count(MaxLimit);
        if (limit == 0)
        {
            reader.Fail();
        }

        return limit;
    }

    private static byte[] ReadKey(ref RecordReader reader) => reader.Bytes(MaxKeyBytes).ToArray();

    private static void WriteBucket(RecordWriter writer, BucketId? bucket)
    {
        writer.Bool(bucket is not null);
        if (bucket is { } id)
        {
            writer.Number((long)id.Value);
        }
    }

    private static BucketId? ReadBucket(ref RecordReader reader) =>
        reader.Bool() ? BucketCodec.ReadId(ref reader) : null;
}
