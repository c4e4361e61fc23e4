using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>An operation's requirements for its body. Immutable.</summary>
public sealed record BodyRules
{
    /// <summary>The maximum size of one PUT: 5 GiB, as at AWS.</summary>
    public const long ObjectLengthMaxBytes = 5L * 1024 * 1024 * 1024;

    /// <summary>
    /// An object or a part. Its length must be declared; without a checksum it gets AWS's default one.
    /// </summary>
    public static BodyRules Object { get; } = new() { DefaultAlgorithm = ChecksumAlgorithm.Crc64Nvme };

    /// <summary>
    /// An XML document of at most 4 MiB: 10,000 parts with SHA-256 values, or 1,000 escaped keys, take half of it.
    /// </summary>
    public static BodyRules Document { get; } = new()
    {
        LengthMaxBytes = 4 * 1024 * 1024,
        RequiresLength = false,
        IsDocument = true,
    };

    public long LengthMaxBytes { get; init; } = ObjectLengthMaxBytes;

    /// <summary>The minimum length, which a form's policy may set.</summary>
    public long LengthMinBytes { get; init; }

    /// <summary>Whether a body without a declared length is rejected.</summary>
    public bool RequiresLength { get; init; } = true;

    /// <summary>Whether Content-MD5 or a checksum must come with it, as for DeleteObjects.</summary>
    public bool RequiresIntegrityHeader { get; init; }

    /// <summary>
    /// Whether checksum headers describe this body. In CompleteMultipartUpload they describe the object.
    /// </summary>
    public bool ReadsChecksumHeaders { get; init; } = true;

    /// <summary>Whether an oversized body is reported as a message too long instead of an object too large.</summary>
    public bool IsDocument { get; init; }

    /// <summary>Computed when the client neither sends nor asks for one; null for none.</summary>
    public ChecksumAlgorithm? DefaultAlgorithm { get; init; }

    /// <summary>Computed in addition to the client's algorithm.</summary>
    public IReadOnlyList<ChecksumAlgorithm> ExtraAlgorithms { get; init; } = [];
}
