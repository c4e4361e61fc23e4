using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>The digests of a body that was read completely and passed every check.</summary>
/// <param name="LengthBytes">Without framing.</param>
/// <param name="Md5">The 16-byte digest.</param>
/// <param name="ClientAlgorithm">The algorithm that the client used or requested; null for none.</param>
/// <param name="Checksums">The client's first, then the extra ones of the rules; each algorithm once.</param>
public sealed record BodyDigest(
    long LengthBytes,
    ReadOnlyMemory<byte> Md5,
    ChecksumAlgorithm? ClientAlgorithm,
    IReadOnlyList<ChecksumValue> Checksums)
{
    /// <summary>The ETag of a plain object, without its quotes.</summary>
    public string Md5Hex { get; } = Convert.ToHexStringLower(Md5.Span);

    /// <summary>Null when that algorithm was not computed.</summary>
    public string? Find(ChecksumAlgorithm algorithm)
    {
        foreach (var checksum in Checksums)
        {
            if (checksum.Algorithm == algorithm)
            {
                return checksum.Base64;
            }
        }

        return null;
    }
}
