using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;

namespace Ambry.Objects;

/// <summary>The text form of an upload id: 22 characters of base64url, which no URL and no XML has to escape.</summary>
public static class UploadIds
{
    private const int TextLength = 22;

    /// <summary>
    /// Ids of one key are in the order in which its uploads were begun, as S3 lists them: the time comes first, and ten
    /// random bytes follow.
    /// </summary>
    public static Guid Create(Guid random, DateTimeOffset now)
    {
        Span<byte> bytes = stackalloc byte[16];
        random.TryWriteBytes(bytes, bigEndian: true, out _);
        Span<byte> time = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(time, now.ToUnixTimeMilliseconds());
        time[2..].CopyTo(bytes);
        return new Guid(bytes, bigEndian: true);
    }

    public static string Format(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Accepts only the exact output of <see cref="Format"/>, so an upload has a single id.</summary>
    public static bool TryParse(string text, out Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id = default;
        if (text.Length != TextLength
            || Base64Url.DecodeFromChars(text, bytes, out _, out int written) != OperationStatus.Done
            || written != bytes.Length)
        {
            return false;
        }

        id = new Guid(bytes, bigEndian: true);
        return Format(id) == text;
    }

    /// <summary>Parses the marker of a listing: null if there is none, and the empty id if it is malformed.</summary>
    public static Guid? ParseMarker(string? text) =>
        string.IsNullOrEmpty(text) ? null : TryParse(text, out var id) ? id : Guid.Empty;
}
