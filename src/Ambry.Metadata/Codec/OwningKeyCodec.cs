namespace Ambry.Metadata.Codec;

/// <summary>The owning key of a reference set; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class OwningKeyCodec
{
    private const byte Version = 1;

    public static byte[] Encode(BucketId bucket, ObjectKey key)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Number((long)bucket.Value);
        writer.Key(key);
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out BucketId bucket, out ObjectKey key)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        bucket = BucketCodec.ReadId(ref reader);
        key = reader.Key();
        return reader.AtEnd;
    }
}
