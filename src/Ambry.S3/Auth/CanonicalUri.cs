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

    // The parameters of a presigned URL plus two for the operation.
    private const int UsualParameters = 8;

    private static readonly SearchValues<char> Unreserved =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~");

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
    public static void WriteQuery(PooledText output, ReadOnlySpan<char> rawQuery)
    {
        if (rawQuery.IsEmpty)
        {
            return;
        }

        using var encoded = new PooledText(rawQuery.Length * 2);
        var parameters = new List<Parameter>(UsualParameters);
        foreach (var range in rawQuery.Split('&'))
        {
            var piece = rawQuery[range];
            if (!piece.IsEmpty)
            {
                ReadParameter(encoded, parameters, piece);
            }
        }

        var bytes = encoded.Written;
        if (!AreSorted(bytes, parameters))
        {
            Sort(encoded, parameters);
        }

        for (var i = 0; i < parameters.Count; i++)
        {
            output.Write(i == 0 ? ""u8 : "&"u8);
            output.Write(bytes[parameters[i].Name]);
            output.Write("="u8);
            output.Write(bytes[parameters[i].Value]);
        }
    }

    // Nearly every client sends the parameters in the order it signed them.
    private static bool AreSorted(ReadOnlySpan<byte> bytes, List<Parameter> parameters)
    {
        for (var i = 1; i < parameters.Count; i++)
        {
            if (Compare(bytes, parameters[i - 1], parameters[i]) > 0)
            {
                return false;
            }
        }

        return true;
    }

    private static void Sort(PooledText encoded, List<Parameter> parameters) =>
        parameters.Sort((a, b) => Compare(encoded.Written, a, b));

    private static void ReadParameter(
        PooledText encoded, List<Parameter> parameters, ReadOnlySpan<char> piece)
    {
        var equals = piece.IndexOf('=');
        var name = equals < 0 ? piece : piece[..equals];
        if (name.Equals(SignatureParameter, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        var start = encoded.Length;
        WriteReencoded(encoded, name, isQuery: true);
        var middle = encoded.Length;
        WriteReencoded(encoded, equals < 0 ? [] : piece[(equals + 1)..], isQuery: true);
        parameters.Add(new Parameter(start..middle, middle..encoded.Length));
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
            var plain = raw.IndexOfAnyExcept(Unreserved);
            plain = plain < 0 ? raw.Length : plain;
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
