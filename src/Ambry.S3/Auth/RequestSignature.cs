using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>Compares a version 4 signature with each form in which clients sign a request. Stateless.</summary>
internal static class RequestSignature
{
    /// <exception cref="Errors.S3Exception">SignatureDoesNotMatch.</exception>
    public static void Check(S3Request request, SignedRequest signed, byte[] key)
    {
        if (!MatchesAnyForm(request, signed, key))
        {
            CheckChanged(request, signed, key);
        }
    }

    /// <summary>A method of its own, so that a matching request allocates no closure.</summary>
    private static void CheckChanged(S3Request request, SignedRequest signed, byte[] key)
    {
        if (ProxyChanges.MatchesRestored(request, signed, other => MatchesAnyForm(other, signed, key)))
        {
            return;
        }

        using var canonical = new CanonicalRequest(request, signed, FoldedSpaces.BlanksAndTabs);
        using var stringToSign = StringToSign(canonical, signed);
        var mismatch = AuthErrors.SignatureMismatch(signed, stringToSign.ToString(), canonical.ToString());
        throw ProxyChanges.Explain(mismatch, request, original =>
            IsSigned(original) || ProxyChanges.MatchesRestored(original, signed, IsSigned));

        bool IsSigned(S3Request other) => Matches(other, signed, key, FoldedSpaces.BlanksAndTabs);
    }

    // MinIO's clients leave the names of the events that they listen for unsorted.
    private static bool MatchesAnyForm(S3Request request, SignedRequest signed, byte[] key) =>
        Matches(request, signed, key, FoldedSpaces.BlanksAndTabs)
        || (HasOtherSpaces(request.Headers)
            && (Matches(request, signed, key, FoldedSpaces.All) || Matches(request, signed, key, FoldedSpaces.Blanks)))
        || (request.Target.Contains("&events=", StringComparison.Ordinal)
            && Matches(request, signed with { KeepsQueryOrder = true }, key, FoldedSpaces.BlanksAndTabs));

    private static bool HasOtherSpaces(S3Headers headers)
    {
        foreach (var field in headers.AsSpan())
        {
            if (field.Value.Any(c => c != ' ' && char.IsWhiteSpace(c)))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Matches(S3Request request, SignedRequest signed, byte[] key, FoldedSpaces folded)
    {
        using var canonical = new CanonicalRequest(request, signed, folded);
        using var stringToSign = StringToSign(canonical, signed);
        return SigningKeys.IsSignature(key, stringToSign.Written, signed.Signature);
    }

    private static PooledText StringToSign(CanonicalRequest canonical, SignedRequest signed)
    {
        var stringToSign = new PooledText(256);
        stringToSign.Write(AuthorizationHeader.Algorithm);
        stringToSign.Write("\n"u8);
        stringToSign.Write(signed.Timestamp);
        stringToSign.Write("\n"u8);
        signed.Scope.Write(stringToSign);
        stringToSign.Write("\n"u8);
        canonical.WriteHash(stringToSign);
        return stringToSign;
    }
}
