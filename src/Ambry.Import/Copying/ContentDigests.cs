using System.Text.RegularExpressions;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;

namespace Ambry.Import.Copying;

/// <summary>How a version's content compares with the digests of its source. The numbers are stored.</summary>
internal enum ContentCheck : byte
{
    /// <summary>It arrived without a receipt.</summary>
    Unknown = 0,

    Verified = 1,

    /// <summary>The source has no digest of the content, as with SSE-KMS.</summary>
    NoDigest = 2,

    /// <summary>The digests cover parts whose sizes the source does not show.</summary>
    UnknownParts = 3,

    /// <summary>A checksum fits, so the ETag is no MD5, as after an append.</summary>
    ChecksumOnly = 4,

    WrongETag = 5,
    WrongChecksum = 6,
}

/// <summary>Computes each digest that the source has of one version, part by part. One caller at a time.</summary>
internal sealed partial class ContentDigests : IDisposable
{
    /// <summary>The defaults of the AWS CLI and boto3, of MinIO's SDKs, and of other common clients.</summary>
    private static readonly long[] UsualPartMiB = [8, 16, 5, 15, 10, 64, 32, 50, 100, 128, 256, 512];

    private readonly string _etag;
    private readonly bool _isMd5;
    private readonly bool _arePartsGuessed;
    private readonly long[] _parts;
    private readonly Sum _md5 = new(ChecksumAlgorithm.Md5, isByParts: true);
    private readonly List<(ObjectChecksum Wanted, Sum Sum)> _checksums = [];
    private int _part;
    private long _left;

    public ContentDigests(SourceVersion version, SourceObject opened)
    {
        _etag = version.ETag.Length > 0 ? version.ETag : opened.ETag ?? "";
        _isMd5 = Md5Form().IsMatch(_etag)
            && opened.Headers.GetValueOrDefault(S3Objects.EncryptionHeader) is null or "AES256";
        (_parts, _arePartsGuessed) = FindParts(_etag, version.SizeBytes, opened.Parts);
        _left = _parts[0];
        foreach (ObjectChecksum checksum in opened.Checksums)
        {
            _ = ChecksumAlgorithms.TryParse(checksum.Algorithm, out ChecksumAlgorithm algorithm);
            _checksums.Add((checksum, new Sum(algorithm, checksum.IsComposite)));
        }
    }

    /// <summary>The ETag of the bytes. Like the following, it needs the whole content.</summary>
    public string Computed => _etag.Contains('-')
        ? MultipartETag.Compute([.. _md5.Parts.Select(ToHex)])
        : ToHex(_md5.Parts[0]);

    /// <summary>The ETag and the checksum to store.</summary>
    public ContentDigest Stored => new(
        _etag.Length > 0 ? _etag : Computed, [.. _checksums.Select(one => one.Sum.Fit(one.Wanted) ?? one.Wanted)]);

    /// <summary>The sizes of the parts that an ETag covers.</summary>
    public static (long[] Sizes, bool AreGuessed) FindParts(
        string etag, long sizeBytes, IReadOnlyList<PartSummary> shown)
    {
        // A replica that arrived in one piece keeps the ETag of its source's parts.
        int count = PartCountOf(etag);
        return shown.Count > (count > 1 ? 1 : 0)
            ? ([.. shown.Select(part => part.SizeBytes)], false)
            : (GuessParts(sizeBytes, count), count > 1);
    }

