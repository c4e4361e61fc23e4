using System.Globalization;
using Ambry.S3.Auth;
using Ambry.S3.Checksums;
using Ambry.S3.Requests;

namespace Ambry.S3.Payload;

/// <summary>
/// The body's lengths and digests as declared in headers; see <see cref="EffectiveHeaders"/> for the parameters that
/// count as headers.
/// </summary>
internal sealed record BodyHead
{
    private const string SdkAlgorithm = "x-amz-sdk-checksum-algorithm";

    /// <summary>Without framing.</summary>
    public long? LengthBytes { get; private init; }

    /// <summary>The Content-MD5 in Base64.</summary>
    public string? Md5Base64 { get; private init; }

    /// <summary>The value of <c>x-amz-content-sha256</c> when it is a hash.</summary>
    public string? Sha256Hex { get; private init; }

    /// <summary>The algorithm of the checksum header or trailer, or the one requested without a value.</summary>
    public ChecksumAlgorithm? Algorithm { get; private init; }

    /// <summary>The checksum to verify against, when a header holds it.</summary>
    public string? ChecksumBase64 { get; private init; }

    /// <summary>Whether the checksum to verify against comes after the bytes.</summary>
    public bool HasTrailingChecksum { get; private init; }

    public static BodyHead Read(S3Request request, S3Authentication authentication, BodyRules rules)
    {
        var headers = request.Headers;
        var length = ReadLength(headers, authentication.PayloadKind, rules);
        var md5 = ReadMd5(headers);
        var sent = rules.ReadsChecksumHeaders ? ReadChecksum(headers) : null;
        var trailing = ReadTrailer(headers);
        if (sent is not null && trailing is not null)
        {
            throw BodyErrors.ManyChecksums();
        }

        // An optional document that is absent, as beside a canned ACL, needs no checksum.
        if (rules.ReadsChecksumHeaders && !(rules.IsDocument && length == 0))
        {
            CheckSdkAlgorithm(request, authentication, sent?.Algorithm ?? trailing);
        }

        if (trailing is not null && authentication.PayloadKind
            is not (PayloadKind.StreamingSignedTrailer or PayloadKind.StreamingUnsignedTrailer))
        {
            throw BodyErrors.MalformedTrailer();
        }

        if (rules.RequiresIntegrityHeader && md5 is null && sent is null && trailing is null)
        {
            throw BodyErrors.MissingIntegrity();
        }

        return new BodyHead
        {
            LengthBytes = length,
            Md5Base64 = md5,
            Sha256Hex = authentication.PayloadKind == PayloadKind.SignedHash ? authentication.PayloadHash : null,
            Algorithm = sent?.Algorithm ?? trailing ?? (rules.ReadsChecksumHeaders ? ReadRequest(headers) : null),
            ChecksumBase64 = sent?.Base64,
            HasTrailingChecksum = trailing is not null,
        };
    }

    private static long? ReadLength(S3Headers headers, PayloadKind kind, BodyRules rules)
    {
        var isPlain = kind is PayloadKind.SignedHash or PayloadKind.Unsigned;
        var name = isPlain ? "Content-Length" : "x-amz-decoded-content-length";
        var text = headers[name]?.Trim();
        if (string.IsNullOrEmpty(text))
        {
            if (isPlain && !rules.RequiresLength)
            {
                return null;
            }

            throw isPlain && headers["Transfer-Encoding"] is not null
                ? BodyErrors.TransferEncoding()
                : BodyErrors.MissingLength();
        }

        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            throw isPlain ? BodyErrors.MalformedLength(name, text) : BodyErrors.MissingLength();
        }

        return length <= rules.LengthMaxBytes ? length : throw BodyErrors.TooMuch(rules, length);
    }

    private static string? ReadMd5(S3Headers headers)
    {
        var text = headers["Content-MD5"]?.Trim();
        if (text is null)
        {
            return null;
        }

        Span<byte> digest = stackalloc byte[BodyHashes.Md5SizeBytes];
        return text.Length == 24 && Convert.TryFromBase64String(text, digest, out var size) && size == digest.Length
            ? text
            : throw BodyErrors.MalformedMd5(text);
    }

    private static ChecksumValue? ReadChecksum(S3Headers headers)
    {
        ChecksumValue? found = null;
        foreach (var field in headers.AsSpan())
        {
            // Some clients send an empty header instead of omitting it.
            if (!ChecksumAlgorithms.IsValueHeader(field.Key) || string.IsNullOrWhiteSpace(field.Value))
            {
                continue;
            }

            if (!ChecksumAlgorithms.TryParseHeader(field.Key, out var algorithm))
            {
                throw BodyErrors.UnknownChecksumHeader();
            }

            var value = field.Value.Trim();
            if (found is not null)
            {
                throw BodyErrors.ManyChecksums();
            }

            found = ChecksumAlgorithms.IsValid(algorithm, value)
                ? new ChecksumValue(algorithm, value)
                : throw BodyErrors.MalformedChecksum(algorithm, isTrailing: false);
        }

        return found;
    }

    private static ChecksumAlgorithm? ReadTrailer(S3Headers headers)
    {
        ChecksumAlgorithm? found = null;
        var names = headers["x-amz-trailer"] ?? "";
        foreach (var range in names.AsSpan().Split(','))
        {
            var name = names[range].Trim();
            if (name.Length == 0)
            {
                continue;
            }

            if (!ChecksumAlgorithms.TryParseHeader(name, out var algorithm))
            {
                throw BodyErrors.UnsupportedTrailer();
            }

            found = found is null ? algorithm : throw BodyErrors.ManyChecksums();
        }

        return found;
    }

    private static void CheckSdkAlgorithm(S3Request request, S3Authentication authentication, ChecksumAlgorithm? sent)
    {
        var name = request.Headers[SdkAlgorithm]?.Trim();
        if (string.IsNullOrEmpty(name) || (authentication.IsPresigned && HasChecksumInQuery(request)))
        {
            return;
        }

        if (sent is null)
        {
            throw BodyErrors.MissingChecksum();
        }

        if (!ChecksumAlgorithms.TryParse(name, out var named) || named != sent)
        {
            throw BodyErrors.WrongSdkAlgorithm();
        }
    }

    // SDKs put these parameters into a URL before they know the body, so they bind the uploader to nothing.
    private static bool HasChecksumInQuery(S3Request request)
    {
        var query = S3Query.Parse(request.Target.AsSpan(request.Target.IndexOf('?', StringComparison.Ordinal) + 1));
        foreach (var parameter in query.AsSpan())
        {
            if (parameter.Name.Equals(SdkAlgorithm, StringComparison.OrdinalIgnoreCase)
                || ChecksumAlgorithms.IsValueHeader(parameter.Name))
            {
                return true;
            }
        }

        return false;
    }

    // A client that requests an algorithm without a value gets the checksum of the received bytes.
    private static ChecksumAlgorithm? ReadRequest(S3Headers headers)
    {
        var name = headers[SdkAlgorithm] ?? headers["x-amz-checksum-algorithm"];
        if (string.IsNullOrWhiteSpace(name))
        {
            return null;
        }

        return ChecksumAlgorithms.TryParse(name.Trim(), out var algorithm)
            ? algorithm
            : throw BodyErrors.UnknownAlgorithm();
    }
}
