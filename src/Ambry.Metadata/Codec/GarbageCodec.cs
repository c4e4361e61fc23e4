using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>Entries of the garbage queue; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class GarbageCodec
{
    private const byte Version = 1;
    private const byte DeleteBlob = 1;
    private const byte ReleaseReference = 2;
    private const byte DeleteUnretained = 3;

    public static byte[] Encode(BlobId deleteBlob, bool skipsRetention = false)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte(skipsRetention ? DeleteUnretained : DeleteBlob);
        writer.Blob(deleteBlob);
        return writer.Finish();
    }

    public static byte[] Encode(ReferenceRelease release)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte(ReleaseReference);
        writer.Blob(release.Blob);
        FieldCodec.WriteOwningKey(writer, release.OwningKey);
        writer.Id(release.ReferenceId);
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, int shard, ulong sequence, out GarbageItem item)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        switch (reader.Byte())
        {
            case DeleteBlob:
                item = new GarbageItem(shard, sequence, reader.Blob(), null);
                break;
            case DeleteUnretained:
                item = new GarbageItem(shard, sequence, reader.Blob(), null) { SkipsRetention = true };
                break;
            case ReleaseReference:
                var blob = reader.Blob();
                var owningKey = FieldCodec.ReadOwningKey(ref reader);
                item = new GarbageItem(shard, sequence, null, new ReferenceRelease(blob, owningKey, reader.Id()));
                break;
            default:
                reader.Fail();
                item = new GarbageItem(shard, sequence, null, null);
                break;
        }

        return reader.AtEnd;
    }
}
