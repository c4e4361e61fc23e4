namespace Ambry.S3.Xml;

/// <summary>
/// Bounds the cost of attributes before parsing: the XML reader allocates an object per attribute and compares a tag's
/// attributes pairwise. Stateless.
/// </summary>
internal static class XmlTags
{
    /// <summary>The longest S3 tag has two namespaces and a type.</summary>
    public const int BytesMax = 8 * 1024;

    /// <summary>
    /// Allows a namespace on every element of the largest upload (10,000 parts, each with a number and an ETag),
    /// because some clients repeat it everywhere.
    /// </summary>
    public const int AttributesMax = 32 * 1024;

    /// <summary>
    /// Only wide encodings such as UTF-16 have zero bytes, and no known client sends them. A document this short is
    /// cheap to parse regardless of its content.
    /// </summary>
    private const int WideBytesMax = 64 * 1024;

    /// <summary>
    /// Whether no tag is longer than <see cref="BytesMax"/> and the document has at most <see cref="AttributesMax"/>
    /// attributes. Malformed XML is left to the reader.
    /// </summary>
    public static bool AreCheap(ReadOnlySpan<byte> document)
    {
        var attributes = 0;
        if (document.Length > WideBytesMax && document.Contains((byte)0))
        {
            return false;
        }

        while (document.IndexOf((byte)'<') is var start and >= 0)
        {
            document = document[start..];
            var length = document.StartsWith("<!--"u8) ? Through(document, "-->"u8)
                : document.StartsWith("<![CDATA["u8) ? Through(document, "]]>"u8)
                : document.StartsWith("<?"u8) ? Through(document, "?>"u8)
                : TagLength(document, ref attributes);
            if (length < 0 || attributes > AttributesMax)
            {
                return false;
            }

            document = document[length..];
        }

        return true;
    }

    private static int Through(ReadOnlySpan<byte> document, ReadOnlySpan<byte> end) =>
        document.IndexOf(end) is var at and >= 0 ? at + end.Length : document.Length;

    /// <summary>Negative when the tag is too long. A quoted value may contain a closing angle bracket.</summary>
    private static int TagLength(ReadOnlySpan<byte> document, ref int attributes)
    {
        var within = document[..Math.Min(document.Length, BytesMax)];
        var at = 0;
        while (within[at..].IndexOfAny((byte)'>', (byte)'"', (byte)'\'') is var next and >= 0)
        {
            at += next + 1;
            if (within[at - 1] == (byte)'>')
            {
                return at;
            }

            var end = within[at..].IndexOf(within[at - 1]);
            if (end < 0)
            {
                break;
            }

            at += end + 1;
            attributes++;
        }

        return within.Length < document.Length ? -1 : document.Length;
    }
}
