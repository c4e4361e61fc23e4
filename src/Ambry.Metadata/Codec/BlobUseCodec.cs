using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>Rows that list the blobs referenced at a key: a kind byte and a blob id. Never stored.</summary>
internal static class BlobUseCodec
{
    public static byte[] Encode(BlobUse kind, BlobId blob)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)kind);
        writer.Blob(blob);
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out BlobUse kind, out BlobId blob)
    {
        var reader = new RecordReader(source);
        kind = (BlobUse)reader.Byte();
        blob = reader.Blob();
        return reader.AtEnd && kind is BlobUse.Version or BlobUse.Part or BlobUse.ReferenceSet;
    }
}
