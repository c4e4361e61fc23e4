using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <content>Signature Version 2, for clients that support no other or presign with it by default.</content>
public sealed partial class SignatureVerifier
{
    private async ValueTask<S3Authentication> VerifyOldUrlAsync(
        S3Request request, AuthParameters parameters, string? virtualHostBucket, CancellationToken token)
    {
        CheckTakesOldSignatures();
        var expiry = OldSignature.ReadExpiry(parameters);
        var now = _clock.GetUtcNow();
        if (now > expiry)
        {
            throw AuthErrors.ExpiredOld(expiry, now);
        }

        var session = parameters[SessionToken] ?? request.Headers[SessionToken];
        var credential = await FindAsync(parameters[OldSignature.AccessKeyName]!, session, token);
        CheckOldSignature(
            request,
            credential,
            parameters[OldSignature.ExpiresName]!,
            parameters[OldSignature.SignatureName]!,
            virtualHostBucket);
        if (expiry - now - _options.ClockSkewMax > _options.OldUrlLifeMax)
        {
            throw AuthErrors.TooLongOld(expiry, _options.OldUrlLifeMax, now);
        }

        CheckSession(session, credential);
        if (_options.OldUrlLifeMax == TimeSpan.MaxValue)
        {
            _options.OnUnboundedUrl?.Invoke(credential.AccessKey, expiry);
        }

        return AcceptOld(credential, parameters[ContentHash] ?? request.Headers[ContentHash], isPresigned: true);
    }

    private async ValueTask<S3Authentication> VerifyOldHeaderAsync(
        S3Request request, string authorization, string? virtualHostBucket, CancellationToken token)
    {
        CheckTakesOldSignatures();
        var (accessKey, provided) = OldSignature.ReadHeader(authorization);

        // x-amz-date is signed as an x-amz header, and the date line stays empty.
        var amzDate = request.Headers["x-amz-date"];
        var date = (amzDate ?? request.Headers["Date"])?.Trim() ?? "";
        if (!AmzDate.TryParseDateHeader(date, out var time) || time < DateTimeOffset.UnixEpoch)
        {
            throw AuthErrors.MissingDate();
        }

        CheckSkew(time, date);
        var session = request.Headers[SessionToken];
        var credential = await FindAsync(accessKey, session, token);
        CheckOldSignature(request, credential, amzDate is null ? date : "", provided, virtualHostBucket);
        CheckSession(session, credential);
        return AcceptOld(credential, request.Headers[ContentHash], isPresigned: false);
    }

    private void CheckTakesOldSignatures()
    {
        if (_options.OldUrlLifeMax <= TimeSpan.Zero)
        {
            throw AuthErrors.OldSignature();
        }
    }

    private static void CheckOldSignature(
        S3Request request, S3Credential credential, string time, string provided, string? virtualHostBucket)
    {
        var stringToSign = OldSignature.StringToSign(request, time, virtualHostBucket);
        if (!IsSignature(stringToSign)
            && !IsSignature(OldSignature.StringToSign(request, time, virtualHostBucket, dropsEquals: true))
            && !(virtualHostBucket is null && OldSignature.IsBareBucket(request)
                && IsSignature(OldSignature.StringToSign(request, time, null, closesBucket: true))))
        {
            throw OldMismatch(request, credential, time, provided, virtualHostBucket);
        }

        bool IsSignature(string text) => SigningKeys.AreEqual(OldSignature.Sign(credential, text), provided);
    }

    private static Errors.S3Exception OldMismatch(
        S3Request request, S3Credential credential, string time, string provided, string? virtualHostBucket)
    {
        return ProxyChanges.Explain(
            AuthErrors.SignatureMismatch(credential.AccessKey, provided, TextOf(request)),
            request,
            original => SigningKeys.AreEqual(OldSignature.Sign(credential, TextOf(original)), provided));

        string TextOf(S3Request one) => OldSignature.StringToSign(one, time, virtualHostBucket);
    }

    private static S3Authentication AcceptOld(S3Credential credential, string? contentHash, bool isPresigned)
    {
        // Any other value matches no body, so signed chunks, which need version 4, are never stored as content.
        var (kind, hash) = FindUnsignedPayload(contentHash) ?? (PayloadKind.SignedHash, contentHash!.Trim());
        return new S3Authentication(credential, kind, hash, isPresigned);
    }
}
