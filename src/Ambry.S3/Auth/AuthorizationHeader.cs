using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>Reads a signature from the Authorization header.</summary>
internal static class AuthorizationHeader
{
    public const string Algorithm = "AWS4-HMAC-SHA256";
    public const string AsymmetricAlgorithm = "AWS4-ECDSA-P256-SHA256";

    private const string HashOfNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    /// <param name="bodyHash">Null for S3, whose requests state the hash in a header.</param>
    public static SignedRequest Read(
        S3Request request, string authorization, string? bodyHash = null, bool isLenient = false)
    {
        var (credential, signedHeaders, signature) = ReadParts(authorization);
        if (!CredentialScope.TryParse(credential.Span, out var scope, mayLackRegion: isLenient || bodyHash is not null))
        {
            throw AuthErrors.Malformed(false, $"the Credential is mal-formed; {AuthErrors.CredentialForm}");
        }

        var (time, timestamp) = ReadTime(request.Headers);
        var payloadHash = bodyHash ?? request.Headers["x-amz-content-sha256"]?.Trim()
            ?? (isLenient ? HashOfNothing : null);
        if (string.IsNullOrEmpty(payloadHash))
        {
            throw AuthErrors.MissingContentHash();
        }

        return new SignedRequest(
            scope, signedHeaders, signature, time, timestamp, payloadHash, IsPresigned: false)
        {
            SessionToken = request.Headers["x-amz-security-token"],
        };
    }

    private static (ReadOnlyMemory<char> Credential, string SignedHeaders, string Signature) ReadParts(
        string authorization)
    {
        var text = authorization.AsMemory().Trim();
        var space = text.Span.IndexOf(' ');
        CheckType(space < 0 ? text.Span : text.Span[..space], authorization);
        ReadOnlyMemory<char> credential = default, signedHeaders = default, signature = default;
        var rest = space < 0 ? default : text[(space + 1)..];
        foreach (var range in rest.Span.Split(','))
        {
            var part = rest[range].Trim();
            var equals = part.Span.IndexOf('=');
            var value = equals < 0 ? default : part[(equals + 1)..].Trim();
            ref var place = ref credential;
            switch (equals < 0 ? [] : part.Span[..equals].TrimEnd())
            {
                case "Credential":
                    break;
                case "SignedHeaders":
                    place = ref signedHeaders;
                    break;
                case "Signature":
                    place = ref signature;
                    break;
                default:
                    throw AuthErrors.Malformed(false, "it holds more than Credential, SignedHeaders and Signature.");
            }

            place = place.IsEmpty && !value.IsEmpty
                ? value
                : throw AuthErrors.Malformed(false, "Credential, SignedHeaders and Signature are given once each.");
        }

        return (
            credential.IsEmpty ? throw Missing("Credential") : credential,
            signedHeaders.IsEmpty ? throw Missing("SignedHeaders") : signedHeaders.ToString(),
            signature.IsEmpty ? throw Missing("Signature") : signature.ToString());
    }

    private static void CheckType(ReadOnlySpan<char> type, string authorization)
    {
        switch (type)
        {
            case Algorithm:
                return;
            case AsymmetricAlgorithm:
                throw AuthErrors.AsymmetricSignature();
            case "AWS":
                throw AuthErrors.OldSignature();
            default:
                throw AuthErrors.UnsupportedType(authorization);
        }
    }

    private static (DateTimeOffset Time, string Timestamp) ReadTime(S3Headers headers)
    {
        if (headers["x-amz-date"]?.Trim() is { } amzDate)
        {
            // The format has only one spelling per time, so this text is the signed one.
            return AmzDate.TryParseBasic(amzDate, out var time) ? (time, amzDate) : throw AuthErrors.MissingDate();
        }

        return AmzDate.TryParseDateHeader(headers["Date"]?.Trim(), out var date)
            ? (date, AmzDate.ToBasic(date))
            : throw AuthErrors.MissingDate();
    }

    private static Errors.S3Exception Missing(string part) => AuthErrors.Malformed(false, $"missing {part}.");
}
