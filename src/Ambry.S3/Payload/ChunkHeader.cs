using System.Buffers.Text;

namespace Ambry.S3.Payload;

/// <summary>The line before a chunk: its size in hex and, in signed bodies, its signature.</summary>
internal static class ChunkHeader
{
    /// <summary>A valid line has at most 97 bytes: 16 digits, the signature's name and its 64 digits.</summary>
    public const int LengthMax = 128;

    private const int SizeDigitsMax = 16;

    private static ReadOnlySpan<byte> SignatureName => "chunk-signature="u8;

    /// <param name="line">Without its line end.</param>
    /// <param name="signature">64 bytes when <paramref name="isSigned"/>, else empty.</param>
    public static bool TryParse(ReadOnlySpan<byte> line, bool isSigned, out long size, out ReadOnlySpan<byte> signature)
    {
        signature = [];
        var end = line.IndexOf((byte)';');
        var digits = end < 0 ? line : line[..end].TrimEnd((byte)' ');
        if (digits.IsEmpty || digits.Length > SizeDigitsMax || !Utf8Parser.TryParse(digits, out size, out var used, 'x')
            || used != digits.Length || size < 0)
        {
            size = 0;
            return false;
        }

        if (!isSigned)
        {
            return end < 0;
        }

        var rest = end < 0 ? [] : line[(end + 1)..].TrimStart((byte)' ');
        if (!rest.StartsWith(SignatureName) || rest.Length != SignatureName.Length + ChunkSignatures.HexSize)
        {
            return false;
        }

        signature = rest[SignatureName.Length..];
        return true;
    }
}
