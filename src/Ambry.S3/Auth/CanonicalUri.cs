using System.Buffers;
using System.Text;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// Writes the canonical path and query. The input is decoded once and re-encoded by S3's rules, so the signature also
/// matches when a client escapes more or less than required. Dots and repeated slashes are not normalised.
/// </summary>
internal static class CanonicalUri
{
    private const string SignatureParameter = "X-Amz-Signature";

    // The parameters of a presigned URL plus those of a listing.
    private const int UsualParameters = 16;

    private static readonly SearchValues<char> Unreserved =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~");

    private static readonly SearchValues<char> UnreservedInPath =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~/");

    public static void WritePath(PooledText output, ReadOnlySpan<char> rawPath)
    {
        if (rawPath.IsEmpty)
        {
            output.Write("/"u8);
            return;
        }

        WriteReencoded(output, rawPath, isQuery: false);
    }

    /// <summary>Sorted by encoded name, then by encoded value; the signature itself is left out.</summary>
    public static void WriteQuery(PooledText output, ReadOnlySpan<char> rawQuery, bool keepsOrder = false)
    {
        // Nearly every client sends the parameters in the order it signed them, so they are written as they come.
        var start = output.Length;
        var isSorted = true;
        var count = 0;
        var piecesMax = rawQuery.Count('&') + 1;
        var parameters = piecesMax <= UsualParameters
            ? stackalloc Parameter[UsualParameters]
            : new Parameter[piecesMax];
        foreach (var range in rawQuery.Split('&'))
        {
            if (TryWriteParameter(output, rawQuery[range], isFirst: count == 0) is { } written)
            {
                isSorted &= count == 0 || Compare(output.Written, parameters[count - 1], written) <= 0;
                parameters[count++] = written;
            }
        }

        if (!isSorted && !keepsOrder)
        {
            RewriteSorted(output, start, parameters[..count]);
        }
    }

    private static void RewriteSorted(PooledText output, int start, Span<Parameter> parameters)
    {
        using var unsorted = new PooledText(output.Length);
        unsorted.Write(output.Written);
        parameters.Sort((a, b) => Compare(unsorted.Written, a, b));
        output.Advance(start - output.Length);
        for (var i = 0; i < parameters.Length; i++)
        {
            output.Write(i == 0 ? ""u8 : "&"u8);
            output.Write(unsorted.Written[parameters[i].Name.Start..parameters[i].Value.End]);
        }
    }

    private static Parameter? TryWriteParameter(PooledText output, ReadOnlySpan<char> piece, bool isFirst)
    {
        var equals = piece.IndexOf('=');
        var name = equals < 0 ? piece : piece[..equals];
        if (piece.IsEmpty || name.Equals(SignatureParameter, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        output.Write(isFirst ? ""u8 : "&"u8);
        var start = output.Length;
        WriteReencoded(output, name, isQuery: true);
        var middle = output.Length;
        output.Write("="u8);
        WriteReencoded(output, equals < 0 ? [] : piece[(equals + 1)..], isQuery: true);
        return new Parameter(start..middle, (middle + 1)..output.Length);
    }

    private static int Compare(ReadOnlySpan<byte> bytes, Parameter a, Parameter b)
    {
        var byName = bytes[a.Name].SequenceCompareTo(bytes[b.Name]);
        return byName != 0 ? byName : bytes[a.Value].SequenceCompareTo(bytes[b.Value]);
    }

    // A percent sign that begins no escape is literal. In a query a plus is a space, as in forms.
    private static void WriteReencoded(PooledText output, ReadOnlySpan<char> raw, bool isQuery)
    {
        while (!raw.IsEmpty)
        {
            var plain = raw.IndexOfAnyExcept(isQuery ? Unreserved : UnreservedInPath);
            if (plain < 0)
            {
                plain = raw.Length;
            }

            output.Advance(Encoding.ASCII.GetBytes(raw[..plain], output.GetSpan(plain + 1)));
            raw = raw[plain..];
            if (!raw.IsEmpty)
            {
                raw = raw[WriteSpecial(output, raw, isQuery)..];
            }
        }
    }

    private static int WriteSpecial(PooledText output, ReadOnlySpan<char> raw, bool isQuery)
    {
        if (raw[0] == '%' && raw.Length >= 3 && char.IsAsciiHexDigit(raw[1]) && char.IsAsciiHexDigit(raw[2]))
        {
            WriteByte(output, PercentEncoding.Escape(raw), isQuery);
            return 3;
        }

        if (isQuery && raw[0] == '+')
        {
            WriteByte(output, (byte)' ', isQuery);
            return 1;
        }

        Rune.DecodeFromUtf16(raw, out var rune, out var consumed);
        Span<byte> utf8 = stackalloc byte[4];
        foreach (var b in utf8[..rune.EncodeToUtf8(utf8)])
        {
            WriteByte(output, b, isQuery);
        }

        return consumed;
    }

    private static void WriteByte(PooledText output, byte value, bool isQuery)
    {
        if (Unreserved.Contains((char)value) || (value == '/' && !isQuery))
        {
            output.GetSpan(1)[0] = value;
            output.Advance(1);
            return;
        }

        var digits = "0123456789ABCDEF"u8;
        var escape = output.GetSpan(3);
        escape[0] = (byte)'%';
        escape[1] = digits[value >> 4];
        escape[2] = digits[value & 15];
        output.Advance(3);
    }

    private readonly record struct Parameter(Range Name, Range Value);
}
