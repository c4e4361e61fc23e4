using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// Requests to IAM, STS and MinIO's admin API. Unlike in S3, the signature always covers the hash of the body, and any
/// region is valid: clients sign IAM requests for us-east-1 wherever they run.
/// </summary>
public sealed partial class SignatureVerifier
{
    /// <summary>The service that a version 4 signature names, not yet verified; null if there is none.</summary>
    public static string? ClaimedService(S3Request request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var credential = request.Headers["Authorization"] is { } authorization
            ? ClaimedKey.CredentialOf(authorization)
            : new AuthParameters(request)[CredentialField];
        return credential is not null && CredentialScope.TryParse(credential, out var scope, mayLackRegion: true)
            ? scope.Service
            : null;
    }

    /// <summary>Verifies a version 4 signature in the Authorization header or the URL.</summary>
    /// <param name="bodyHash">The SHA-256 of the received body in lower-case hex digits.</param>
    /// <returns>Null when the request carries no signature.</returns>
    /// <exception cref="Errors.S3Exception">The signature is incomplete, malformed, stale or wrong.</exception>
    public async ValueTask<S3Credential?> AuthenticateServiceAsync(
        S3Request request, string service, string bodyHash, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (ReadForService(request, bodyHash) is not { } signed)
        {
            return null;
        }

        CheckServiceScope(signed, service);
        var credential = await FindAsync(signed.Scope.AccessKey, signed.SessionToken, token);
        var key = SigningKeys.Derive(credential.Secret, signed.Scope.Date, signed.Scope.Region, service);
        try
        {
            RequestSignature.Check(request, signed, key);
        }
        catch (Errors.S3Exception) when (signed.Scope.Region.Length == 0)
        {
            // MinIO's admin client leaves the values of a repeated parameter unsorted.
            RequestSignature.Check(request, signed with { KeepsQueryOrder = true }, key);
        }

        CheckSession(signed.SessionToken, credential);
        return credential;
    }

    private SignedRequest? ReadForService(S3Request request, string bodyHash)
    {
        var parameters = new AuthParameters(request);
        if (request.Headers["Authorization"] is { } authorization)
        {
            var signed = parameters.IsPresigned
                ? throw AuthErrors.TwoMechanisms(authorization)
                : AuthorizationHeader.Read(request, authorization, bodyHash);
            CheckSkew(signed.Time, signed.Timestamp);
            return signed;
        }

        if (!parameters.IsPresigned)
        {
            return null;
        }

        var (presigned, life) = PresignedQuery.Read(request, parameters, _options);
        CheckLife(presigned, life);
        return presigned with { PayloadHash = bodyHash };
    }

    private void CheckServiceScope(SignedRequest signed, string service)
    {
        var asS3 = signed.Scope with { Region = _region, Service = CredentialScope.S3Service };
        CheckScope(signed with { Scope = asS3 });
        if (signed.Scope.Service != service)
        {
            throw AuthErrors.OtherService(service);
        }

        if (!signed.HasWellFormedHeaderList || !signed.Covers("host"))
        {
            throw AuthErrors.Malformed(signed.IsPresigned, "SignedHeaders must be a list of header names with host.");
        }
    }
}
