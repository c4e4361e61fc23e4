using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// Authenticates a request by Signature Version 4 or 2, in the Authorization header or a presigned URL. Takes the
/// request as received, not as operations see it. Verifies the request head; the body is verified as it is read. Thread
/// safe.
/// </summary>
public sealed partial class SignatureVerifier
{
    private const string ContentHash = "x-amz-content-sha256";
    private const string SessionToken = "x-amz-security-token";

    private readonly ICredentialStore _credentials;
    private readonly TimeProvider _clock;
    private readonly string _region;
    private readonly SignatureOptions _options;
    private readonly SigningKeys _keys;

    /// <param name="region">The only region accepted in signatures.</param>
    public SignatureVerifier(
        ICredentialStore credentials, TimeProvider clock, string region, SignatureOptions? options = null)
    {
        _credentials = credentials;
        _clock = clock;
        _region = region;
        _options = options ?? new SignatureOptions();
        _keys = new SigningKeys(region, _options.SigningKeyCacheSize);
    }

    /// <param name="query">The request's own query.</param>
    /// <param name="virtualHostBucket">The bucket that the Host header names; null in path style.</param>
    /// <returns>Anonymous when the request carries no signature.</returns>
    /// <exception cref="S3Exception">The signature is incomplete, malformed, stale or wrong.</exception>
    public ValueTask<S3Authentication> AuthenticateAsync(
        S3Request request, S3Query query, string? virtualHostBucket, CancellationToken token)
    {
        var parameters = new AuthParameters(query);
        var authorization = request.Headers["Authorization"];
        if (authorization is not null && (parameters.IsPresigned || parameters.IsOldSigned))
        {
            throw AuthErrors.TwoMechanisms(authorization);
        }

        if (authorization is not null && OldSignature.IsHeader(authorization))
        {
            return VerifyOldHeaderAsync(request, authorization, virtualHostBucket, token);
        }

        if (authorization is not null)
        {
            var signed = AuthorizationHeader.Read(request, authorization, isLenient: _options.IsLenient);
            CheckSkew(signed.Time, signed.Timestamp);
            return VerifyAsync(request, query, signed, token);
        }

        if (parameters.IsPresigned)
        {
            var (signed, life) = PresignedQuery.Read(request, parameters, _options);
            CheckLife(signed, life);
            return VerifyAsync(request, query, signed, token);
        }

        return parameters.IsOldSigned
            ? VerifyOldUrlAsync(request, parameters, virtualHostBucket, token)
            : ValueTask.FromResult(ReadAnonymous(request, parameters));
    }