    private static int PartCountOf(string etag) =>
        etag.Split('-') is [_, var suffix] && int.TryParse(suffix, out int count) && count is > 0 and <= 10_000
            ? count
            : 1;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (_part < _parts.Length)
        {
            int count = (int)Math.Min(bytes.Length, _left);
            _left -= count;
            _md5.Append(bytes[..count], endsPart: _left == 0);
            foreach ((_, Sum sum) in _checksums)
            {
                sum.Append(bytes[..count], endsPart: _left == 0);
            }

            if (_left > 0)
            {
                return;
            }

            bytes = bytes[count..];
            _left = _parts.ElementAtOrDefault(++_part);
        }
    }

    public ContentCheck Judge()
    {
        bool fitsETag = Computed.Equals(_etag, StringComparison.OrdinalIgnoreCase);
        bool areKnown = !_arePartsGuessed || fitsETag;
        var misfits = _checksums.FindAll(one => one.Sum.Fit(one.Wanted) is null);
        bool fitsChecksum = misfits.Count < _checksums.Count;
        if (misfits.Exists(one => !one.Wanted.IsComposite || (areKnown && CoversTheseParts(one.Wanted))))
        {
            return ContentCheck.WrongChecksum;
        }

        if (_isMd5 && areKnown && !fitsETag)
        {
            return fitsChecksum ? ContentCheck.ChecksumOnly : ContentCheck.WrongETag;
        }

        return fitsETag || fitsChecksum ? ContentCheck.Verified
            : _isMd5 || misfits.Count > 0 ? ContentCheck.UnknownParts
            : ContentCheck.NoDigest;
    }

    public void Dispose()
    {
        _md5.Dispose();
        _checksums.ForEach(one => one.Sum.Dispose());
    }

    /// <summary>MinIO copies a multipart object into one part, and keeps the checksum of the former parts.</summary>
    private bool CoversTheseParts(ObjectChecksum composite) =>
        !composite.Value.Contains('-') || PartCountOf(composite.Value) == _parts.Length;

    private static string ToHex(ChecksumPart part) => Convert.ToHexStringLower(Convert.FromBase64String(part.Base64));

    /// <summary>Most uploads have equal parts. A digest that fits proves the guess.</summary>
    private static long[] GuessParts(long sizeBytes, int count)
    {
        long each = UsualPartMiB.Append(((sizeBytes / count) >> 20) + 1).Select(mib => mib << 20)
            .FirstOrDefault(bytes => (sizeBytes + bytes - 1) / bytes == count, sizeBytes / count);
        return [.. Enumerable.Repeat(each, count - 1), sizeBytes - (each * (count - 1))];
    }

    /// <summary>MinIO's plain layout gives zeros to a file that it has not written.</summary>
    [GeneratedRegex("^(?!0{32}-1$)[0-9a-fA-F]{32}(-[0-9]+)?$")]
    private static partial Regex Md5Form();

    private sealed class Sum(ChecksumAlgorithm algorithm, bool isByParts) : IDisposable
    {
        private readonly ChecksumHasher _hasher = new(algorithm);
        private long _partBytes;

        public List<ChecksumPart> Parts { get; } = [];

        public void Append(ReadOnlySpan<byte> bytes, bool endsPart)
        {
            _hasher.Append(bytes);
            _partBytes += bytes.Length;
            if (endsPart && isByParts)
            {
                Span<byte> digest = stackalloc byte[ChecksumAlgorithms.DigestSizeMaxBytes];
                Parts.Add(new(Convert.ToBase64String(digest[.._hasher.GetCurrentAndReset(digest)]), _partBytes));
                _partBytes = 0;
            }
        }

        /// <summary>Returns the checksum with its true type, which some stores omit; null if it is wrong.</summary>
        public ObjectChecksum? Fit(ObjectChecksum wanted)
        {
            string value = wanted.Value.Split('-')[0];
            if (isByParts
                && ChecksumCombiner.Composite(algorithm, [.. Parts.Select(part => part.Base64)]).Split('-')[0] == value)
            {
                return wanted;
            }

            string? whole = !isByParts ? _hasher.GetCurrentValue().Base64
                : ChecksumAlgorithms.CanCombine(algorithm) ? ChecksumCombiner.FullObject(algorithm, Parts)
                : Parts is [var only] ? only.Base64
                : null;
            return whole == value ? new ObjectChecksum(wanted.Algorithm, value) : null;
        }

        public void Dispose() => _hasher.Dispose();
    }
}
