using System.Buffers.Binary;
using System.Buffers.Text;
using System.IO.Hashing;
using Ambry.S3.Errors;

namespace Ambry.S3.Listing;

/// <summary>
/// An opaque token for the position after a page's last item: base64url of a version byte, a CRC-32 and the marker. The
/// checksum rejects truncated or invented tokens. It is not secret, since a token grants no more than a marker.
/// Stateless.
/// </summary>
public static class ContinuationToken
{
    private const byte Version = 1;
    private const int HeaderSizeBytes = 5;

    /// <summary>Fits an encoded key of 1,024 bytes, plus a margin.</summary>
    private const int TokenLengthMax = 2048;

    public static string Encode(ReadOnlySpan<byte> after)
    {
        var bytes = new byte[HeaderSizeBytes + after.Length];
        bytes[0] = Version;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(1), Crc32.HashToUInt32(after));
        after.CopyTo(bytes.AsSpan(HeaderSizeBytes));
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Returns the token's marker.</summary>
    /// <exception cref="S3Exception">InvalidArgument for a token not created by <see cref="Encode"/>.</exception>
    public static byte[] Decode(string token)
    {
        if (token.Length is 0 or > TokenLengthMax || !Base64Url.IsValid(token))
        {
            throw Incorrect(token);
        }

        var bytes = Base64Url.DecodeFromChars(token);
        if (bytes.Length < HeaderSizeBytes || bytes[0] != Version)
        {
            throw Incorrect(token);
        }

        var after = bytes[HeaderSizeBytes..];
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(1)) == Crc32.HashToUInt32(after)
            ? after
            : throw Incorrect(token);
    }

    private static S3Exception Incorrect(string token) =>
        new(S3Errors.InvalidArgument, "The continuation token provided is incorrect")
        {
            Extras = [new("ArgumentName", "continuation-token"), new("ArgumentValue", token)],
        };
}
