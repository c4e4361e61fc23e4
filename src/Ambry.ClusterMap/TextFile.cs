using System.Text;
using System.Text.Unicode;

namespace Ambry.ClusterMap;

/// <summary>Decodes text files in the encodings that editors produce. Pure.</summary>
public static class TextFile
{
    /// <summary>Removes the byte order mark, and converts UTF-16 and UTF-32 to UTF-8.</summary>
    public static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> file)
    {
        Encoding? encoding = file.Span switch
        {
            [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
            [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
            [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, > 0, 0, > 0, ..] => Encoding.BigEndianUnicode,
            _ => null,
        };
        ReadOnlyMemory<byte> text = encoding is null ? file : Encoding.Convert(encoding, Encoding.UTF8, file.ToArray());
        return text.Span.StartsWith(Encoding.UTF8.Preamble) ? text[Encoding.UTF8.Preamble.Length..] : text;
    }

    /// <summary>
    /// The text of a line-based file, with LF line ends. Byte order marks are removed everywhere, because files that
    /// were joined with `cat` have them in the middle.
    /// </summary>
    public static string Decode(ReadOnlyMemory<byte> file) => Encoding.UTF8.GetString(ToUtf8(file).Span)
        .Replace("\uFEFF", "", StringComparison.Ordinal)
        .ReplaceLineEndings("\n");

    /// <summary>Describes why a text is not valid UTF-8, as the end of a sentence; null if it is valid.</summary>
    public static string? FindFault(ReadOnlySpan<byte> text)
    {
        if (Utf8.IsValid(text))
        {
            return null;
        }

        int line = 1;
        while (text.IndexOf((byte)'\n') is var end and >= 0 && Utf8.IsValid(text[..end]))
        {
            text = text[(end + 1)..];
            line++;
        }

        return $"is not in UTF-8 from line {line} on; save it in that encoding";
    }
}
