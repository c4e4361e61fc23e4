using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>
/// Computes all digests of a body in one pass, then compares them with the declared values. Not thread safe; allocates
/// nothing per block.
/// </summary>
internal sealed class BodyHashes : IDisposable
{
    public const int Md5SizeBytes = 16;

    private readonly BodyHead _head;
    private readonly bool _isDocument;
    private readonly List<ChecksumHasher> _checksums = [];

    // The hashers for the ETag and the signed payload hash. Each reuses a hasher from the list if possible, so that
    // nothing is hashed twice.
    private readonly ChecksumHasher _md5;
    private readonly ChecksumHasher? _sha256;
    private readonly bool _isMd5Own;
    private readonly bool _isSha256Own;

    public BodyHashes(BodyHead head, BodyRules rules)
    {
        _head = head;
        _isDocument = rules.IsDocument;
        if ((head.Algorithm ?? rules.DefaultAlgorithm) is { } algorithm)
        {
            _checksums.Add(new ChecksumHasher(algorithm));
        }

        foreach (var extra in rules.ExtraAlgorithms)
        {
            if (!_checksums.Exists(hasher => hasher.Algorithm == extra))
            {
                _checksums.Add(new ChecksumHasher(extra));
            }
        }

        (_md5, _isMd5Own) = FindOrMake(ChecksumAlgorithm.Md5);
        if (head.Sha256Hex is not null)
        {
            (_sha256, _isSha256Own) = FindOrMake(ChecksumAlgorithm.Sha256);
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_isMd5Own)
        {
            _md5.Append(bytes);
        }

        foreach (var hasher in _checksums)
        {
            hasher.Append(bytes);
        }

        if (_isSha256Own)
        {
            _sha256!.Append(bytes);
        }
    }

    /// <summary>Compares all digests, starting with the one whose error is most informative.</summary>
    public BodyDigest Finish(long lengthBytes, string? trailingChecksum)
    {
        CheckSha256();
        var md5 = new byte[Md5SizeBytes];
        _md5.GetCurrent(md5);
        var md5Base64 = Convert.ToBase64String(md5);
        if (_head.Md5Base64 is not null && _head.Md5Base64 != md5Base64)
        {
            // AWS repeats the client's digest in Base64 for a document, and in hex for an object.
            var expectedMd5 = _isDocument
                ? _head.Md5Base64
                : Convert.ToHexStringLower(Convert.FromBase64String(_head.Md5Base64));
            throw BodyErrors.Md5Mismatch(expectedMd5, md5Base64);
        }

        var values = _checksums.ConvertAll(hasher => hasher.GetCurrentValue());
        var expected = _head.HasTrailingChecksum
            ? trailingChecksum ?? throw BodyErrors.MalformedTrailer()
            : _head.ChecksumBase64;
        if (expected is not null && expected != values[0].Base64)
        {
            throw BodyErrors.ChecksumMismatch(values[0].Algorithm);
        }

        return new BodyDigest(lengthBytes, md5, _head.Algorithm, values);
    }

    public void Dispose()
    {
        _md5.Dispose();
        _checksums.ForEach(hasher => hasher.Dispose());
        _sha256?.Dispose();
    }

    private (ChecksumHasher Hasher, bool IsOwn) FindOrMake(ChecksumAlgorithm algorithm)
    {
        var found = _checksums.Find(hasher => hasher.Algorithm == algorithm);
        return (found ?? new ChecksumHasher(algorithm), found is null);
    }

    private void CheckSha256()
    {
        if (_sha256 is null)
        {
            return;
        }

        Span<byte> digest = stackalloc byte[ChecksumAlgorithms.DigestSizeMaxBytes];
        var computed = Convert.ToHexStringLower(digest[.._sha256.GetCurrent(digest)]);
        if (!string.Equals(computed, _head.Sha256Hex, StringComparison.OrdinalIgnoreCase))
        {
            throw BodyErrors.Sha256Mismatch(_head.Sha256Hex!, computed);
        }
    }
}
