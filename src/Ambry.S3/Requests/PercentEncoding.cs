using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Ambry.S3.Errors;

namespace Ambry.S3.Requests;

/// <summary>
/// Percent-decoding for S3: decodes exactly once, rejects malformed escapes and never normalises. Stateless.
/// </summary>
public static class PercentEncoding
{
    private const int StackBytesMax = 256;

    /// <summary>The characters of a URI that stand for themselves.</summary>
    private static readonly SearchValues<char> Literal = SearchValues.Create(
        [.. Enumerable.Range('!', '~' - '!' + 1).Select(code => (char)code).Except("%+")]);

    /// <summary>Returns the decoded bytes, which are valid UTF-8.</summary>
    /// <exception cref="S3Exception">InvalidURI for a malformed escape, a character not allowed in a URI, or invalid
    /// UTF-8.</exception>
    public static byte[] DecodeBytes(ReadOnlySpan<char> raw, bool plusIsSpace)
    {
        var bytes = new byte[raw.Length];
        var length = Decode(raw, plusIsSpace, bytes);
        return length == bytes.Length ? bytes : bytes[..length];
    }

    /// <summary>Returns the decoded text.</summary>
    /// <exception cref="S3Exception">InvalidURI, as for <see cref="DecodeBytes"/>.</exception>
    public static string Decode(string raw, bool plusIsSpace)
    {
        if (!raw.AsSpan().ContainsAnyExcept(Literal))
        {
            return raw;
        }

        var bytes = raw.Length <= StackBytesMax ? stackalloc byte[StackBytesMax] : new byte[raw.Length];
        return Encoding.UTF8.GetString(bytes[..Decode(raw, plusIsSpace, bytes)]);
    }

    private static int Decode(ReadOnlySpan<char> raw, bool plusIsSpace, Span<byte> bytes)
    {
        var length = 0;
        for (var i = 0; i < raw.Length; i++)
        {
            var c = raw[i];
            if (c is <= ' ' or >= '\x7f')
            {
                throw new S3Exception(S3Errors.InvalidURI);
            }

            if (c == '%')
            {
                bytes[length++] = Escape(raw[i..]);
                i += 2;
            }
            else
            {
                bytes[length++] = c == '+' && plusIsSpace ? (byte)' ' : (byte)c;
            }
        }

        return Utf8.IsValid(bytes[..length]) ? length : throw new S3Exception(S3Errors.InvalidURI);
    }

    /// <summary>The byte of the escape at the start of the text.</summary>
    internal static byte Escape(ReadOnlySpan<char> raw)
    {
        if (raw.Length < 3 || !char.IsAsciiHexDigit(raw[1]) || !char.IsAsciiHexDigit(raw[2]))
        {
            throw new S3Exception(S3Errors.InvalidURI);
        }

        return (byte)((Nibble(raw[1]) << 4) | Nibble(raw[2]));
    }

    private static int Nibble(char c) => char.IsAsciiDigit(c) ? c - '0' : (c | 0x20) - 'a' + 10;
}