    /// <summary>Checks the form of a version 4 Authorization header and of the headers that it needs.</summary>
    /// <exception cref="S3Exception">One of them is missing or malformed.</exception>
    public static void CheckHeaderSyntax(S3Request request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Headers["Authorization"] is { } authorization && !OldSignature.IsHeader(authorization))
        {
            _ = ReadPayloadKind(AuthorizationHeader.Read(request, authorization).PayloadHash, isPresigned: false);
        }
    }

    /// <summary>Partial credentials are an error: the client did not intend an anonymous request.</summary>
    private static S3Authentication ReadAnonymous(S3Request request, AuthParameters parameters) =>
        parameters[OldSignature.AccessKeyName] is null && parameters[OldSignature.SignatureName] is null
        && request.Headers[SessionToken] is null && FindUnsignedPayload(request.Headers[ContentHash]) is { } payload
            ? new S3Authentication(credential: null, payload.Kind, payload.Hash, isPresigned: false)
            : throw AuthErrors.Anonymous();

    private async ValueTask<S3Credential> FindAsync(string accessKey, string? session, CancellationToken token) =>
        await _credentials.FindAsync(accessKey, session, token)
        ?? throw (!string.IsNullOrEmpty(session) && accessKey.StartsWith("ASIA", StringComparison.Ordinal)
            ? AuthErrors.InvalidToken(session)
            : AuthErrors.UnknownAccessKey(accessKey));

    /// <summary>
    /// Finds the payload kind of a request without a seed signature for chunks; null for any other kind. A missing
    /// header leaves the body unchecked, but framing must never be stored as data.
    /// </summary>
    private static (PayloadKind Kind, string Hash)? FindUnsignedPayload(string? header) => header?.Trim() switch
    {
        null or "" or "UNSIGNED-PAYLOAD" => (PayloadKind.Unsigned, "UNSIGNED-PAYLOAD"),
        "STREAMING-UNSIGNED-PAYLOAD-TRAILER" => (PayloadKind.StreamingUnsignedTrailer, header.Trim()),
        { Length: 64 } hash when IsHex(hash) => (PayloadKind.SignedHash, hash),
        _ => null,
    };

    private async ValueTask<S3Authentication> VerifyAsync(
        S3Request request, S3Query query, SignedRequest signed, CancellationToken token)
    {
        CheckScope(signed);
        if (!signed.HasWellFormedHeaderList)
        {
            throw AuthErrors.Malformed(signed.IsPresigned, "SignedHeaders is not a list of header names.");
        }

        var kind = ReadPayloadKind(signed.PayloadHash, signed.IsPresigned);
        CheckSignedHeaders(request, signed);
        var credential = await FindAsync(signed.Scope.AccessKey, signed.SessionToken, token);
        var key = _keys.Get(credential, signed.Scope);

        // The AWS SDK for JavaScript 2 lists a header as signed and puts its value into the query. Only a value that
        // operations will see may stand in for the header.
        var listsHeaders = signed.IsPresigned && signed.SignedHeaders.Length > 1;
        RequestSignature.Check(listsHeaders ? EffectiveHeaders.Apply(request, query) : request, signed, key);
        CheckSession(signed.SessionToken, credential);

        // Older versions of curl state no hash, and sign that of an empty body whichever file they send.
        return _options.IsLenient && !signed.IsPresigned && request.Headers[ContentHash] is null
            ? new(credential, signed with { PayloadHash = "UNSIGNED-PAYLOAD" }, PayloadKind.Unsigned, key)
            : new S3Authentication(credential, signed, kind, key);
    }

    private void CheckSkew(DateTimeOffset time, string timestamp)
    {
        var now = _clock.GetUtcNow();
        if ((now - time).Duration() > _options.ClockSkewMax)
        {
            throw AuthErrors.Skewed(timestamp, now, _options.ClockSkewMax);
        }
    }

    private void CheckLife(SignedRequest signed, TimeSpan life)
    {
        var now = _clock.GetUtcNow();
        if (signed.Time - now > _options.ClockSkewMax)
        {
            throw AuthErrors.NotYetValid(now);
        }

        // Not Time + life: the year 9999 is a valid date.
        if (life == TimeSpan.Zero || now - signed.Time > life)
        {
            throw AuthErrors.Expired(signed.Time + life, life, now);
        }
    }

    private void CheckScope(SignedRequest signed)
    {
        if (FindFault(signed.Scope, signed.Timestamp) is { } fault)
        {
            var where = signed.IsPresigned ? "Error parsing the X-Amz-Credential parameter; " : "";
            throw AuthErrors.Malformed(signed.IsPresigned, where + fault.Text, fault.Extras);
        }
    }

    /// <summary>Null when the scope is valid for this endpoint.</summary>
    private ScopeFault? FindFault(CredentialScope scope, string timestamp) => scope switch
    {
        { HasWellFormedDate: false } => new ScopeFault(
            $"incorrect date format \"{scope.Date}\". This date in the credential must be in the format \"yyyyMMdd\"."),
        _ when !timestamp.StartsWith(scope.Date, StringComparison.Ordinal) => new ScopeFault(
            $"Invalid credential date \"{scope.Date}\". This date is not the same as X-Amz-Date: "
                + $"\"{timestamp.AsSpan(0, 8)}\"."),
        _ when scope.Region != _region && !_options.AcceptsAnyRegion => new ScopeFault(
            $"the region '{scope.Region}' is wrong; expecting '{_region}'",
            new KeyValuePair<string, string>("Region", _region)),
        { Service: not CredentialScope.S3Service } => new ScopeFault(
            $"incorrect service \"{scope.Service}\". This endpoint belongs to \"s3\"."),
        { Terminator: not CredentialScope.Aws4Request } => new ScopeFault(
            $"incorrect terminal \"{scope.Terminator}\". This endpoint uses \"aws4_request\"."),
        _ => null,
    };

    private static PayloadKind ReadPayloadKind(string payloadHash, bool isPresigned) => payloadHash switch
    {
        "UNSIGNED-PAYLOAD" => PayloadKind.Unsigned,
        "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" => PayloadKind.StreamingSigned,
        "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" => PayloadKind.StreamingSignedTrailer,
        "STREAMING-UNSIGNED-PAYLOAD-TRAILER" => PayloadKind.StreamingUnsignedTrailer,
        "STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD" or "STREAMING-AWS4-ECDSA-P256-SHA256-PAYLOAD-TRAILER" =>
            throw AuthErrors.AsymmetricSignature(),
        { Length: 64 } when IsHex(payloadHash) => PayloadKind.SignedHash,

        // AWS checks the format only with an Authorization header. Otherwise the value just matches no body.
        _ when isPresigned => PayloadKind.SignedHash,
        _ => throw AuthErrors.BadContentHash(payloadHash),
    };

    private static bool IsHex(string text)
    {
        foreach (var c in text)
        {
            if (!char.IsAsciiHexDigit(c))
            {
                return false;
            }
        }

        return true;
    }

    // An unsigned x-amz header would let the bearer of a URL add an ACL, tags or different encryption. The CDN's
    // request id is added after signing and is ignored. The payload hash is the last line of the canonical request.
    private void CheckSignedHeaders(S3Request request, SignedRequest signed)
    {
        List<string>? missing = null;
        if (!IsSigned(signed, "host"))
        {
            (missing ??= []).Add("host");
        }

        foreach (var field in request.Headers.AsSpan())
        {
            if (field.Key.StartsWith("x-amz-", StringComparison.OrdinalIgnoreCase) && !IsSigned(signed, field.Key)
                && !string.Equals(field.Key, "x-amz-cf-id", StringComparison.OrdinalIgnoreCase)
                && !string.Equals(field.Key, ContentHash, StringComparison.OrdinalIgnoreCase)
                && !(_options.IsLenient && IsUnused(field.Key.ToLowerInvariant(), request.Method)))
            {
                (missing ??= []).Add(field.Key.ToLowerInvariant());
            }
        }

        if (missing is not null)
        {
            throw AuthErrors.HeadersNotSigned(missing);
        }
    }

    private static bool IsUnused(string header, string method) => header == "x-amz-user-agent"
        || (method is "GET" or "HEAD" && header.StartsWith("x-amz-meta-", StringComparison.Ordinal));

    private static bool IsSigned(SignedRequest signed, string name) => signed.Covers(name);

    /// <summary>Runs after the signature check, so the comparison of long tokens need not take constant time.</summary>
    private void CheckSession(string? token, S3Credential credential)
    {
        var isRight = credential.SessionToken is null ? string.IsNullOrEmpty(token) : credential.SessionToken == token;
        if (!isRight)
        {
            throw AuthErrors.InvalidToken(token ?? "");
        }

        if (credential.ExpiresAt is { } end && _clock.GetUtcNow() >= end)
        {
            throw AuthErrors.ExpiredToken(token ?? "");
        }
    }

    /// <summary>A scope error, with the message that clients expect.</summary>
    private sealed record ScopeFault(string Text, params KeyValuePair<string, string>[] Extras);
}
