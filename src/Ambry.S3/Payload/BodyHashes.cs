using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>
/// Computes all digests of a body in one pass, then compares them with the declared values. Not thread safe.
/// </summary>
internal sealed class BodyHashes : IDisposable
{
    public const int Md5SizeBytes = 16;

    private readonly BodyHead _head;
    private readonly bool _isDocument;
    private readonly List<ChecksumHasher> _checksums = new(1);

    // The hashers for the ETag and the signed payload hash. Each reuses a hasher from the list if possible, so that
    // nothing is hashed twice.
    private readonly ChecksumHasher? _listedMd5;
    private readonly BodyMd5? _ownMd5;
    private readonly ChecksumHasher? _sha256;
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
            if (Find(extra) is null)
            {
                _checksums.Add(new ChecksumHasher(extra));
            }
        }

        _listedMd5 = Find(ChecksumAlgorithm.Md5);
        _ownMd5 = _listedMd5 is null ? new BodyMd5(Md5Lanes.Shared, head.LengthBytes) : null;
        if (head.Sha256Hex is not null)
        {
            _sha256 = Find(ChecksumAlgorithm.Sha256);
            _isSha256Own = _sha256 is null;
            _sha256 ??= new ChecksumHasher(ChecksumAlgorithm.Sha256);
        }
    }

    /// <summary>The bytes must stay unchanged until this completes.</summary>
    public ValueTask AppendAsync(ReadOnlyMemory<byte> bytes)
    {
        foreach (var hasher in _checksums)
        {
            hasher.Append(bytes.Span);
        }

        if (_isSha256Own)
        {
            _sha256!.Append(bytes.Span);
        }

        return _ownMd5?.AppendAsync(bytes) ?? default;
    }

    /// <summary>Compares all digests, starting with the one whose error is most informative.</summary>
    public BodyDigest Finish(long lengthBytes, string? trailingChecksum)
    {
        CheckSha256();
        var md5 = new byte[Md5SizeBytes];
        _listedMd5?.GetCurrent(md5);
        _ownMd5?.Finish(md5);
        if (_head.Md5Base64 is not null && Convert.ToBase64String(md5) is var md5Base64 && _head.Md5Base64 != md5Base64)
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
        _ownMd5?.Dispose();
        _checksums.ForEach(hasher => hasher.Dispose());
        _sha256?.Dispose();
    }

    private ChecksumHasher? Find(ChecksumAlgorithm algorithm)
    {
        foreach (var hasher in _checksums)
        {
            if (hasher.Algorithm == algorithm)
            {
                return hasher;
            }
        }

        return null;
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
