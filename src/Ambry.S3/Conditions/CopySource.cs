using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

/// <summary>
/// x-amz-copy-source: "bucket/key", form-encoded once, with an optional leading slash and version. A '+' is a space, as
/// at AWS, because many clients use a query encoder. Immutable.
/// </summary>
/// <param name="Key">Valid UTF-8, 1 to 1,024 bytes, not normalised.</param>
/// <param name="VersionId">Null for the current version.</param>
public sealed record CopySource(string Bucket, ReadOnlyMemory<byte> Key, string? VersionId)
{
    public const string HeaderName = "x-amz-copy-source";

    private const string VersionMark = "?versionId=";

    public string KeyText => Encoding.UTF8.GetString(Key.Span);

    /// <exception cref="S3Exception">
    /// InvalidArgument when there is no bucket and key in it or the version is empty, NotImplemented for access points,
    /// KeyTooLongError.
    /// </exception>
    public static CopySource Parse(string value)
    {
        var raw = value;
        string? versionId = null;
        var mark = raw.LastIndexOf(VersionMark, StringComparison.Ordinal);
        if (mark >= 0)
        {
            versionId = CheckVersion(raw[(mark + VersionMark.Length)..]);
            raw = raw[..mark];
        }

        if (raw.StartsWith("arn:", StringComparison.OrdinalIgnoreCase))
        {
            throw new S3Exception(S3Errors.NotImplemented) { Extras = [new("Header", HeaderName)] };
        }

        var path = (TryDecode(raw, plusIsSpace: true) ?? throw Invalid(value)).AsSpan();
        if (path.StartsWith("/"u8))
        {
            path = path[1..];
        }

        var slash = path.IndexOf((byte)'/');
        if (slash <= 0 || slash == path.Length - 1)
        {
            throw Invalid(value);
        }

        var key = path[(slash + 1)..];
        return key.Length <= S3Target.KeyLengthMaxBytes
            ? new CopySource(Encoding.UTF8.GetString(path[..slash]), key.ToArray(), versionId)
            : throw new S3Exception(S3Errors.KeyTooLongError);
    }

    /// <summary>
    /// Many clients leave characters unescaped that a URI does not allow, and AWS accepts them literally. Returns null
    /// for a malformed escape.
    /// </summary>
    internal static byte[]? TryDecode(string raw, bool plusIsSpace)
    {
        var escaped = new StringBuilder(raw.Length);
        foreach (var rune in raw.EnumerateRunes())
        {
            if (rune.Value is > ' ' and < 0x7f)
            {
                escaped.Append((char)rune.Value);
            }
            else
            {
                escaped.Append(Uri.EscapeDataString(rune.ToString()));
            }
        }

        try
        {
            return PercentEncoding.DecodeBytes(escaped.ToString(), plusIsSpace);
        }
        catch (S3Exception)
        {
            return null;
        }
    }

    private static string CheckVersion(string versionId) => versionId.Length > 0
        ? versionId
        : throw new S3Exception(S3Errors.InvalidArgument, "Version id cannot be the empty string")
        {
            Extras = [new("ArgumentName", "versionId"), new("ArgumentValue", "")],
        };

    private static S3Exception Invalid(string value) =>
        new(S3Errors.InvalidArgument, "Copy Source must mention the source bucket and key: sourcebucket/sourcekey")
        {
            Extras = [new("ArgumentName", HeaderName), new("ArgumentValue", value)],
        };
}
