using System.Buffers;
using System.Buffers.Binary;
using Ambry.Metadata;
using Ambry.Protocol;
using static Ambry.Objects.BlobMetadataFields;

namespace Ambry.Objects;

/// <summary>
/// The blob metadata of a shared part: the source blob, its owning key and the reference id. Layout: docs/formats.md,
/// "Object blob metadata". Pure.
/// </summary>
internal static class SharedPartFields
{
    private const int FixedLength = BlobId.EncodedLength + 48;

    public static void Write(ArrayBufferWriter<byte> output, ReferenceRelease sharedPart)
    {
        var bucket = sharedPart.OwningKey.Bucket;
        Span<byte> head = output.GetSpan(FixedLength);
        sharedPart.Blob.Write(head);
        head = head[BlobId.EncodedLength..];
        sharedPart.ReferenceId.TryWriteBytes(head, bigEndian: true, out _);
        sharedPart.OwningKey.FirstReference.TryWriteBytes(head[16..], bigEndian: true, out _);
        BinaryPrimitives.WriteUInt32LittleEndian(head[32..], bucket.Id.Value);
        BinaryPrimitives.WriteInt32LittleEndian(head[36..], bucket.ShardCount);
        BinaryPrimitives.WriteInt64LittleEndian(head[40..], bucket.CreatedAt.ToUnixTimeMilliseconds());
        output.Advance(FixedLength);
        WriteBytes(output, sharedPart.OwningKey.Key.Span);
        WriteText(output, bucket.Name);
        WriteText(output, bucket.Creator);
        WriteText(output, bucket.Region);
    }

    public static bool TryRead(ReadOnlyMemory<byte> source, ref int at, out ReferenceRelease? sharedPart)
    {
        sharedPart = null;
        if (source.Length - at < FixedLength || !BlobId.TryRead(source.Span[at..], out var blob))
        {
            return false;
        }

        var head = source.Span.Slice(at + BlobId.EncodedLength, 48);
        at += FixedLength;
        int shardCount = BinaryPrimitives.ReadInt32LittleEndian(head[36..]);
        if (shardCount < 1 || !TryToTime(BinaryPrimitives.ReadInt64LittleEndian(head[40..]), out var created)
            || !TryReadBytes(source, ref at, out var key) || !TryReadText(source, ref at, out string name)
            || !TryReadText(source, ref at, out string owner) || !TryReadText(source, ref at, out string region))
        {
            return false;
        }

        var id = new BucketId(BinaryPrimitives.ReadUInt32LittleEndian(head[32..]));
        var bucket = new BucketRecord(id, name, created, owner, region, shardCount);
        var owningKey = new OwningKey(bucket, new ObjectKey(key), new Guid(head.Slice(16, 16), bigEndian: true));
        sharedPart = new ReferenceRelease(blob, owningKey, new Guid(head[..16], bigEndian: true));
        return true;
    }
}
