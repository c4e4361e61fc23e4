using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>Rows that list the blobs referenced at a key: a kind byte and a blob id. Never stored.</summary>
internal static class HoldCodec
{
    public static byte[] Encode(HoldKind kind, BlobId blob)
    {
        var writer = new RecordWriter();
        writer.Byte((byte)kind);
        writer.Blob(blob);
        return writer.ToArray();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out HoldKind kind, out BlobId blob)
    {
        var reader = new RecordReader(source);
        kind = (HoldKind)reader.Byte();
        blob = reader.Blob();
        return reader.AtEnd && kind is HoldKind.Version or HoldKind.Part or HoldKind.ReferenceSet;
    }
}
