using System.Buffers;

namespace Ambry.S3.Listing;

/// <summary>
/// encoding-type=url: percent-encodes keys, prefixes, delimiters and markers so that XML can carry any of them. Only
/// some clients decode '+' as a space, so both '+' and space are always escaped. Slashes are not escaped, as at AWS.
/// Stateless.
/// </summary>
public static class ListEncoding
{
    private static readonly SearchValues<byte> Unescaped =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~/"u8);

    public static int LengthMaxOf(ReadOnlySpan<byte> key) => 3 * key.Length;

    /// <summary>Writes the encoded key and returns its length.</summary>
    /// <param name="encoded">At least <see cref="LengthMaxOf"/> long.</param>
    public static int Encode(ReadOnlySpan<byte> key, Span<byte> encoded)
    {
        var length = 0;
        for (int at; (at = key.IndexOfAnyExcept(Unescaped)) >= 0; key = key[(at + 1)..])
        {
            key[..at].CopyTo(encoded[length..]);
            length += at;
            encoded[length++] = (byte)'%';
            encoded[length++] = "0123456789ABCDEF"u8[key[at] >> 4];
            encoded[length++] = "0123456789ABCDEF"u8[key[at] & 15];
        }

        key.CopyTo(encoded[length..]);
        return length + key.Length;
    }
}
