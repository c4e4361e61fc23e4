using System.Buffers.Text;
using Ambry.S3.Requests;

namespace Ambry.S3.Checksums;

/// <summary>The wire representation of the algorithms: names in XML and headers, header names, digest sizes.</summary>
public static class ChecksumAlgorithms
{
    /// <summary>The longest digest, for stack buffers.</summary>
    public const int DigestSizeMaxBytes = 64;

    private const string HeaderPrefix = "x-amz-checksum-";

    // In the order of the enum.
    private static readonly string[] Names =
    [
        "CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256", "SHA512", "MD5", "XXHASH64", "XXHASH3", "XXHASH128",
    ];

    // These headers have the checksum prefix but carry no checksum.
    private static readonly string[] NotValues =
        [HeaderPrefix + "algorithm", HeaderPrefix + "mode", HeaderPrefix + "type"];

    private static readonly string[] Headers =
        Array.ConvertAll(Names, name => HeaderPrefix + name.ToLowerInvariant());

    /// <summary>All algorithms, in the order of the enum.</summary>
    public static IReadOnlyList<ChecksumAlgorithm> All { get; } = Enum.GetValues<ChecksumAlgorithm>();

    /// <summary>As in <c>x-amz-checksum-algorithm</c> and in XML: CRC64NVME, SHA256.</summary>
    public static string Name(ChecksumAlgorithm algorithm) => Names[(int)algorithm];

    /// <summary>The header or trailer that carries a value, in lower case.</summary>
    public static string HeaderName(ChecksumAlgorithm algorithm) => Headers[(int)algorithm];

    public static int DigestSizeBytes(ChecksumAlgorithm algorithm) => algorithm switch
    {
        ChecksumAlgorithm.Crc32 or ChecksumAlgorithm.Crc32C => 4,
        ChecksumAlgorithm.Crc64Nvme or ChecksumAlgorithm.XxHash64 or ChecksumAlgorithm.XxHash3 => 8,
        ChecksumAlgorithm.Md5 or ChecksumAlgorithm.XxHash128 => 16,
        ChecksumAlgorithm.Sha1 => 20,
        ChecksumAlgorithm.Sha256 => 32,
        ChecksumAlgorithm.Sha512 => 64,
        _ => throw new ArgumentOutOfRangeException(nameof(algorithm)),
    };

    /// <summary>
    /// Whether whole-object values can be computed from the parts' values and lengths; only these have the type
    /// FULL_OBJECT in multipart uploads.
    /// </summary>
    public static bool CanCombine(ChecksumAlgorithm algorithm) => algorithm <= ChecksumAlgorithm.Crc64Nvme;

    /// <summary>Whether multipart objects may have a checksum over the digests of their parts: AWS keeps CRC64NVME for
    /// whole objects.</summary>
    public static bool CanBeComposite(ChecksumAlgorithm algorithm) => algorithm != ChecksumAlgorithm.Crc64Nvme;

    /// <summary>All names as error messages list them.</summary>
    public static string NameList { get; } = string.Join(", ", Names);

    /// <summary>Case-insensitive, because SDKs differ in case.</summary>
    public static bool TryParse(string? name, out ChecksumAlgorithm algorithm) => TryFind(Names, name, out algorithm);

    /// <summary>Case-insensitive, like all header names.</summary>
    public static bool TryParseHeader(string? headerName, out ChecksumAlgorithm algorithm) =>
        TryFind(Headers, headerName, out algorithm);

    /// <summary>Whether the name is that of a checksum header, even for an unknown algorithm.</summary>
    public static bool IsValueHeader(string headerName) =>
        headerName.StartsWith(HeaderPrefix, StringComparison.OrdinalIgnoreCase)
        && !NotValues.Contains(headerName, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a text is the canonical Base64 of a digest of the right size, padding included.</summary>
    public static bool IsValid(ChecksumAlgorithm algorithm, string? base64)
    {
        Span<byte> digest = stackalloc byte[DigestSizeMaxBytes];
        Span<char> canonical = stackalloc char[2 * DigestSizeMaxBytes];
        return TryDecode(algorithm, base64, digest)
            && Convert.TryToBase64Chars(digest[..DigestSizeBytes(algorithm)], canonical, out var length)
            && canonical[..length].SequenceEqual(base64);
    }

    /// <summary>
    /// Writes the digest to <paramref name="digest"/>; false when the text is not one of the right size.
    /// </summary>
    public static bool TryDecode(ChecksumAlgorithm algorithm, string? base64, Span<byte> digest)
    {
        var size = DigestSizeBytes(algorithm);
        return base64 is not null && base64.Length == Base64.GetMaxEncodedToUtf8Length(size)
            && Convert.TryFromBase64String(Base64Text.ClearUnusedBits(base64), digest[..size], out var written)
            && written == size;
    }

    private static bool TryFind(string[] names, string? name, out ChecksumAlgorithm algorithm)
    {
        for (var i = 0; i < names.Length; i++)
        {
            if (string.Equals(names[i], name, StringComparison.OrdinalIgnoreCase))
            {
                algorithm = (ChecksumAlgorithm)i;
                return true;
            }
        }

        algorithm = default;
        return false;
    }
}
