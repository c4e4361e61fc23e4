using System.Buffers.Binary;
using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.State;

/// <summary>Decodes state values. Their checksums have passed, so a value that does not decode is corrupt.</summary>
internal static class StoredValues
{
    public static ObjectVersion Version(ReadOnlyMemory<byte> bytes) =>
        VersionCodec.TryDecodeInPlace(bytes, out var version) ? version : throw Corrupt("version of an object");

    /// <summary>Decodes only the version number.</summary>
    public static ulong VersionNumber(ReadOnlyMemory<byte> bytes) =>
        VersionCodec.TryReadVersion(bytes.Span, out ulong version) ? version : throw Corrupt("version of an object");

    public static StoredBucket Bucket(ReadOnlyMemory<byte> bytes) =>
        BucketCodec.TryDecode(bytes.Span, out var bucket) ? bucket : throw Corrupt("bucket");

    public static UploadRecord Upload(ReadOnlyMemory<byte> bytes) =>
        UploadCodec.TryDecode(bytes.Span, out var upload) ? upload : throw Corrupt("upload");

    public static PartRecord Part(ReadOnlyMemory<byte> bytes) =>
        UploadCodec.TryDecodePart(bytes.Span, out var part) ? part : throw Corrupt("part");

    public static GarbageItem Garbage(ShardRow row, int shard) =>
        GarbageCodec.TryDecode(row.Value!.Value.Span, shard, StateKeys.GarbageSequence(row.Key.Span), out var garbage)
            ? garbage
            : throw Corrupt("garbage item");

    public static ulong Counter(ReadOnlyMemory<byte> bytes) =>
        bytes.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span) : throw Corrupt("counter");

    public static Setting Setting(string name, ReadOnlyMemory<byte> bytes) =>
        SettingCodec.TryDecode(name, bytes.Span, out var setting) ? setting : throw Corrupt("setting");

    public static (BucketId Bucket, ObjectKey Key) OwningKey(ReadOnlyMemory<byte> bytes) =>
        OwningKeyCodec.TryDecode(bytes.Span, out var bucket, out var key) ? (bucket, key) : throw Corrupt("owning key");

    public static CorruptRecordException Corrupt(string what) =>
        new($"A stored {what} does not decode: it is damaged, older than format 1, or from a newer release.");
}
