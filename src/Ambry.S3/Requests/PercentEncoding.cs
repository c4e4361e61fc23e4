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
    private static readonly SearchValues<char> Special = SearchValues.Create("%+");

    /// <summary>Returns the decoded bytes, which are valid UTF-8.</summary>
    /// <exception cref="S3Exception">InvalidURI for a malformed escape, a character not allowed in a URI, or invalid
    /// UTF-8.</exception>
    public static byte[] DecodeBytes(ReadOnlySpan<char> raw, bool plusIsSpace)
    {
        var bytes = new byte[raw.Length];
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

        if (!Utf8.IsValid(bytes.AsSpan(0, length)))
        {
            throw new S3Exception(S3Errors.InvalidURI);
        }

        return length == bytes.Length ? bytes : bytes[..length];
    }

    /// <summary>Returns the decoded text.</summary>
    /// <exception cref="S3Exception">InvalidURI, as for <see cref="DecodeBytes"/>.</exception>
    public static string Decode(string raw, bool plusIsSpace) =>
        raw.AsSpan().ContainsAny(Special) || ContainsForeign(raw)
            ? Encoding.UTF8.GetString(DecodeBytes(raw, plusIsSpace))
            : raw;

    private static bool ContainsForeign(ReadOnlySpan<char> raw) => raw.ContainsAnyExceptInRange('!', '~');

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
